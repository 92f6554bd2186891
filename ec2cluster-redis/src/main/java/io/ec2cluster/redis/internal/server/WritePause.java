package io.ec2cluster.redis.internal.server;

import io.ec2cluster.EnvironmentException;
import io.ec2cluster.internal.os.threads.DaemonThreads;
import io.ec2cluster.redis.internal.connection.ServerConnection;
import io.ec2cluster.redis.internal.connection.ServerException;
import io.ec2cluster.spi.Step;
import io.ec2cluster.spi.StepContext;
import java.time.Duration;

/** Holds back the clients' writes while a primary stops, or is demoted. */
public record WritePause(Server server) {
  private static final Duration RENEWAL = Duration.ofSeconds(1);

  void begin(ServerConnection connection) throws ServerException {
    // Longer than everything that follows may take. If the server does not end, the pause is
    // lifted.
    long millis =
        server.settings().startTimeout().plus(server.settings().drainTimeout()).toMillis();
    connection.ask("CLIENT", "PAUSE", String.valueOf(millis), "WRITE");
  }

  /**
   * The step that holds the writes for however long it takes until the server stops. The pause is
   * renewed instead of being endless, so that it does not outlast a killed command for long.
   */
  public Step untilStop() {
    Thread renewal = DaemonThreads.create("redis-write-pause", this::renew);
    return Step.named("hold back writes")
        .description("Let no client write until the server has stopped")
        .undo(step -> {
          renewal.interrupt();
          DaemonThreads.join(renewal);
          end(step);
        })
        .action(_ -> {
          try (ServerConnection connection = server.open()) {
            begin(connection);
          } catch (ServerException refused) {
            throw new EnvironmentException(
                "writes cannot be held back: " + refused.text(), refused);
          }
          renewal.start();
        });
  }

  /** Ends with its connection, and so never pauses a server that was started later. */
  private void renew() {
    try (ServerConnection connection = server.open()) {
      while (true) {
        begin(connection);
        server.context().time().sleep(RENEWAL);
      }
    } catch (ServerException | InterruptedException _) {
      // The server has stopped, or the pause is called off.
    }
  }

  /** Ends the pause of the clients' writes that a stop begins with. */
  public void end(StepContext step) {
    try (ServerConnection connection = server.open()) {
      connection.ask("CLIENT", "UNPAUSE");
    } catch (ServerException gone) {
      step.progress(gone.text());
    }
  }
}
