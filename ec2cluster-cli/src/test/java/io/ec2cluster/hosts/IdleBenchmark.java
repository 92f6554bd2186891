package io.ec2cluster.hosts;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What the agent of a Postgres primary costs while nothing happens. It runs only by its name. */
@OnHosts
@Timeout(1800)
class IdleBenchmark {
  private static final Duration WARM_UP = Duration.ofMinutes(1);
  private static final Duration LENGTH = Duration.ofMinutes(2);
  private static final String GROUP = "/sys/fs/cgroup/system.slice/ec2cluster-agent.service";
  private static final String MICROS = "sed -n 's/^usage_usec //p' %s/cpu.stat".formatted(GROUP);

  /** Shared pages count in full. */
  private static final String KILOBYTES =
      "sed 's|.*|/proc/&/smaps_rollup|' %s/cgroup.procs | xargs grep -hs ^Rss: | awk '{ sum += $2 } END { print sum }' || true"
          .formatted(GROUP);

  private static final String SESSIONS =
      "cd /; runuser -u postgres -- psql -XAtc 'SELECT sum(sessions) FROM pg_stat_database'";

  @Test
  void anIdlePrimary() throws IOException, InterruptedException {
    Engine engine = Engine.POSTGRES;
    try (Vpc vpc = new Vpc("idle")) {
      Stack stack = Stack.of(vpc, engine, Program.deb());
      Cluster cluster = new Cluster(vpc, engine, Stack.NAME, stack.launch(engine.dataFolder));
      Host primary = cluster.awaitAll();
      TimeUnit.SECONDS.sleep(WARM_UP.toSeconds());
      long micros = number(primary, MICROS);
      long sessions = number(primary, SESSIONS);

      TimeUnit.SECONDS.sleep(LENGTH.toSeconds());

      System.out.printf(
          "in %d s: %.2f %% of a core, %d MB, %d new sessions%n",
          LENGTH.toSeconds(),
          100.0 * (number(primary, MICROS) - micros) / TimeUnit.MICROSECONDS.convert(LENGTH),
          number(primary, KILOBYTES) * 1024 / 1_000_000,
          // One is this benchmark's own.
          number(primary, SESSIONS) - sessions - 1);
      assertThat(cluster.awaitAll()).isEqualTo(primary);
    }
  }

  private static long number(Host host, String script) {
    return Long.parseLong(host.run(script));
  }
}
