package io.ec2cluster.postgres.internal.access;

import io.ec2cluster.UsageException;
import io.ec2cluster.host.OwnedFiles;
import io.ec2cluster.postgres.internal.connection.HbaFile;
import io.ec2cluster.postgres.internal.connection.ServerConnection;
import io.ec2cluster.postgres.internal.format.SqlQuoting;
import io.ec2cluster.postgres.internal.hba.HbaLine;
import io.ec2cluster.postgres.internal.hba.InvalidHbaLineException;
import io.ec2cluster.postgres.internal.server.Server;
import io.ec2cluster.postgres.internal.server.TlsPolicy;
import io.ec2cluster.spi.Step;
import io.ec2cluster.spi.StepContext;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Our block in {@code pg_hba.conf}. The first matching line decides, so what the cluster itself
 * needs stands before the lines of {@code postgres.hba}, and none of those can lock it out.
 */
public final class HbaBlock {
  private static final String HEADING = "# postgres.hba";

  private final Server server;

  public HbaBlock(Server server) {
    this.server = server;
  }

  /**
   * The lines that this operation writes. Replicas log in as the configuration says, so the lines
   * for another replication user are added to those that last worked.
   */
  public List<String> linesInUse() {
    Optional<List<String>> kept = server.inUse().keptHba();
    if (kept.isEmpty()) {
      return lines();
    }
    String user = " " + SqlQuoting.identifier(server.settings().replicationUser()) + " ";
    return kept.get().stream()
            .takeWhile(line -> !line.equals(HEADING))
            .anyMatch(line -> line.contains(user))
        ? kept.get()
        : Stream.concat(
                server.auth().hbaLines(new TlsPolicy(server).toMembers()).stream(),
                kept.get().stream())
            .toList();
  }

  /** The lines of the block by the configuration. */
  public List<String> lines() {
    List<String> lines = new ArrayList<>(replication());
    List<HbaLine> configured = configured();
    if (!configured.isEmpty()) {
      lines.add(HEADING);
    }
    String user = server.layout().user();
    // Only where it is needed: it overrules hand-written lines for that user too.
    Stream.concat(Stream.of(ServerConnection.DATABASE), new Extensions(server).databases().stream())
        .filter(
            database -> configured.stream().anyMatch(line -> line.mayHinderPeer(user, database)))
        .forEach(database -> lines.add(HbaFile.peerLine(user, database)));
    // Administrators get rights in every database. A line that closes template1 is meant for all.
    if (!new Administrators(server).admins().isEmpty()
        && configured.stream().anyMatch(line -> line.mayHinderPeer(user, "template1"))) {
      lines.add("local all " + SqlQuoting.identifier(user) + " peer");
    }
    configured.forEach(line -> lines.add(line.text()));
    return List.copyOf(lines);
  }

  /** A node whose password file has gone keeps the lines that it has. */
  private List<String> replication() {
    List<String> lines = server.auth().hbaLines(new TlsPolicy(server).toMembers());
    return lines.isEmpty()
        ? HbaFile.block(OwnedFiles.read(server.config().hbaFile())).stream()
            .takeWhile(line -> !line.equals(HEADING))
            .toList()
        : lines;
  }

  List<HbaLine> configured() {
    return server.settings().hba().stream().map(HbaLine::parse).toList();
  }

  /** Refuses lines that are wrong for this node, though they may be right for another. */
  public void require() {
    if (server.settings().manage() && !isWritten()) {
      server.config().writableHbaFile();
    }
    List<HbaLine> lines = configured();
    for (int index = 0; index < lines.size(); index++) {
      try {
        lines.get(index).requireVersion(server.layout().version());
      } catch (InvalidHbaLineException wrong) {
        throw new UsageException(refusal(index, String.valueOf(wrong.getMessage())), wrong);
      }
      if (overrulesReplication(lines.get(index))) {
        throw new UsageException(
            refusal(
                index,
                ("it would overrule the hand-written lines for the replication user '%s'. Name the"
                        + " application's user in it, or set postgres.password-file, so that"
                        + " ec2cluster puts lines for replicas first")
                    .formatted(server.settings().replicationUser())));
      }
    }
  }

  private boolean overrulesReplication(HbaLine line) {
    return server.settings().manage()
        && line.mayDecideReplication(server.settings().replicationUser(), ServerConnection.DATABASE)
        && replication().isEmpty();
  }

  private String refusal(int index, String problem) {
    return "postgres.hba: %s: %s. %s was not changed"
        .formatted(
            HbaLine.place(server.settings().hba(), index), problem, server.config().hbaFile());
  }

  /** Writes the block, and fails for a wrong line. */
  public Step step() {
    return Step.named(
            server.settings().hba().isEmpty()
                ? "let the replication user connect"
                : "let the replication user and applications connect")
        .description(
            "Keep a block for '%s'%s in %s"
                .formatted(
                    server.settings().replicationUser(),
                    server.settings().hba().isEmpty() ? "" : " and the lines of postgres.hba",
                    server.config().hbaFile()))
        .doneIf(() -> server.config().hbaHolds(linesInUse()))
        .action(step -> write());
  }

  /** Like {@link #step}, but a wrong line leaves the block as it is: a role change must go on. */
  public Step stepOfRoleChange() {
    return step().withAction(this::writeIfRight);
  }

  /** Whether the file has the lines of the configuration. */
  public boolean isWritten() {
    return server.config().hbaHolds(lines());
  }

  private void writeIfRight(StepContext step) throws InterruptedException {
    try {
      write();
    } catch (UsageException wrong) {
      step.notDone(String.valueOf(wrong.getMessage()));
    }
  }

  private void write() throws InterruptedException {
    if (server.inUse().keepsWorking()) {
      server.config().writeHba(linesInUse());
      return;
    }
    require();
    Path file = server.config().hbaFile();
    String before = OwnedFiles.read(file);
    List<String> lines = lines();
    server.config().writeHba(lines);
    Optional<HbaRules.Fault> fault =
        server.settings().hba().isEmpty() ? Optional.empty() : new HbaRules(server).findFault();
    if (fault.isPresent()) {
      server.config().rewriteHba(before);
      // The block's first line is its mark.
      int index = fault.get().line() - 2 - (lines.size() - server.settings().hba().size());
      throw new UsageException(
          index >= 0 && index < server.settings().hba().size()
              ? refusal(index, "this server cannot load it: " + fault.get().reason())
              : ("%s has a hand-written line that the server cannot load (%s), so that it would"
                      + " ignore postgres.hba too: correct it, then run init again. The file was"
                      + " not changed")
                  .formatted(file, fault.get().reason()));
    }
  }
}
