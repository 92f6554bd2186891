package io.ec2cluster.postgres.internal.server;

import io.ec2cluster.internal.os.state.StateFile;
import io.ec2cluster.internal.os.text.QueryString;
import io.ec2cluster.internal.os.text.Sha256;
import io.ec2cluster.postgres.PostgresSettings;
import io.ec2cluster.postgres.internal.format.PostgresLayout;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeMap;

/**
 * Where a node has the programs of the major versions that an upgrade has involved. With this note
 * nobody has to change {@code postgres.bin-directory} at the very moment of the upgrade. It is in
 * the state directory, where the server's user cannot name a program for root to run.
 */
public final class NotedPrograms {
  /** The version for an empty data directory. */
  private static final String CHOSEN = "chosen";

  /** The value of {@code postgres.bin-directory}. Once that changes, it counts again. */
  private static final String CONFIGURED = "configured";

  private final StateFile file;
  private final String configured;

  NotedPrograms(Path stateDirectory, Path data, PostgresSettings settings) {
    this.file =
        new StateFile(
            () -> stateDirectory.resolve("postgres-programs-" + Sha256.prefix(data.toString(), 8)));
    this.configured = settings.binDirectory().map(Path::toString).orElse("");
  }

  public static NotedPrograms of(Server server) {
    return new NotedPrograms(
        server.context().stateDirectory(), server.data().path(), server.settings());
  }

  /** The folder that takes the place of the configured one, for data of this version or none. */
  Optional<Path> inUse(OptionalInt version) {
    Map<String, String> fields = fields();
    return configured.equals(fields.get(CONFIGURED))
        ? find(version.orElse((int) QueryString.number(fields, CHOSEN)))
        : Optional.empty();
  }

  Optional<Path> find(int version) {
    return Optional.ofNullable(fields().get(Integer.toString(version)))
        .map(Path::of)
        .filter(folder -> Files.isExecutable(folder.resolve("postgres")));
  }

  /** Notes the programs that the node is to use, and others that it has. */
  public void write(PostgresLayout chosen, PostgresLayout other) {
    Map<String, String> fields = new TreeMap<>(fields());
    for (PostgresLayout layout : List.of(other, chosen)) {
      fields.put(Integer.toString(layout.version()), layout.binDirectory().toString());
    }
    fields.put(CHOSEN, Integer.toString(chosen.version()));
    fields.put(CONFIGURED, configured);
    file.write(QueryString.text(fields));
  }

  private Map<String, String> fields() {
    return file.exists() ? QueryString.parse(file.find().orElse("")) : Map.of();
  }
}
