package io.ec2cluster.e2e.postgres;

import io.ec2cluster.e2e.postgres.MatrixCell.Operation;
import io.ec2cluster.testing.standin.Sample;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.AnnotatedElementContext;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.io.TempDirFactory;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * The matrix of operations, modes and what happens to the primary, over real servers and the
 * shipped command, while a writer by name and one at every server keep each row that was
 * acknowledged. Without {@code --force} no two servers ever accept writes, in no cell; a handover,
 * a primary that stopped in order, and the synchronous mode lose nothing.
 *
 * <p>A usual run has one cell, and a quarter of a covering set and of a few on other releases. The
 * exhaustive run has every cell, and {@code -Dec2cluster.test.cells=REGEX} chooses among all.
 * {@code -Dec2cluster.test.postgres-bin=FOLDER} takes the servers from a folder. What was measured
 * is printed, and written to {@code target/postgres-matrix.md}.
 */
@Tag("ci")
@Timeout(300)
class PostgresMatrixIT {
  private static final MatrixTable TABLE = new MatrixTable();

  /** It shows the refusal, the fence, and that no confirmed commit is lost. */
  private static final MatrixCell SAMPLE =
      new MatrixCell(
          Operation.PROMOTE_AND_RECLONE, true, MatrixCell.Fault.CUT, MatrixCell.Way.FENCE);

  /** Programs that the servers' user can run too, unlike in JUnit's own temporary folders. */
  static final class SharedFolder implements TempDirFactory {
    @Override
    public Path createTempDirectory(AnnotatedElementContext element, ExtensionContext extension)
        throws IOException {
      Path folder = Files.createTempDirectory("ec2cluster-programs").toRealPath();
      return Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwxr-xr-x"));
    }
  }

  static Stream<Arguments> cells() {
    String chosen = System.getProperty("ec2cluster.test.cells", "");
    boolean all = Sample.EXHAUSTIVE || !chosen.isEmpty();
    Stream<Arguments> always = arguments(PackagedPostgres.INSTALLED, List.of(SAMPLE));
    Pattern wanted = Pattern.compile(chosen);
    Stream<Arguments> releases =
        Stream.concat(
            arguments(PackagedPostgres.OLDEST, MatrixCell.ofRelease(Operation.PROMOTE_AND_RECLONE)),
            arguments(PackagedPostgres.NEWEST, MatrixCell.ofRelease(Operation.PROMOTE_AND_REWIND)));
    if (!all) {
      List<MatrixCell> others =
          MatrixCell.covering().stream().filter(cell -> !cell.equals(SAMPLE)).toList();
      List<Arguments> inTurn =
          Stream.concat(arguments(PackagedPostgres.INSTALLED, others), releases).toList();
      return Stream.concat(always, Sample.of(inTurn, 4).stream());
    }
    return Stream.concat(arguments(PackagedPostgres.INSTALLED, MatrixCell.all()), releases)
        .filter(cell -> wanted.matcher(cell.get()[0] + ", " + cell.get()[1]).find());
  }

  private static Stream<Arguments> arguments(PackagedPostgres release, List<MatrixCell> cells) {
    return cells.stream().map(cell -> Arguments.of(release, cell));
  }

  @AfterAll
  static void publishTable() throws IOException {
    TABLE.publish(Path.of("target", "postgres-matrix.md"));
  }

  @ParameterizedTest(name = "{0}: {1}")
  @MethodSource("cells")
  void cellKeepsItsPromises(
      PackagedPostgres release,
      MatrixCell cell,
      @TempDir(factory = SharedFolder.class) Path programs)
      throws IOException {
    try (MatrixCluster cluster = new MatrixCluster(cell, release.bin(programs))) {
      cluster.start();
      new MatrixRun(cluster, TABLE).run();
    }
  }
}
