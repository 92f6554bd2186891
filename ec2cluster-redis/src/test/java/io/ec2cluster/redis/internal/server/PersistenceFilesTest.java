package io.ec2cluster.redis.internal.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.redis.internal.format.RdbHeader;
import io.ec2cluster.redis.internal.format.RedisConf;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PersistenceFilesTest {
  private final Path folder;

  PersistenceFilesTest(@TempDir Path folder) {
    this.folder = folder;
  }

  private static final String LISTED =
      """
      file a.aof.1.base.rdb seq 1 type b
      file a.aof.0.incr.aof seq 0 type h
      file a.aof.1.incr.aof seq 1 type i
      """;

  private PersistenceFiles with(String conf) throws IOException {
    Path file = folder.resolve("redis.conf");
    Files.writeString(file, conf);
    return new PersistenceFiles(folder, RedisConf.read(file));
  }

  /** The form of RDB files: magic, auxiliary fields (0xFA), a database (0xFE) or the end (0xFF). */
  private byte[] rdb(boolean keys, byte[] between) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    bytes.write("REDIS0010".getBytes(StandardCharsets.US_ASCII));
    field(
        bytes,
        "repl-id",
        "0123456789012345678901234567890123456789".getBytes(StandardCharsets.US_ASCII));
    bytes.write(0xFA);
    text(bytes, "repl-offset".getBytes(StandardCharsets.US_ASCII));
    bytes.write(new byte[] {(byte) 0xC2, 1, 2, 0, 0});
    bytes.write(0xFA);
    text(bytes, "aof-base".getBytes(StandardCharsets.US_ASCII));
    bytes.write(new byte[] {(byte) 0xC0, 0});
    bytes.write(between);
    bytes.write(keys ? 0xFE : 0xFF);
    bytes.write(0);
    return bytes.toByteArray();
  }

  private byte[] rdb(boolean keys) throws IOException {
    return rdb(keys, new byte[0]);
  }

  private static void field(ByteArrayOutputStream bytes, String name, byte[] value)
      throws IOException {
    bytes.write(0xFA);
    text(bytes, name.getBytes(StandardCharsets.US_ASCII));
    text(bytes, value);
  }

  private static void text(ByteArrayOutputStream bytes, byte[] value) throws IOException {
    bytes.write(value.length);
    bytes.write(value);
  }

  @Test
  void noFileAndARdbFileWithoutKeysAreEmpty() throws IOException {
    PersistenceFiles persistence = with("dbfilename data.rdb\n");
    assertThat(persistence.isEmpty()).isTrue();
    assertThat(persistence.description()).isEqualTo("no " + folder.resolve("data.rdb"));

    Files.write(folder.resolve("data.rdb"), rdb(false));
    assertThat(persistence.isEmpty()).isTrue();
    assertThat(persistence.description()).contains("holds no key");

    Files.write(folder.resolve("data.rdb"), rdb(true));
    assertThat(persistence.isEmpty()).isFalse();
  }

  @Test
  void rdbFileReportsItsHistoryAndOffset() throws IOException {
    Files.write(folder.resolve("dump.rdb"), rdb(true));

    RdbHeader header = with("").snapshot().orElseThrow();

    assertThat(header.fields())
        .containsEntry("repl-id", "0123456789012345678901234567890123456789")
        .containsEntry("repl-offset", "513")
        .containsEntry("aof-base", "0");
    assertThat(header.hasKeys()).isTrue();
  }

  @Test
  void fileThatIsCutShortOrNoRdbFileIsNotTakenForEmpty() throws IOException {
    Files.writeString(folder.resolve("dump.rdb"), "REDIS0010");
    assertThat(with("").isEmpty()).isFalse();

    Files.writeString(folder.resolve("dump.rdb"), "something else");
    assertThat(with("").isEmpty()).isFalse();
  }

  /** rdb.h: FUNCTION2 with a text, plain and compressed, and MODULE_AUX with one of each kind. */
  @Test
  void functionsAndWhatModulesKeepAreNoKeys() throws IOException {
    ByteArrayOutputStream between = new ByteArrayOutputStream();
    between.write(0xF5);
    between.write(new byte[] {0x41, 0x2C});
    between.write(new byte[300]);
    between.write(0xF5);
    between.write(new byte[] {(byte) 0xC3, 3, 0x40, 100, 1, 2, 3});
    between.write(0xF7);
    between.write(new byte[] {(byte) 0x81, 1, 2, 3, 4, 5, 6, 7, 8, 2, 1});
    between.write(new byte[] {1, 5, 2, (byte) 0x80, 0, 0, 0, 9, 5, 2, 'h', 'i'});
    between.write(new byte[] {3, 0, 0, 0, 0, 4, 0, 0, 0, 0, 0, 0, 0, 0, 0});

    Files.write(folder.resolve("dump.rdb"), rdb(false, between.toByteArray()));
    assertThat(with("").isEmpty()).isTrue();

    Files.write(folder.resolve("dump.rdb"), rdb(true, between.toByteArray()));
    assertThat(with("").isEmpty()).isFalse();
  }

  @Test
  void rdbFileBecomesTheFirstAppendOnlyFile() throws IOException {
    Files.write(folder.resolve("dump.rdb"), rdb(true));
    PersistenceFiles persistence = with("appendonly yes\n");

    assertThat(persistence.isEmpty()).isFalse();
    assertThat(persistence.needsFirstAppendOnlyFile()).isTrue();
    persistence.makeFirstAppendOnlyFile();

    assertThat(persistence.needsFirstAppendOnlyFile()).isFalse();
    assertThat(persistence.isEmpty()).isFalse();
    assertThat(folder.resolve("appendonly.aof")).hasBinaryContent(rdb(true));
    assertThat(folder.resolve("dump.rdb")).hasBinaryContent(rdb(true));
  }

  @Test
  void appendOnlyServerLoadsItsAppendOnlyFilesAlone() throws IOException {
    Files.write(folder.resolve("dump.rdb"), rdb(true));
    PersistenceFiles persistence =
        with("appendonly yes\nappenddirname aof\nappendfilename a.aof\n");

    Path aof = Files.createDirectory(folder.resolve("aof"));
    Files.writeString(aof.resolve("a.aof.manifest"), LISTED);
    Files.write(aof.resolve("a.aof.1.base.rdb"), rdb(false));
    Files.createFile(aof.resolve("a.aof.1.incr.aof"));
    assertThat(persistence.isEmpty()).isTrue();

    Files.writeString(aof.resolve("a.aof.1.incr.aof"), "*2\r\n$6\r\nSELECT\r\n");
    assertThat(persistence.isEmpty()).isFalse();
  }

  @Test
  void appendOnlyFileOfBeforeVersion7Counts() throws IOException {
    PersistenceFiles persistence = with("appendonly yes\n");
    Files.write(folder.resolve("appendonly.aof"), rdb(true));

    assertThat(persistence.isEmpty()).isFalse();
    assertThat(persistence.all()).containsExactly(folder.resolve("appendonly.aof"));
  }

  @Test
  void appendOnlyFilesThatWereAbandonedForAFullCopyAreNotCurrent() throws IOException {
    PersistenceFiles files = appendOnly("commands\r\n");
    Path temporary = Files.createFile(folder.resolve("appendonlydir/temp-a.aof.incr"));

    Files.setLastModifiedTime(temporary, FileTime.from(files.lastWrite().minusSeconds(1)));
    assertThat(files.hasCurrentLog()).isTrue();
    assertThat(files.keepsAllWrites(true)).isTrue();

    Files.setLastModifiedTime(temporary, FileTime.from(files.lastWrite().plusSeconds(1)));
    assertThat(files.hasCurrentLog()).isFalse();
    assertThat(files.keepsAllWrites(true)).isFalse();
  }

  @Test
  void onlyTheZerosAtTheEndOfTheLastFileAreRemoved() throws IOException {
    PersistenceFiles files = appendOnly("a\0b\r\n" + "\0".repeat(200_000));
    Instant written = files.lastWrite();

    assertThat(ZeroTail.remove(files)).isEqualTo(200_000);

    assertThat(folder.resolve("appendonlydir/a.aof.1.incr.aof")).content().isEqualTo("a\0b\r\n");
    assertThat(folder.resolve("appendonlydir/a.aof.1.base.rdb")).hasBinaryContent(rdb(true));
    assertThat(files.lastWrite()).isEqualTo(written);
    assertThat(ZeroTail.remove(files)).isZero();
  }

  private PersistenceFiles appendOnly(String commands) throws IOException {
    Path files = Files.createDirectory(folder.resolve("appendonlydir"));
    Files.writeString(files.resolve("a.aof.manifest"), LISTED);
    Files.write(files.resolve("a.aof.1.base.rdb"), rdb(true));
    Files.writeString(files.resolve("a.aof.1.incr.aof"), commands);
    return with("appendonly yes\nappendfilename a.aof\nappendfsync always");
  }
}
