package io.ec2cluster.internal.cloud.local;

import io.ec2cluster.dns.RecordSet;
import io.ec2cluster.dns.RecordType;
import io.ec2cluster.dns.Weighted;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Selects the weighted record sets that a plain name server should serve, because it knows no
 * weights. As with Route 53, these are the sets with a weight above 0, or all if there are none. Of
 * several CNAMEs only the heaviest is served (among equals, the first by set identifier), because a
 * name can have only one (RFC 1034, section 3.6.2) and a strict name server refuses to load more.
 */
final class WeightedSetSelection {
  static final Comparator<RecordSet> HEAVIEST_FIRST =
      Comparator.comparingInt(WeightedSetSelection::weight)
          .reversed()
          .thenComparing(set -> set.key().setIdentifier());

  private WeightedSetSelection() {}

  /** The sets to serve, out of sets with any names and types. */
  static Set<RecordSet> of(Collection<RecordSet> sets) {
    Map<RecordSet.Key, List<RecordSet>> groups =
        sets.stream()
            .collect(Collectors.groupingBy(set -> new RecordSet.Key(set.name(), set.type(), "")));
    Set<RecordSet> served = new HashSet<>();
    groups.values().forEach(group -> served.addAll(ofGroup(group)));
    return served;
  }

  private static List<RecordSet> ofGroup(List<RecordSet> group) {
    List<RecordSet> sorted = group.stream().sorted(HEAVIEST_FIRST).toList();
    RecordSet heaviest = sorted.get(0);
    if (heaviest.type() == RecordType.CNAME) {
      return List.of(heaviest);
    }
    return sorted.stream().filter(set -> weight(set) > 0 || weight(heaviest) == 0).toList();
  }

  private static int weight(RecordSet set) {
    return set.weighted().map(Weighted::weight).orElse(1);
  }
}
