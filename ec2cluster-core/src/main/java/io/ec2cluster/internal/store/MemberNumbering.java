package io.ec2cluster.internal.store;

import com.google.common.collect.Iterables;
import io.ec2cluster.spi.Member;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * Decides where the members' numbered names lead. A member keeps its number, and no name is ever
 * dropped, because clients may list it. For one use.
 */
final class MemberNumbering {
  /** The holder of a name that no member has, and that leads to any living one. */
  static final String SPARE = "spare";

  /** A name's holder, and the host that it leads to. */
  record Entry(String holder, String target) {}

  private final List<Optional<Entry>> entries;
  private final List<Member> living;
  private final Set<String> expected;
  private final int listed;

  /**
   * Begins with the names as they are.
   *
   * @param entries in the order of their numbers; empty for a missing name. At least as many as
   *     {@link MemberNames#listed} gives
   * @param living the primary first
   * @param expected absent members that keep their names, unless a newcomer needs one
   */
  MemberNumbering(List<Optional<Entry>> entries, List<Member> living, Set<String> expected) {
    this.entries = new ArrayList<>(entries);
    this.living = living;
    this.expected = expected;
    this.listed = Math.min(entries.size(), MemberNames.listed(living.size()));
  }

  /** What the names should be. */
  List<Entry> decide() {
    boolean grows = living.stream().anyMatch(member -> numberOf(member).isEmpty());
    living.forEach(this::number);
    return IntStream.range(0, entries.size())
        .mapToObj(index -> isFree(index) ? spare(index, grows) : entries.get(index).orElseThrow())
        .toList();
  }

  /** A member that came while its predecessor still lived moves down to a number that is listed. */
  private void number(Member member) {
    Optional<Integer> own = numberOf(member);
    Optional<Integer> next =
        own.filter(index -> index < listed)
            .or(this::lowestFree)
            .or(() -> own)
            .or(this::lowestAbsent);
    own.ifPresent(index -> entries.set(index, Optional.of(new Entry(SPARE, member.host()))));
    next.ifPresent(
        index -> entries.set(index, Optional.of(new Entry(member.instanceId(), member.host()))));
  }

  private Optional<Integer> numberOf(Member member) {
    return IntStream.range(0, entries.size())
        .filter(index -> holder(index).equals(member.instanceId()))
        .boxed()
        .findFirst();
  }

  private Optional<Integer> lowestFree() {
    return IntStream.range(0, listed).filter(this::isFree).boxed().findFirst();
  }

  private Optional<Integer> lowestAbsent() {
    return IntStream.range(0, listed).filter(index -> !isLiving(holder(index))).boxed().findFirst();
  }

  private boolean isFree(int index) {
    return !isLiving(holder(index)) && !expected.contains(holder(index));
  }

  private boolean isLiving(String id) {
    return living.stream().anyMatch(member -> member.instanceId().equals(id));
  }

  private String holder(int index) {
    return entries.get(index).map(Entry::holder).orElse(SPARE);
  }

  /**
   * Leads to a replica, so that a dead primary costs a client no further timeout. While it leads to
   * a member, only a new member is a reason to choose again, and a change of primary is none.
   */
  private Entry spare(int index, boolean grows) {
    String target =
        entries
            .get(index)
            .map(Entry::target)
            .filter(host -> !grows && isNamed(host))
            .orElse(Iterables.getLast(living).host());
    return new Entry(SPARE, target);
  }

  private boolean isNamed(String host) {
    return IntStream.range(0, entries.size())
        .anyMatch(
            index -> !isFree(index) && entries.get(index).orElseThrow().target().equals(host));
  }
}
