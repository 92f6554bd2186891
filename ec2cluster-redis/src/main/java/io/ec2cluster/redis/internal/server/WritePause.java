package io.ec2cluster.redis.internal.server;

import io.ec2cluster.redis.internal.connection.ServerConnection;
import io.ec2cluster.redis.internal.connection.ServerException;
import io.ec2cluster.spi.StepContext;

/** Holds back the clients' writes while a primary stops, or is demoted. */
public record WritePause(Server server) {
  void begin(ServerConnection connection) throws ServerException {
    // Longer than everything that follows may take. If the server does not end, the pause is
    // lifted.
    long millis =
        server.settings().startTimeout().plus(server.settings().drainTimeout()).toMillis();
    connection.ask("CLIENT", "PAUSE", String.valueOf(millis), "WRITE");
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
