package io.ec2cluster.hosts;

import com.google.common.hash.Hashing;
import io.ec2cluster.testing.standin.Sample;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Clusters from the templates meet random faults and a lasting trouble while clients write. {@code
 * status} has to name the trouble, and the faults have to heal without a person. Then a takeover, a
 * new node and a restore have to work. The system property {@code ec2cluster.test.schedules} says
 * how many schedules each cluster meets.
 */
@OnHosts
@Timeout(value = 12, unit = TimeUnit.HOURS)
class RandomFaultsIT {
  private static final int SCHEDULES =
      Integer.getInteger("ec2cluster.test.schedules", Sample.EXHAUSTIVE ? 5 : 1);

  /** The other stacks have the pooler, and no certificate authority. */
  private static final boolean BY_MANUAL = Debian.CHOSEN == Debian.TRIXIE;

  private static final List<Arguments> CLUSTERS =
      List.of(
          Arguments.of(Engine.POSTGRES, 2),
          Arguments.of(Engine.REDIS, 3),
          Arguments.of(Engine.POSTGRES, 3),
          Arguments.of(Engine.REDIS, 2));

  /** Grows by one from a cluster's run to its next, so that it skips none of the troubles. */
  private static final long TURN =
      Sample.EXHAUSTIVE ? Sample.seed() : Math.floorDiv(Sample.seed() - 1, CLUSTERS.size()) + 1;

  static List<Arguments> clusters() {
    return Sample.oneOf(CLUSTERS);
  }

  @ParameterizedTest(name = "{0}, {1} nodes")
  @MethodSource("clusters")
  void healsAndNamesItsTrouble(Engine engine, int nodes) throws IOException, InterruptedException {
    String name = engine.id + "-" + nodes;
    // A certificate of the cluster's authority would be renewed.
    List<Trouble> troubles =
        Trouble.of(engine).stream()
            .filter(one -> !BY_MANUAL || one != Trouble.CERTIFICATE_EXPIRED)
            .toList();
    try (Vpc vpc = new Vpc("random-" + name);
        JudgedCluster cluster = new JudgedCluster(vpc, engine, nodes, BY_MANUAL)) {
      for (int round = 0; round < SCHEDULES; round++) {
        long seed = Sample.seed() + round;
        long turn = TURN + round;
        // Commits are strict from the first schedule on whose turn is a multiple of five.
        if (engine == Engine.POSTGRES && round < 5 && turn % 5 == 0) {
          cluster.makeStrict();
        }
        // In five schedules each, the two clusters of an engine meet all of its troubles.
        Trouble trouble = troubles.get(Math.floorMod(turn - 1 + 4L * (nodes - 2), troubles.size()));
        System.out.printf("%s, seed %d, %s%n", name, seed, trouble);
        // Each cluster meets other faults, and others again on each release of Debian.
        cluster.meet(
            Hashing.sha256().hashUnencodedChars(name + Debian.CHOSEN + seed).asLong(),
            trouble,
            turn % 2 == 0);
      }
    }
  }
}
