package io.ec2cluster.ring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ec2cluster.ring.Entry.Check;
import io.ec2cluster.ring.Entry.TestClass;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("ci")
class RingTest {
  private static final Turn START = new Turn(1, 0, 0, List.of());

  private final Random random = new Random(1);
  private final List<Entry> entries = new ArrayList<>(List.of(new Check("packages")));
  private final Durations durations;
  private final Ring ring;

  RingTest() {
    Map<String, Integer> seconds = new HashMap<>();
    for (int number = 0; number < 400; number++) {
      entries.add(test("Class" + number + "IT"));
      seconds.put("Class" + number + "IT", 1 + random.nextInt(300));
    }
    durations = new Durations(seconds);
    ring = new Ring(entries, Set.of("Class7IT"), durations);
  }

  @Test
  void aLapAndTheFixedPartHaveEachEntryOnce() {
    List<Entry> run = new ArrayList<>(ring.fixed());
    ring.lap(1).forEach(turn -> run.addAll(ring.slice(turn)));

    assertThat(run).containsExactlyInAnyOrderElementsOf(entries);
    assertThat(ring.fixed()).contains(test("Class7IT")).hasSizeLessThan(20);
  }

  @Test
  void noEntryIsPassedOverWhileTimesAndClassesChange() {
    List<Entry> run = new ArrayList<>();
    for (Turn turn = ring.after(START, Set.of()); turn.lap() == 1; turn = next(turn)) {
      assertThat(ring.load(ring.slice(turn))).isLessThanOrEqualTo(Ring.SLICE);
      run.addAll(ring.fixed());
      run.addAll(ring.slice(turn));
      ring.slice(turn).forEach(entry -> durations.note(entry, 1 + random.nextInt(300), true));
    }

    assertThat(run).containsAll(entries);
  }

  private Turn next(Turn last) {
    Set<String> changed =
        random
            .ints(30, 0, 400)
            .mapToObj(number -> "Class" + number + "IT")
            .collect(Collectors.toSet());
    Turn next = ring.after(last, changed);
    assertThat(next.changed()).isNotEmpty().isSubsetOf(changed);
    assertThat(ring.load(next.changed().stream().<Entry>map(RingTest::test).toList()))
        .isLessThanOrEqualTo(Ring.CHANGED);
    return next;
  }

  @Test
  void aClassThatIsLongerThanASliceGetsOneOfItsOwn() {
    durations.note(test("Class9IT"), 2 * Ring.SLICE, true);

    assertThat(ring.lap(1)).map(ring::slice).contains(List.of(test("Class9IT")));
  }

  @Test
  void aRunThatSkippedItsTestsDoesNotMakeAClassQuick() {
    durations.note(test("Class9IT"), 200, true);

    durations.note(test("Class9IT"), 1, false);

    assertThat(ring.fixed()).doesNotContain(test("Class9IT"));
  }

  @Test
  void aNameOfTheFixedPartThatNoClassHasIsRefused() {
    assertThatThrownBy(() -> new Ring(entries, Set.of("RenamedIT"), durations))
        .hasMessageContaining("RenamedIT");
  }

  @Test
  void aTurnIsReadAsItWasWritten(@TempDir Path folder) throws IOException {
    Turn turn = ring.after(START, Set.of("Class1IT", "Class2IT"));

    turn.write(folder.resolve("turn"), Instant.EPOCH);

    assertThat(Turn.read(folder.resolve("turn"))).isEqualTo(turn);
  }

  @Test
  void aClassInWhichNothingHasRunHasNotPassed() {
    assertThat(Result.parse(new Result("AnIT", 1, 0, 0, 0).line()).isSuccess()).isFalse();
    assertThat(Result.missing("AnIT").isSuccess()).isFalse();
    assertThat(new Result("AnIT", 1, 2, 0, 0).isSuccess()).isTrue();
  }

  private static TestClass test(String name) {
    return new TestClass(name, Path.of("module"), 1, Set.of(Worker.LONG));
  }
}
