package io.ec2cluster.e2e.clients;

import static io.ec2cluster.e2e.clients.ServedPair.FIRST;
import static io.ec2cluster.e2e.clients.ServedPair.SECOND;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.common.io.Closer;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Real workers of Celery and RQ, which are busy, and whose DNS stays at the first primary. */
@Tag("ci")
@Timeout(value = 10, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class JobQueuesIT {
  /** Longer than redis-py retries by default. */
  private static final Duration LATE_DNS = Duration.ofSeconds(15);

  private final Closer closer = Closer.create();

  @AfterEach
  void stopAll() throws IOException {
    closer.close();
  }

  @Test
  void workersLiveThroughAHandover(@TempDir Path folder) throws Exception {
    assumeTrue("root".equals(System.getProperty("user.name")), "only root may make namespaces");
    Path program = Programs.install(Programs.SOURCES.resolve("workers.py"));
    OwnNetwork.enter();
    ServedPair<?> cluster = ServedPair.redis(closer);
    HostsFile names = new HostsFile(folder.resolve("hosts"));
    names.point(FIRST, SECOND);
    List<RunningWriter> workers =
        List.of(start(program, names, "celery"), start(program, names, "rq"));
    workers.forEach(worker -> worker.awaitWriteAfter(Instant.now()));

    cluster.handOver();
    TimeUnit.SECONDS.sleep(LATE_DNS.toSeconds());

    workers.forEach(worker -> worker.awaitWriteAfter(Instant.now()));
  }

  /** In a namespace of its own, so that its children end with it. */
  private RunningWriter start(Path program, HostsFile names, String queue) {
    ProcessBuilder worker =
        new ProcessBuilder(
            names.around(List.of("unshare", "--pid", "--kill-child", program.toString())));
    worker.environment().put("QUEUE", queue);
    worker.environment().put("REDIS_PASSWORD", ServedPair.PASSWORD);
    RunningWriter running = new RunningWriter(worker);
    closer.register(running::close);
    return running;
  }
}
