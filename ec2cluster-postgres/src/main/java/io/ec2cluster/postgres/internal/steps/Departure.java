package io.ec2cluster.postgres.internal.steps;

import com.google.common.base.Enums;
import io.ec2cluster.internal.os.state.NodeFile;
import io.ec2cluster.internal.os.state.StateFile;
import io.ec2cluster.postgres.internal.server.Server;
import java.util.Optional;

/** How a standby cluster is leaving its source. It is noted, so that a repeated command goes on. */
public enum Departure {
  /** The server applies all that the source has, without delay. */
  CATCHING_UP,
  /** The source's repository is silent, and must not hold the promotion up. */
  CUT_OFF,
  /** The server gets nothing more. */
  DETACHING,
  /** The promotion is complete, but for the mark at the source. */
  UNMARKED;

  public static Optional<Departure> find(Server server) {
    StateFile file = file(server);
    return file.exists()
        ? file.find()
            .flatMap(text -> Enums.getIfPresent(Departure.class, text.strip()).toJavaUtil())
        : Optional.empty();
  }

  public void note(Server server) {
    file(server).write(name() + "\n");
  }

  public static void end(Server server) {
    file(server).delete();
  }

  /** What to tell who finds it noted. */
  public String unfinished() {
    return this == UNMARKED
        ? "the source has no final mark yet, so it could start and take writes too: run 'ec2cluster standby promote' again once its repository can be written. If it is gone for good, run 'ec2cluster standby detach --force'"
        : "'ec2cluster standby %s' is not finished: run it again"
            .formatted(this == DETACHING ? "detach" : "promote");
  }

  private static StateFile file(Server server) {
    return NodeFile.STANDBY.of(server.context());
  }
}
