package io.ec2cluster.internal.primary.election;

import io.ec2cluster.RefusedException;
import io.ec2cluster.dns.RecordSet;
import io.ec2cluster.internal.store.ClusterChange;
import io.ec2cluster.internal.store.ClusterChange.Swap;
import io.ec2cluster.internal.store.PrimaryNameRecords;
import io.ec2cluster.internal.store.RoleWriter;
import io.ec2cluster.internal.store.record.RoleRecord;
import io.ec2cluster.internal.store.record.RoleState;
import io.ec2cluster.internal.store.record.RoleView;
import io.ec2cluster.role.RoleNames;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * A role record that this node holds. The node may start its engine as primary, publishes once the
 * engine is verified, and releases the record only after the engine is proven stopped. Not
 * thread-safe.
 */
public final class Tenure {
  private final RoleNames names;
  private final Candidate candidate;
  private final RoleWriter writer;
  private RoleRecord record;
  private RecordSet stored;
  private PrimaryNameRecords primary;

  /** The nonces of a call whose outcome is unknown. The next call uses them again. */
  private Optional<String> publishing = Optional.empty();

  private Optional<String> releasing = Optional.empty();

  Tenure(
      RoleNames names,
      Candidate candidate,
      RoleWriter writer,
      RoleRecord record,
      PrimaryNameRecords primary) {
    this.names = names;
    this.candidate = candidate;
    this.writer = writer;
    this.record = record;
    this.stored = writer.stored(record);
    this.primary = primary;
  }

  /** The record as this node last wrote it. */
  public RoleRecord record() {
    return record;
  }

  /**
   * Whether the record is published and the name points at this node, according to the last
   * reading.
   */
  public boolean isPublished() {
    return record.state() == RoleState.PUBLISHED && primary.pointers().equals(List.of(pointer()));
  }

  /**
   * Publishes this node as the primary: one change writes the record and the name. The engine must
   * be verified first. Safe to repeat after an {@link io.ec2cluster.EnvironmentException}, which
   * leaves it unknown whether the change was made.
   *
   * @param dataIdentity the identity of its data, if the engine has one
   * @param beside what happens to the pool in the same change; asked again for every attempt
   * @throws RefusedException if the role was lost, or something else has taken the name; stop the
   *     engine
   * @throws io.ec2cluster.EnvironmentException if the store failed; stop the engine and release,
   *     which settles the outcome
   */
  public void publish(Optional<String> dataIdentity, Supplier<Swap> beside)
      throws InterruptedException {
    if (isTaken(primary)) {
      throw nameTaken(primary);
    }
    String nonce = publishing.orElseGet(() -> writer.nonce());
    publishing = Optional.of(nonce);
    RoleRecord next =
        record
            .change()
            .published(writer.now())
            .nonce(nonce)
            .dataIdentity(dataIdentity.isPresent() ? dataIdentity : record.dataIdentity())
            // If this node took the role automatically and dies now, the next candidate goes on.
            .token(record.token())
            .build();
    Optional<RoleView> superseded =
        writer.write(publication(next, beside), next, view -> publicationAfter(view, next, beside));
    if (superseded.isPresent()) {
      throw lost(superseded.get());
    }
    update(next);
    primary = new PrimaryNameRecords(List.of(pointer()), primary.others());
    publishing = Optional.empty();
  }

  private Optional<ClusterChange> publicationAfter(
      RoleView view, RoleRecord next, Supplier<Swap> beside) {
    if (isSuperseded(view)) {
      return Optional.empty();
    }
    if (isCurrent(view)) {
      PrimaryNameRecords now = PrimaryNameRecords.of(view);
      if (isTaken(now) || !now.pointsLike(primary)) {
        return Optional.empty();
      }
      adopt(view, now);
    }
    return Optional.of(publication(next, beside));
  }

  private ClusterChange publication(RoleRecord next, Supplier<Swap> beside) {
    ClusterChange change = change("publish ", next).withPool(beside.get());
    List<RecordSet> own = List.of(pointer());
    return primary.pointers().equals(own) ? change : change.withPrimary(primary.pointers(), own);
  }

  private ClusterChange change(String verb, RoleRecord next) {
    return ClusterChange.ofRole(
        verb + candidate.self().instanceId(), Optional.of(stored), writer.stored(next));
  }

  /**
   * Whether a view shows a later record than this tenure's. Within an epoch only this node writes;
   * another owner or a forced release raises the epoch. Any other record that is not this tenure's
   * is an earlier one: that reading is out of date and proves nothing.
   */
  private boolean isSuperseded(RoleView view) {
    return view.record()
        .filter(
            now -> now.epoch() > record.epoch() || (now.epoch() == record.epoch() && !isOwn(now)))
        .isPresent();
  }

  private boolean isCurrent(RoleView view) {
    return view.shows(record);
  }

  /**
   * Deletions use the record sets as they were read, so that a TTL changed by hand causes no
   * conflict.
   */
  private void adopt(RoleView view, PrimaryNameRecords now) {
    stored = view.stored().orElse(stored);
    primary = now;
  }

  private void update(RoleRecord written) {
    record = written;
    stored = writer.stored(written);
  }

  private boolean isOwn(RoleRecord now) {
    return now.isOwnedBy(candidate.self().instanceId());
  }

  private boolean isTaken(PrimaryNameRecords found) {
    boolean founding = !record.everPublished() && record.previous().isEmpty();
    boolean foreign = founding && !found.pointers().isEmpty();
    return foreign || !found.inTheWayOf(pointer()).isEmpty();
  }

  private RefusedException lost(RoleView view) {
    if (isCurrent(view)) {
      return nameTaken(PrimaryNameRecords.of(view));
    }
    return new RefusedException(
        "the role record changed before this node was in DNS as the primary: it now names "
            + view.record().map(now -> now.owner() + ", epoch " + now.epoch()).orElse("nobody")
            + "; this node must not run as primary. Run 'ec2cluster init' again to follow");
  }

  private RefusedException nameTaken(PrimaryNameRecords found) {
    return new RefusedException(
        "the primary name "
            + names.primary()
            + " is taken by something that ec2cluster did not write: "
            + found.pointers()
            + found.others()
            + "; expected "
            + (primary.pointers().isEmpty() ? "no such name" : primary.pointers())
            + ". Remove or restore it and run again");
  }

  /**
   * Gives a claim back: the record becomes free, or names the previous owner again if the role was
   * being taken over. A published record is kept, even if it only turns out now that {@link
   * #publish} had succeeded. The engine must first be proven stopped, or proven never to have been
   * promoted.
   *
   * @return whether the claim was given back; false if the record is published or another node has
   *     changed it
   * @throws io.ec2cluster.EnvironmentException if the store failed; it is unknown whether the claim
   *     was given back
   */
  public boolean release() throws InterruptedException {
    if (record.state() != RoleState.CLAIMED || !isOwn(record)) {
      return !record.entitles(candidate.self().instanceId());
    }
    String nonce = releasing.orElseGet(() -> writer.nonce());
    releasing = Optional.of(nonce);
    RoleRecord next = record.givenBack(nonce).rewritten(nonce, record.token());
    Optional<RoleView> superseded =
        writer.write(surrender(next), next, view -> surrenderAfter(view, next));
    if (superseded.isEmpty()) {
      update(next);
    } else {
      superseded.get().record().filter(this::isPublication).ifPresent(this::update);
    }
    return superseded.isEmpty();
  }

  private Optional<ClusterChange> surrenderAfter(RoleView view, RoleRecord next) {
    if (isSuperseded(view) || (view.record().isPresent() && isPublication(view.record().get()))) {
      return Optional.empty();
    }
    if (isCurrent(view)) {
      adopt(view, PrimaryNameRecords.of(view));
    }
    return Optional.of(surrender(next));
  }

  private boolean isPublication(RoleRecord now) {
    return publishing.equals(Optional.of(now.nonce()));
  }

  private ClusterChange surrender(RoleRecord next) {
    return change("release by ", next);
  }

  /** Reads the record and the name again. */
  public RoleView observe() {
    return writer.read();
  }

  private RecordSet pointer() {
    return RecordSet.pointing(names.primary(), names.primaryTtl(), candidate.target());
  }
}
