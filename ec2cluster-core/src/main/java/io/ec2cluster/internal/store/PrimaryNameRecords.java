package io.ec2cluster.internal.store;

import io.ec2cluster.dns.RecordSet;
import io.ec2cluster.dns.RecordType;
import io.ec2cluster.internal.store.record.RoleView;
import java.util.List;

/**
 * The record sets at the primary name: those that point at a host, which publishing replaces, and
 * the others, which it leaves alone. TXT and MX records may be there for good reason (site
 * verification, mail).
 */
public record PrimaryNameRecords(List<RecordSet> pointers, List<RecordSet> others) {
  public static PrimaryNameRecords of(RoleView view) {
    return new PrimaryNameRecords(
        view.primary().stream().filter(PrimaryNameRecords::points).toList(),
        view.primary().stream().filter(set -> !points(set)).toList());
  }

  private static boolean points(RecordSet set) {
    boolean pointer =
        switch (set.type()) {
          case A, AAAA, CNAME -> true;
          case SRV, TXT, OTHER -> false;
        };
    return pointer && set.weighted().isEmpty();
  }

  /**
   * The other record sets that would prevent the pointer from being created. Checked early, before
   * an engine starts.
   */
  public List<RecordSet> inTheWayOf(RecordSet pointer) {
    return others.stream()
        .filter(set -> pointer.type() == RecordType.CNAME || isRouted(set))
        .toList();
  }

  /** Whether a set is weighted or an alias; its first value begins with the real type. */
  private static boolean isRouted(RecordSet set) {
    String described = set.values().get(0);
    return switch (set.type()) {
      case A, AAAA, CNAME -> true;
      case OTHER ->
          described.startsWith("A ")
              || described.startsWith("AAAA ")
              || described.startsWith("CNAME ");
      case SRV, TXT -> false;
    };
  }

  /** Whether both point at the same hosts. A TTL changed by hand does not matter. */
  public boolean pointsLike(PrimaryNameRecords other) {
    return targets().equals(other.targets());
  }

  private List<String> targets() {
    return pointers.stream().map(set -> set.target().orElse("")).sorted().toList();
  }
}
