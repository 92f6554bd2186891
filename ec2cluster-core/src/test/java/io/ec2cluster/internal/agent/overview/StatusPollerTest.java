package io.ec2cluster.internal.agent.overview;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.util.concurrent.Uninterruptibles;
import io.ec2cluster.EnvironmentException;
import io.ec2cluster.InterruptedOperationException;
import io.ec2cluster.internal.health.status.StatusSnapshot;
import io.ec2cluster.internal.os.fake.FakeTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class StatusPollerTest {
  private final FakeTime time = new FakeTime();
  private final List<Thread> questions = new ArrayList<>();
  private Supplier<StatusSnapshot> answer = new KnownCluster()::snapshot;
  private final StatusPoller<StatusSnapshot> watch =
      new StatusPoller<>(() -> answer.get(), Duration.ofSeconds(10), time, this::thread);

  private Thread thread(Runnable question) {
    Thread thread = new Thread(question);
    questions.add(thread);
    return thread;
  }

  @Test
  void membersAreAskedEveryTenSecondsWhileThePageIsOpen() {
    pass(Duration.ofMinutes(1));
    assertThat(questions).isEmpty();

    watch.markWatched();
    pass(Duration.ofSeconds(9));
    assertThat(questions).hasSize(1);
    assertThat(watch.known().status()).isPresent();

    pass(Duration.ofSeconds(11));
    assertThat(questions).hasSize(2);

    pass(Duration.ofMinutes(5));
    assertThat(questions).as("nobody looks since half a minute").hasSize(4);
    assertThat(watch.known().status()).as("an old answer").isEmpty();
  }

  @Test
  void failureIsReportedUntilThereIsAnAnswer() {
    answer =
        () -> {
          throw new EnvironmentException("the zone does not answer");
        };
    watch.markWatched();
    pass(Duration.ofSeconds(1));
    assertThat(watch.known().failure()).contains("the zone does not answer");

    answer = new KnownCluster()::snapshot;
    pass(Duration.ofSeconds(11));
    assertThat(watch.known().failure()).isEmpty();
  }

  @Test
  void questionThatTakesTooLongIsInterruptedAndNoOtherBeginsBeforeItHasEnded() {
    CountDownLatch interrupted = new CountDownLatch(1);
    CountDownLatch released = new CountDownLatch(1);
    answer =
        () -> {
          try {
            new CountDownLatch(1).await();
          } catch (InterruptedException late) {
            interrupted.countDown();
          }
          Uninterruptibles.awaitUninterruptibly(released);
          throw new InterruptedOperationException("interrupted");
        };
    watch.markWatched();
    watch.round();
    for (int i = 0; i < 40; i++) {
      watch.markWatched();
      time.advance(Duration.ofSeconds(1));
      watch.round();
    }

    Uninterruptibles.awaitUninterruptibly(interrupted);
    assertThat(questions).hasSize(1);
    released.countDown();
    Uninterruptibles.joinUninterruptibly(questions.get(0));
    assertThat(watch.known().failure()).contains("no answer within 30s");
  }

  /** A round every second; each question has its answer at once. */
  private void pass(Duration duration) {
    for (int i = 0; i < duration.toSeconds(); i++) {
      watch.round();
      questions.forEach(Uninterruptibles::joinUninterruptibly);
      time.advance(Duration.ofSeconds(1));
    }
  }
}
