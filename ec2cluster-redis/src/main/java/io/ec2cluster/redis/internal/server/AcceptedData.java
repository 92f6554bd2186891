package io.ec2cluster.redis.internal.server;

import io.ec2cluster.internal.os.state.StartPermit;
import java.nio.file.Files;

/** Whether the data on disk may start as a primary without a comparison with the replicas' data. */
public final class AcceptedData {
  private static final String RESTORED = "restored";

  private final Server server;

  public AcceptedData(Server server) {
    this.server = server;
  }

  /** Lets restored data start although the replicas have more. */
  public void beginRestore() {
    server.writeState(server.stateFile(RESTORED), "\n");
  }

  /** Called when a primary runs on the restored data, before it is published. */
  public void endRestore() {
    server.deleteState(server.stateFile(RESTORED));
  }

  /**
   * Whether a restore has put it there, or the command that is starting the server has judged it.
   */
  public boolean isAccepted() {
    return Files.exists(server.stateFile(RESTORED))
        || StartPermit.JUDGED_DATA.isGiven(server.context());
  }
}
