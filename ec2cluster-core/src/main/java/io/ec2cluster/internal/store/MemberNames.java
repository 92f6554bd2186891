package io.ec2cluster.internal.store;

import com.google.common.collect.Lists;
import io.ec2cluster.RefusedException;
import io.ec2cluster.dns.ChangeBatch;
import io.ec2cluster.dns.DnsName;
import io.ec2cluster.dns.HostedZone;
import io.ec2cluster.dns.RecordSet;
import io.ec2cluster.internal.os.text.Sha256;
import io.ec2cluster.internal.store.MemberNumbering.Entry;
import io.ec2cluster.role.RoleNames;
import io.ec2cluster.spi.Member;
import io.ec2cluster.spi.OperationContext;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * The members' numbered names in the zone. Each is one weighted record set, whose set identifier is
 * a mark of the cluster and its holder's instance id. They are written in a batch of their own, so
 * that a failure never holds the primary name back. Every change is conditional on what was read.
 */
public final class MemberNames {
  /** With one digit, {@code ?} stands for the number in an IAM policy. */
  public static final int MOST = 9;

  /** A small cluster has spare names, so that the same connection string fits when it grows. */
  private static final int FEWEST = 3;

  private static final int MARK_DIGITS = 8;

  private final HostedZone zone;
  private final List<DnsName> names;
  private final Duration ttl;
  private final String mark;

  MemberNames(HostedZone zone, RoleNames cluster, List<DnsName> names) {
    this.zone = zone;
    this.names = names;
    this.ttl = cluster.primaryTtl();
    this.mark = Sha256.prefix(cluster.primary().text(), MARK_DIGITS) + "-";
  }

  public static MemberNames of(OperationContext context) {
    return new MemberNames(context.cloud().zone(), context.names(), context.memberNames());
  }

  /** How many names clients have to list for a cluster of this size. */
  public static int listed(int members) {
    return Math.min(MOST, Math.max(FEWEST, members));
  }

  /**
   * Gives each living member a name, and lets the other names lead to one of them.
   *
   * @param living the primary first
   * @param isExpected whether an absent holder keeps its name
   * @return the record sets that were written
   * @throws RefusedException if a name that is needed has a record of somebody else
   */
  public List<RecordSet> update(List<Member> living, Predicate<String> isExpected) {
    List<Optional<RecordSet>> found = read(listed(living.size()));
    List<Optional<Entry>> entries = Lists.transform(found, set -> set.map(this::entry));
    Set<String> expected =
        entries.stream()
            .flatMap(Optional::stream)
            .map(Entry::holder)
            .filter(id -> !id.equals(MemberNumbering.SPARE) && isExpected.test(id))
            .collect(Collectors.toSet());
    return write(found, new MemberNumbering(entries, living, expected).decide());
  }

  /** Lets all names lead to the primary name of another cluster. Otherwise like {@link #update}. */
  public List<RecordSet> forward(String primaryName) {
    List<Optional<RecordSet>> found = read(FEWEST);
    return write(
        found, Collections.nCopies(found.size(), new Entry(MemberNumbering.SPARE, primaryName)));
  }

  private List<RecordSet> write(List<Optional<RecordSet>> found, List<Entry> decided) {
    ChangeBatch.Builder batch = ChangeBatch.commented("ec2cluster: the members' names");
    List<RecordSet> written = new ArrayList<>();
    for (int index = 0; index < decided.size(); index++) {
      Entry entry = decided.get(index);
      RecordSet next =
          RecordSet.pointing(names.get(index), ttl, entry.target())
              .weighted(mark + entry.holder(), 1);
      if (!found.get(index).equals(Optional.of(next))) {
        found.get(index).ifPresent(batch::delete);
        batch.create(next);
        written.add(next);
      }
    }
    if (!written.isEmpty()) {
      zone.apply(batch.build());
    }
    return written;
  }

  /** Deletes the names, and leaves the records of others. */
  public void remove() {
    List<RecordSet> own =
        names.stream().map(this::pointers).filter(this::isOwn).flatMap(List::stream).toList();
    if (!own.isEmpty()) {
      ChangeBatch.Builder batch = ChangeBatch.commented("ec2cluster: no members are left");
      own.forEach(batch::delete);
      zone.apply(batch.build());
    }
  }

  /** The names that are needed, and those that follow them from a time with more members. */
  private List<Optional<RecordSet>> read(int needed) {
    List<Optional<RecordSet>> found = new ArrayList<>();
    for (DnsName name : names) {
      List<RecordSet> sets = pointers(name);
      if (found.size() >= needed && !isOwn(sets)) {
        break;
      }
      if (!sets.isEmpty() && !isOwn(sets)) {
        throw new RefusedException(
            "%s is taken by %s. Remove that, or choose another dns.member-name"
                .formatted(name, sets));
      }
      found.add(sets.stream().findFirst());
    }
    return found;
  }

  private List<RecordSet> pointers(DnsName name) {
    return zone.list(name).stream()
        .filter(set -> set.name().equals(name) && set.target().isPresent())
        .toList();
  }

  private boolean isOwn(List<RecordSet> sets) {
    return sets.size() == 1 && sets.get(0).key().setIdentifier().startsWith(mark);
  }

  private Entry entry(RecordSet set) {
    return new Entry(
        set.key().setIdentifier().substring(mark.length()), set.target().orElseThrow());
  }
}
