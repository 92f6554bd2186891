package io.ec2cluster.internal.store;

import io.ec2cluster.EnvironmentException;
import io.ec2cluster.RefusedException;
import io.ec2cluster.Time;
import io.ec2cluster.dns.RecordSet;
import io.ec2cluster.internal.os.text.Nonces;
import io.ec2cluster.internal.os.threads.ConditionalWrite;
import io.ec2cluster.internal.store.record.RoleRecord;
import io.ec2cluster.internal.store.record.RoleRecordText;
import io.ec2cluster.internal.store.record.RoleView;
import io.ec2cluster.role.RoleNames;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import java.util.function.Function;
import java.util.random.RandomGenerator;

/**
 * Writes the role record until the outcome is known. After every conflict or lost answer it reads
 * the store again, because neither is conclusive: a retry inside the client reports its own earlier
 * write as "already exists", and a missing nonce does not prove that the write will not arrive
 * later. So it sends the same record, with the same nonce, until the store shows who won.
 */
public final class RoleWriter {
  private final ClusterStore store;
  private final RoleNames names;
  private final Time time;
  private final RandomGenerator random;
  private final ConditionalWrite<RoleView> write;

  public RoleWriter(ClusterStore store, RoleNames names, Time time, RandomGenerator random) {
    this.store = store;
    this.names = names;
    this.time = time;
    this.random = random;
    this.write = new ConditionalWrite<>(store::read, time, random);
  }

  public RoleView read() {
    return store.read();
  }

  /** The change that replaces the record of a reading. */
  public ClusterChange change(String reason, RoleView seen, RoleRecord next) {
    return ClusterChange.ofRole(reason, seen.stored(), stored(next));
  }

  /** Replaces the record in one attempt, for a write that keeps the nonce or cannot wait. */
  public void replaceOnce(String reason, RoleView seen, RoleRecord next) {
    store.apply(change(reason, seen, next));
  }

  public RecordSet stored(RoleRecord record) {
    return RoleRecordText.write(names.record(), record);
  }

  public String nonce() {
    return Nonces.fresh(random);
  }

  /** The time with the precision that records use. */
  public Instant now() {
    return time.now().truncatedTo(ChronoUnit.SECONDS);
  }

  /**
   * Makes a change that writes {@code next}.
   *
   * @param again what to send after a failure, given a new reading: a change that writes the same
   *     {@code next}, or empty if the reading proves that no such change can be applied any more
   * @return empty if the change was applied, else the reading that proves that it never will be
   * @throws EnvironmentException if it is unknown whether the change was or will be applied
   */
  public Optional<RoleView> write(
      ClusterChange first, RoleRecord next, Function<RoleView, Optional<ClusterChange>> again)
      throws InterruptedException {
    return write
        .send(
            () -> store.apply(first),
            view ->
                view.shows(next)
                    ? Optional.empty()
                    : again.apply(view).map(change -> () -> store.apply(change)))
        .filter(view -> !view.shows(next));
  }

  /**
   * Replaces the record that was judged with {@code next}.
   *
   * @throws RefusedException if the record has changed since
   * @throws EnvironmentException if it is unknown whether the change was or will be applied
   */
  public void replace(RoleView judged, RoleRecord next, ClusterChange writing)
      throws InterruptedException {
    Optional<RoleView> superseded =
        write(
            writing, next, now -> isNoNewer(now, judged) ? Optional.of(writing) : Optional.empty());
    if (superseded.isPresent()) {
      throw changed(superseded.get());
    }
  }

  /**
   * Whether a reading shows the judged record or an older one, which means that the reading is out
   * of date.
   */
  private static boolean isNoNewer(RoleView now, RoleView judged) {
    return now.stored().equals(judged.stored()) || epoch(now) < epoch(judged);
  }

  private static long epoch(RoleView view) {
    return view.record().map(RoleRecord::epoch).orElse(0L);
  }

  /** The error if another node has changed the record since it was read. */
  public static RefusedException changed(RoleView now) {
    return new RefusedException(
        "the role record changed meanwhile: it names "
            + described(now)
            + " now. Inspect it with 'ec2cluster lease show' and run again");
  }

  /** The owner that the record names, for people. */
  public static String described(RoleView view) {
    return view.record()
        .map(now -> now.owner() + ", " + now.state().label() + ", epoch " + now.epoch())
        .orElse("nobody");
  }
}
