package io.ec2cluster.postgres.internal.backup;

import com.google.common.collect.ObjectArrays;
import io.ec2cluster.RefusedException;
import io.ec2cluster.postgres.internal.server.Server;
import io.ec2cluster.postgres.internal.server.TemporaryFolder;
import java.util.List;

/** Makes {@code backup.to} take the log and the backups of this node's data. */
final class StanzaSetUp {
  private final Server server;
  private final PgBackRest program;

  StanzaSetUp(Server server) {
    this.server = server;
    this.program = new PgBackRest(server);
  }

  /** Does nothing if the stanza is this data's. The caller has refused one with other backups. */
  void complete(Stanza stanza) throws InterruptedException {
    if (stanza.identity().isEmpty()) {
      removeHalfMade(stanza);
      run("--no-online", "stanza-create");
    } else if (!stanza.identity().get().equals(server.data().control().systemIdentifier())) {
      // The cluster has changed its version, or other data has left a stanza here and no backup.
      run("--no-online", "stanza-upgrade");
    }
  }

  /**
   * A {@code stanza-create} that was cut off after its first file would be refused for ever. The
   * log that was archived since is of no use, unless a backup was made: each leaves a file there.
   */
  private void removeHalfMade(Stanza stanza) throws InterruptedException {
    List<String> files = stanza.find("archive/" + program.stanza(), "^archive\\.info|\\.backup$");
    for (String file : files) {
      if (file.endsWith(".backup") && stanza.ask("repo-get", file).contains("LABEL: pgBackRest")) {
        throw new RefusedException(
            program.to()
                + " holds archived WAL, and no list of backups: put its folder 'backup' back, or empty the location, or give backup.to another one");
      }
    }
    if (!files.isEmpty()) {
      // stanza-delete wants a stop file. In a folder of its own that stops nobody else.
      try (TemporaryFolder locks = new TemporaryFolder(server)) {
        run("--lock-path=" + locks.path(), "stop");
        run("--lock-path=" + locks.path(), "--force", "stanza-delete");
      }
    }
  }

  private void run(String... arguments) throws InterruptedException {
    server
        .programs()
        .require(
            program.command(
                program.to(), ObjectArrays.concat("--stanza=" + program.stanza(), arguments)),
            "preparing " + program.to());
  }
}
