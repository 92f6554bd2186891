package io.ec2cluster.etcd.internal.cluster;

import io.ec2cluster.internal.os.text.Sha256;
import java.util.Collections;
import java.util.List;

/**
 * What the founding record says of the group that uses it. Earlier releases ignore these fields,
 * and drop them when they write the record.
 *
 * @param group marks of the group's name, or of its listed addresses; empty if it is not known
 * @param certified whether the members demand certificates of their clients
 */
public record GroupStamp(List<String> group, boolean certified) {
  /** That of a record which says neither. */
  public static final GroupStamp NONE = new GroupStamp(List.of(), false);

  private static final int MARK_LENGTH = 8;

  public GroupStamp {
    group = List.copyOf(group);
  }

  /** Names and addresses are hashed, because the record has little space. */
  public static GroupStamp of(List<String> names, boolean certified) {
    return new GroupStamp(
        names.stream()
            .sorted()
            .limit(FoundingRecord.MOST_FOUNDERS)
            .map(name -> Sha256.prefix(name, MARK_LENGTH))
            .toList(),
        certified);
  }

  /** A list of addresses stays the same group while it changes one by one. */
  public boolean sharesGroupWith(GroupStamp other) {
    return !Collections.disjoint(group, other.group);
  }
}
