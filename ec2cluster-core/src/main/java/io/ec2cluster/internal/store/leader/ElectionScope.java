package io.ec2cluster.internal.store.leader;

import com.google.common.base.Ascii;
import com.google.common.base.Joiner;
import com.google.common.base.Splitter;
import io.ec2cluster.UsageException;
import io.ec2cluster.config.ClusterSettings;
import io.ec2cluster.coordination.RecordKey;
import io.ec2cluster.coordination.RecordTable;
import io.ec2cluster.coordination.StoredRecord;
import io.ec2cluster.dns.DnsName;
import io.ec2cluster.internal.os.text.Nonces;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.random.RandomGenerator;

/**
 * Keeps a namesake out of an election: a service with the same cluster name and table, but another
 * zone or published name. It would take the lead, and leave the first service without a leader. It
 * cannot get a key of its own, because earlier releases would then lead beside later ones. So the
 * first leader records its scope beside the lease, and others are refused. For use by one thread.
 */
final class ElectionScope {
  private final RecordTable table;
  private final RecordKey key;
  private final Map<String, String> own = new TreeMap<>();
  private boolean settled;

  ElectionScope(
      RecordTable table, RecordKey election, ClusterSettings.Dns dns, Optional<DnsName> published) {
    this.table = table;
    this.key = RecordKey.of(election.text(), "scope");
    dns.zoneId().ifPresent(id -> own.put("zone-id", id.substring(id.lastIndexOf('/') + 1)));
    dns.zone().ifPresent(zone -> own.put("zone", Ascii.toLowerCase(zone).replaceFirst("\\.$", "")));
    published.ifPresent(name -> own.put("name", name.text()));
    this.settled = own.isEmpty();
  }

  /**
   * Reads the record, until it has been found to fit. Only what both sides name is compared.
   *
   * @throws UsageException if the election is a namesake's
   */
  void check() {
    Optional<StoredRecord> stored = settled ? Optional.empty() : table.read(key);
    if (stored.isEmpty()) {
      return;
    }
    List<String> theirs = Splitter.on(' ').splitToList(stored.get().value());
    for (Map.Entry<String, String> field : own.entrySet()) {
      String start = field.getKey() + "=";
      if (theirs.stream()
          .anyMatch(one -> one.startsWith(start) && !one.equals(start + field.getValue()))) {
        throw new UsageException(
            "this table has the election for '%s', and this process has '%s': give it another 'cluster' or table. If it is the same service with a new zone or name, delete the item %s"
                .formatted(stored.get().value(), text(), key));
      }
    }
    settled = true;
  }

  /** Records this contender's scope, unless there is a record. Only a leader does so. */
  void record(RandomGenerator random) {
    check();
    if (!settled) {
      table.put(Optional.empty(), new StoredRecord(key, text(), 1, Nonces.fresh(random)));
      settled = true;
    }
  }

  private String text() {
    return Joiner.on(' ').withKeyValueSeparator('=').join(own);
  }
}
