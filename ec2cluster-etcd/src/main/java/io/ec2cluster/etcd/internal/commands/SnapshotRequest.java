package io.ec2cluster.etcd.internal.commands;

import com.google.common.base.Ascii;
import com.google.common.base.Enums;
import io.ec2cluster.DeadlineException;
import io.ec2cluster.EnvironmentException;
import io.ec2cluster.InterruptedOperationException;
import io.ec2cluster.RefusedException;
import io.ec2cluster.coordination.RecordKey;
import io.ec2cluster.coordination.RecordStore;
import io.ec2cluster.coordination.StoredRecord;
import io.ec2cluster.etcd.internal.node.NodeFactory;
import io.ec2cluster.internal.os.text.QueryString;
import io.ec2cluster.internal.os.text.SafeText;
import io.ec2cluster.internal.os.threads.TimeLimit;
import io.ec2cluster.spi.StepContext;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;

/**
 * The record by which a command on any machine has the leader's node take a snapshot. A request
 * replaces the one before it, and an unanswered one is taken up by the next leader.
 */
final class SnapshotRequest {
  /** How often the leader's node reads the record. */
  static final Duration INTERVAL = Duration.ofSeconds(10);

  private static final Duration UNTIL_TAKEN = Duration.ofMinutes(1);
  private static final Duration UNTIL_ANSWERED = Duration.ofMinutes(30);
  private static final int LONGEST_TEXT = 400;

  private final RecordStore store;
  private final RecordKey key;

  private enum State {
    WANTED,
    TAKEN,
    KEPT,
    FAILED
  }

  /** Takes a snapshot, and says where it is. */
  @FunctionalInterface
  interface Work {
    String run() throws InterruptedException;
  }

  SnapshotRequest(NodeFactory factory) {
    this.store = factory.recordStore();
    this.key = RecordKey.of("etcd", factory.cluster(), "snapshot-request");
  }

  /** Returns once a snapshot that was begun after this call is kept. */
  void ask(String id, StepContext step) throws InterruptedException {
    Optional<StoredRecord> seen = store.read(key);
    String wanted = text(id, State.WANTED, "");
    if ((seen.isPresent() ? store.replace(seen.get(), wanted) : store.create(key, wanted))
        .isEmpty()) {
      throw new RefusedException("another snapshot was requested at the same time: run this again");
    }
    TimeLimit untaken = TimeLimit.of(step.time(), UNTIL_TAKEN, "");
    TimeLimit unanswered = TimeLimit.of(step.time(), UNTIL_ANSWERED, "");
    while (true) {
      step.time().sleep(Duration.ofSeconds(1));
      Map<String, String> fields =
          store
              .read(key)
              .map(found -> QueryString.parse(found.value()))
              .filter(found -> id.equals(found.get("id")))
              .orElse(Map.of());
      String answer = SafeText.of(fields.getOrDefault("text", ""));
      switch (state(fields).orElse(State.WANTED)) {
        case KEPT -> {
          step.note(answer);
          return;
        }
        case FAILED -> throw new EnvironmentException("no snapshot was kept: " + answer);
        case TAKEN -> await(unanswered, "the leader's node is taking the snapshot", step);
        case WANTED -> await(untaken, "waiting for the leader's node to take the request", step);
      }
    }
  }

  private static void await(TimeLimit limit, String what, StepContext step) {
    if (limit.isOver()) {
      throw new DeadlineException(
          "no snapshot after %s (%s): expected a leader whose node has this version and etcd.snapshots.to, and no other request. See 'ec2cluster etcd status'"
              .formatted(TimeLimit.rounded(limit.waited()), what));
    }
    step.progress(what);
  }

  /** On the leader's node: does the work if a request waits, and stores how it has ended. */
  void answer(Work work) throws InterruptedException {
    Optional<StoredRecord> seen = store.read(key);
    Map<String, String> fields =
        seen.map(found -> QueryString.parse(found.value())).orElse(Map.of());
    if (state(fields).filter(state -> state == State.WANTED || state == State.TAKEN).isEmpty()) {
      return;
    }
    String id = fields.getOrDefault("id", "");
    Optional<StoredRecord> taken = store.replace(seen.orElseThrow(), text(id, State.TAKEN, ""));
    if (taken.isPresent()) {
      var _ = store.replace(taken.get(), outcome(id, work));
    }
  }

  private static String outcome(String id, Work work) throws InterruptedException {
    try {
      return text(id, State.KEPT, work.run());
    } catch (InterruptedOperationException interrupted) {
      throw interrupted;
    } catch (RuntimeException failed) {
      return text(id, State.FAILED, String.valueOf(failed.getMessage()));
    }
  }

  private static Optional<State> state(Map<String, String> fields) {
    return Enums.getIfPresent(State.class, fields.getOrDefault("state", "")).toJavaUtil();
  }

  private static String text(String id, State state, String text) {
    return QueryString.text(
        Map.of("id", id, "state", state.name(), "text", Ascii.truncate(text, LONGEST_TEXT, "...")));
  }
}
