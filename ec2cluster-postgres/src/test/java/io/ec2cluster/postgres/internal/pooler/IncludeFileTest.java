package io.ec2cluster.postgres.internal.pooler;

import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.host.OwnedFiles;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class IncludeFileTest {
  private static String pointed(String text) {
    return new IncludeFile(text).pointedAt(List.of("shop"), "10.0.0.2", 5433);
  }

  @Test
  void onlyHostAndPortChange() {
    String entry =
        "  'shop'\t=  dbname=shop_production host = %s user=app password='it''s host=x \\' port=%s"
            + " connect_query='SET port=1; SELECT ''a''' auth_user=auth pool_size=7 \n";

    assertThat(pointed(entry.formatted("'a, b'", "5432")))
        .isEqualTo(entry.formatted("'10.0.0.2'", "5433"));
    assertThat(pointed(entry.formatted("a,b", "'5432'")))
        .isEqualTo(entry.formatted("10.0.0.2", "'5433'"));
  }

  @Test
  void otherLinesStayAndEveryDefinitionChanges() {
    String text =
        """
        ; shop = host=old
        # shop = host=older
        shop = host=%1$s

        shop_ro = host=a,b load_balance_hosts=round-robin
        %%include /etc/pgbouncer/more.ini
        * = host=a
        shop=host=%1$s
        [users]
        shop = pool_mode=session\
        """;

    assertThat(pointed(text.formatted("a port=1"))).isEqualTo(text.formatted("10.0.0.2 port=5433"));
  }

  @Test
  void whatIsMissingIsAdded() {
    assertThat(pointed("")).isEqualTo("shop = host=10.0.0.2 port=5433\n");
    assertThat(pointed("shop =\n")).isEqualTo("shop =host=10.0.0.2 port=5433\n");
    assertThat(pointed("shop = dbname=x")).isEqualTo("shop = host=10.0.0.2 port=5433 dbname=x");
    assertThat(pointed("a = host=a\r\nb = host=b"))
        .isEqualTo("a = host=a\r\nb = host=b\r\nshop = host=10.0.0.2 port=5433\r\n");
    assertThat(pointed("* = host=a pool_size=7\n[users]\n"))
        .isEqualTo("* = host=a pool_size=7\nshop = port=5433 host=10.0.0.2 pool_size=7\n[users]\n");
  }

  @Test
  void aBrokenOrVeryLongEntryLosesNothing() {
    String rest = " port=5433 connect_query='" + "a'' ".repeat(50_000) + "\n";

    assertThat(pointed("shop = host=a" + rest)).isEqualTo("shop = host=10.0.0.2" + rest);
  }

  @Test
  void theWarningOfEarlierVersionsGoesWithTheNextChange() {
    String header = "; Written by ec2cluster: changes are lost.\n";
    String entry = "shop = host=10.0.0.2 port=5433\n";

    assertThat(pointed(header + entry)).isEqualTo(header + entry);
    assertThat(pointed(header + "shop = host=a port=1\n")).isEqualTo(entry);
  }

  @Test
  void aDatabaseIsServedByItsEntryOrTheFallback() {
    assertThat(new IncludeFile("shop = host=a\n").serves("shop")).isTrue();
    assertThat(new IncludeFile("* = host=a\n").serves("shop")).isTrue();
    assertThat(new IncludeFile(";shop = host=a\nshops = host=a\n").serves("shop")).isFalse();
  }

  @Test
  void lineEndsEncodingAndModeStay(@TempDir Path folder) throws IOException {
    String text = "; für die Kasse\r\nshop = password=süß host=%s\r\nb = host=b\n";
    Path file = folder.resolve("primary.ini");
    for (Charset charset : List.of(StandardCharsets.UTF_8, StandardCharsets.ISO_8859_1)) {
      Files.writeString(file, text.formatted("a port=1"), charset);
      Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r-----"));

      new OwnedFiles(Optional.empty(), new Random(1))
          .rewrite(
              file,
              IncludeFile.pointedAt(OwnedFiles.readBytes(file), List.of("shop"), "10.0.0.2", 5433));

      assertThat(file).hasBinaryContent(text.formatted("10.0.0.2 port=5433").getBytes(charset));
      assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
          .isEqualTo("rw-r-----");
    }
  }
}
