package io.ec2cluster.postgres.internal.server;

import io.ec2cluster.UsageException;
import io.ec2cluster.host.OwnedFiles;
import io.ec2cluster.internal.os.threads.Interruptible;
import io.ec2cluster.postgres.internal.format.ConfFile;
import io.ec2cluster.spi.CommandResult;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Lets the server's program read settings. With -C it reads its file, prints one setting and ends,
 * before it checks the data directory (source, {@code PostmasterMain}). So a server may run
 * meanwhile, and there need not be any data.
 */
public final class ServerSettingsDryRun {
  private ServerSettingsDryRun() {}

  /** Refuses settings with which the server would not start again. */
  public static void require(Server server) {
    // The user's files without ours, whose old values may be the ones that are corrected now.
    Map<String, String> values = new LinkedHashMap<>(server.config().userValues());
    values.putAll(server.inUse().configured());
    String places = "postgres.settings or " + server.layout().postgresqlConf();
    require(server, values, server.layout().configDirectory(), server.data().path(), places);
  }

  private static void require(
      Server server, Map<String, String> values, Path folder, Path data, String places) {
    // The agent tries a changed file at the same time as the command.
    Path trial = server.files().sibling(folder.resolve("ec2cluster"), "trial");
    StringBuilder text = new StringBuilder();
    values.forEach((name, value) -> text.append(ConfFile.line(name, value)));
    server.files().write(trial, text.toString());
    try {
      List<String> arguments =
          List.of("-C", "port", "-D", data.toString(), "--config-file=" + trial);
      CommandResult result =
          Interruptible.ask(
              () -> server.programs().run(server.programs().command("postgres", arguments)));
      if (!result.succeeded()) {
        throw new UsageException(
            "the server would refuse its settings: %s. Correct %s; nothing was changed"
                .formatted(result.lastWords(4), places));
      }
    } finally {
      OwnedFiles.deleteTree(trial);
    }
  }

  /** The same for a new node, whose directories may not exist yet. */
  public static void requireOfNewNode(Server server) {
    if (server.settings().manage() && !server.settings().settings().isEmpty()) {
      // Not java.io.tmpdir, which may be a directory that the server's user cannot enter. The
      // program reads postgresql.auto.conf of its data directory, so nobody may write to that one.
      require(server, server.sizedSettings(), Path.of("/tmp"), Path.of("/"), "postgres.settings");
    }
  }
}
