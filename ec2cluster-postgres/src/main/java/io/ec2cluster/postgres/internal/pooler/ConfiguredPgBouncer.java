package io.ec2cluster.postgres.internal.pooler;

import io.ec2cluster.config.ClusterSettings.FailoverPolicy;
import io.ec2cluster.doctor.Finding;
import io.ec2cluster.host.OwnedFiles;
import io.ec2cluster.internal.os.password.PasswordFile;
import io.ec2cluster.postgres.PostgresSettings;
import io.ec2cluster.postgres.internal.server.Server;
import io.ec2cluster.spi.CommandResult;
import io.ec2cluster.spi.Member;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;

/** A PgBouncer of {@code postgres.pgbouncer}, which may also serve databases of other clusters. */
public final class ConfiguredPgBouncer extends PgBouncer {
  private static final String KEY = "postgres.pgbouncer.";
  private static final String NO_ADMIN = "admin access needed";

  private ConfiguredPgBouncer(
      Server server, String name, PostgresSettings.PgBouncer settings, String host) {
    super(
        server,
        KEY + name,
        settings,
        host,
        new ResumeNote(server.context(), "pgbouncer-" + name + "-" + host),
        () ->
            new Console(
                host,
                settings.user(),
                settings
                    .passwordFile()
                    .map(file -> PasswordFile.read(KEY + name + ".password-file", file))));
  }

  static List<ConfiguredPgBouncer> of(Server server, Set<String> members) {
    List<ConfiguredPgBouncer> all = new ArrayList<>();
    server
        .settings()
        .pgbouncer()
        .forEach((name, settings) ->
            settings
                .host()
                .map(Set::of)
                .orElse(members)
                .forEach(host -> all.add(new ConfiguredPgBouncer(server, name, settings, host))));
    return all;
  }

  /** For {@code doctor}: whether the consoles let this node in, and know the databases. */
  public static Finding finding(Server server) throws InterruptedException {
    if (server.settings().pgbouncer().isEmpty()) {
      return Finding.ok("none is configured");
    }
    if (server.context().settings().failover() != FailoverPolicy.AUTOMATIC) {
      return Finding.problem("postgres.pgbouncer needs agents", "set failover: automatic");
    }
    for (ConfiguredPgBouncer pooler : of(server, Set.of(server.serverSettings().ownHost()))) {
      List<List<String>> entries = pooler.entries();
      if (entries.isEmpty()) {
        return Finding.warning(
            pooler.name() + " does not run, or has none of its databases",
            "start it, or correct the settings");
      }
      List<String> elsewhere = pooler.outsideIncludeFile(entries);
      if (!elsewhere.isEmpty()) {
        return Finding.warning(
            "%s has %s outside of its include-file, so the agent will add entries without their options"
                .formatted(pooler.name(), elsewhere),
            "move these entries into the include-file");
      }
    }
    return Finding.ok("each console lets this node in");
  }

  private List<String> outsideIncludeFile(List<List<String>> entries) {
    if (settings.includeFile().isEmpty() || !isOnThisNode()) {
      return List.of();
    }
    IncludeFile file = new IncludeFile(OwnedFiles.readVerbatim(settings.includeFile().get()));
    return entries.stream().map(entry -> entry.get(0)).filter(name -> !file.serves(name)).toList();
  }

  @Override
  boolean isOurs(String database) {
    return settings.databases().contains(database);
  }

  @Override
  boolean write(Path file, Member primary, boolean foreign) {
    byte[] before = OwnedFiles.readBytes(file);
    byte[] after =
        IncludeFile.pointedAt(before, settings.databases(), primary.host(), primary.port());
    if (Arrays.equals(after, before)) {
      return false;
    }
    server.files().rewrite(file, after);
    return true;
  }

  @Override
  public void pause() throws InterruptedException {
    drain(forEach("PAUSE", settings.databases()));
  }

  /** RESUME fails for a database that is not paused, or not known: it then has nothing to do. */
  @Override
  public void resume() throws InterruptedException {
    CommandResult result =
        inSession(mayFail(forEach("RESUME", settings.databases())) + "\\echo :LAST_ERROR_MESSAGE");
    require(result, "RESUME");
    if (result.output().contains(NO_ADMIN)) {
      throw failure(NO_ADMIN, "RESUME");
    }
    toResume.delete();
  }
}
