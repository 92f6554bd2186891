package io.ec2cluster.e2e.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Iterables;
import io.ec2cluster.e2e.postgres.PostgresNodes.BackEnd;
import io.ec2cluster.e2e.postgres.PostgresNodes.Node;
import io.ec2cluster.e2e.support.ToolResult;
import io.ec2cluster.internal.os.fake.LoopbackPorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Nodes with backups in a folder, and a table of numbers. */
public final class BackedUpNodes implements AutoCloseable {
  static final String ROWS = "SELECT string_agg(x::text, ',' ORDER BY x) FROM kept";
  static final String ACCEPT = "--accept-data-loss";

  final PostgresNodes nodes;
  final Path repository;
  private final List<Path> copies = new ArrayList<>();

  /** Takes more keys of the setting {@code backup}, each after a comma. */
  BackedUpNodes(String more) throws IOException {
    nodes =
        new PostgresNodes(
            BackEnd.local()
                .with(
                    "",
                    "backup: {to: FOLDER/backups%s}\nagent: {listen: \"127.0.0.NUMBER:%d\"}"
                        .formatted(more, LoopbackPorts.free())));
    repository = Files.createDirectory(nodes.folder().resolve("backups"));
    permit(repository, "rwxrwxrwx");
  }

  /** Makes a primary with the row 1, and a backup of it. */
  void found(Node node) {
    nodes.init(node).expect(0);
    nodes.sql(node, "CREATE TABLE kept AS SELECT 1 AS x");
    nodes.run(node, "backup", "now").expect(0);
  }

  /** Writes a row, and returns a time after it that also lies after the last backup's second. */
  String write(Node node, int row) {
    nodes.sql(node, "INSERT INTO kept VALUES (%d)".formatted(row));
    return nodes.sql(node, "SELECT clock_timestamp() FROM pg_sleep(1)");
  }

  /** Waits until all that a primary has written is archived, and returns the last file's name. */
  String archive(Node node) {
    nodes.sql(node, "SELECT pg_logical_emit_message(false, 'test', '')");
    String file = nodes.sql(node, "SELECT pg_walfile_name(pg_switch_wal())");
    nodes.awaitSql(
        node, "SELECT last_archived_wal >= '%s' FROM pg_stat_archiver".formatted(file), "t");
    return file;
  }

  void reachArchive(boolean reached) throws IOException {
    permit(repository.resolve("archive"), reached ? "rwxr-x---" : "---------");
  }

  ToolResult restore(Node node, String to, String... more) {
    return nodes.run(
        node,
        Stream.concat(Stream.of("restore", "--to", to), Stream.of(more)).toArray(String[]::new));
  }

  /** A new place for {@code --into}. A server that runs there is stopped in the end. */
  Node copy() throws IOException {
    Path folder = Files.createDirectory(nodes.folder().resolve("copy" + copies.size()));
    permit(folder, "rwxrwxrwx");
    Node copy = new Node("copy", "127.0.0.1", folder);
    copies.add(copy.data());
    return copy;
  }

  /** The rows at a time, as {@code --into} restores them. */
  String rowsAt(Node node, String time) throws IOException {
    Node copy = copy();
    restore(node, time, "--into", copy.data().toString()).expect(0);
    String rows = nodes.sql(copy, ROWS);
    nodes.kill(copy);
    return rows;
  }

  /** The ids that {@code backup list} shows. */
  List<String> ids(Node node) {
    return Pattern.compile("\"id\" : \"(.*)\"")
        .matcher(nodes.run(node, "backup", "list").expect(0).output())
        .results()
        .map(id -> id.group(1))
        .toList();
  }

  List<Path> files() throws IOException {
    try (Stream<Path> files = Files.walk(repository)) {
      return files.sorted().toList();
    }
  }

  /** Overwrites the files of the newest backup. */
  void damageBackup() throws IOException {
    Path bundle =
        Iterables.getLast(
            files().stream()
                .filter(file -> file.endsWith("bundle/1"))
                .sorted(Comparator.comparingLong(file -> file.toFile().lastModified()))
                .toList());
    Files.write(bundle, new byte[(int) Files.size(bundle)]);
  }

  static List<String> beside(Node node, String mark) {
    return Stream.of(node.folder().toFile().list()).filter(name -> name.contains(mark)).toList();
  }

  public static void configure(Node node, String old, String replacement) throws IOException {
    Path file = node.folder().resolve("config.yaml");
    assertThat(file).content().contains(old);
    Files.writeString(file, Files.readString(file).replace(old, replacement));
  }

  public static void permit(Path folder, String mode) throws IOException {
    Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString(mode));
  }

  @Override
  public void close() throws IOException {
    copies.forEach(data -> nodes.stop(data, "KILL"));
    nodes.close();
  }
}
