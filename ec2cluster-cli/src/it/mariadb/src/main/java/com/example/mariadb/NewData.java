package com.example.mariadb;

import io.ec2cluster.RefusedException;
import io.ec2cluster.host.OwnedFiles;
import io.ec2cluster.role.Role;
import io.ec2cluster.spi.*;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** Makes a node's data in another folder and then renames that, so it is complete or absent. */
record NewData(Server server, Client client) {
  private static final Duration COPY_LIMIT = Duration.ofHours(12);

  void make(Assignment assignment, StepContext step) throws IOException, InterruptedException {
    if (assignment.role() == Role.PRIMARY && !assignment.founding()) {
      throw new RefusedException(
          "found no data in %s, and the replicas have some: run 'ec2cluster promote' on one"
              .formatted(server.folder()));
    }
    Server draft = new Server(server.context(), server.settings(), Path.of(server.folder() + ".new"));
    draft.stop(client, step);
    OwnedFiles.deleteTree(draft.folder());
    draft.create(client);
    draft.start(client, step, "--skip-networking");
    try {
      if (assignment.role() == Role.PRIMARY) {
        found(draft);
      } else {
        copy(assignment.primary().address(), draft);
      }
    } finally {
      draft.stop(client, step);
    }
    draft.note(assignment.role());
    OwnedFiles.rename(draft.folder(), server.folder());
  }

  private void found(Server draft) {
    client.require(
        client.to(draft),
        """
        GRANT REPLICATION SLAVE, SLAVE MONITOR, BINLOG MONITOR, RELOAD, SELECT, SHOW VIEW, TRIGGER,
          EVENT ON *.* TO %s IDENTIFIED BY %s"""
            .formatted(Client.USER, client.quotedPassword()));
  }

  /** The dump sets gtid_slave_pos. The log then begins there, so that others can follow it. */
  private void copy(String primary, Server draft) throws IOException {
    Path dump = draft.folder().resolve("copy.sql");
    List<String> dumping =
        List.of(
            "mariadb-dump", "--no-defaults", "--all-databases", "--routines", "--events",
            "--single-transaction", "--master-data", "--gtid", "--result-file=" + dump);
    client.require(client.remote(dumping, primary).within(COPY_LIMIT));
    List<String> loading =
        List.of(
            "sh", "-c", "exec mariadb \"$@\" <\"$0\"", dump.toString(), "--no-defaults",
            "--socket=" + draft.socket(), "--init-command=SET sql_log_bin = 0");
    client.require(Command.of(loading).within(COPY_LIMIT));
    String last =
        client.require(client.to(draft), "SELECT @@gtid_slave_pos AS last").getFirst().get("last");
    client.require(client.to(draft), "RESET MASTER; SET GLOBAL gtid_binlog_state = '" + last + "'");
    OwnedFiles.delete(dump);
  }
}
