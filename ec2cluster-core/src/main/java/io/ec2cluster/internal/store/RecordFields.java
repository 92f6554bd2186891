package io.ec2cluster.internal.store;

import com.google.common.base.Splitter;
import com.google.common.collect.ImmutableMap;
import com.google.common.primitives.Longs;
import io.ec2cluster.dns.DnsName;
import io.ec2cluster.dns.RecordSet;
import io.ec2cluster.dns.RecordType;
import io.ec2cluster.internal.store.record.RoleRecordText;
import io.ec2cluster.role.RoleNames;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The zone's TXT record, as far as a move has to understand it. It is either plain ({@code v=1})
 * and decides, or a mirror ({@code v=2}), which earlier releases refuse. Immutable.
 */
final class RecordFields {
  private static final String VERSION = "v";
  private static final String MIRROR = "mirror";
  private static final String TABLE = "table";
  private static final String MOVED = "moved";

  private final RecordSet set;
  private final Map<String, String> fields = new LinkedHashMap<>();

  RecordFields(RecordSet set) {
    this.set = set;
    for (String text : Splitter.on('"').split(set.values().get(0))) {
      int equals = text.indexOf('=');
      if (equals > 0) {
        fields.put(text.substring(0, equals), text.substring(equals + 1));
      }
    }
  }

  static Optional<RecordFields> find(List<RecordSet> sets, RoleNames names) {
    DnsName name = names.record();
    return sets.stream()
        .filter(set -> set.type() == RecordType.TXT && set.name().equals(name))
        .findFirst()
        .map(RecordFields::new);
  }

  RecordSet set() {
    return set;
  }

  boolean isPlain() {
    return field(VERSION).equals("1");
  }

  boolean isMirror() {
    return field(VERSION).equals("2") && field(MIRROR).contains("/");
  }

  boolean isMirrorOf(StoredNames names) {
    return isMirror() && move().equals(names.move());
  }

  private String move() {
    return field(MIRROR).substring(0, field(MIRROR).indexOf('/'));
  }

  /** A mirror's revision. A damaged one counts as the oldest. */
  long revision() {
    return Optional.ofNullable(Longs.tryParse(field(MIRROR).substring(move().length() + 1)))
        .orElse(0L);
  }

  String table() {
    return field(TABLE);
  }

  /** The epoch; 0 if it is missing or damaged. */
  long epoch() {
    return Optional.ofNullable(Longs.tryParse(field("epoch"))).orElse(0L);
  }

  /** Whether both give the role to the same node, in the same epoch and state. */
  boolean isSameTenure(RecordFields other) {
    return Stream.of("owner", "epoch", "state")
        .allMatch(key -> field(key).equals(other.field(key)));
  }

  boolean isOffer() {
    return field("state").equals("handover");
  }

  boolean isClaim() {
    return field("state").equals("claimed");
  }

  String owner() {
    return field("owner");
  }

  /** The move whose item this plain record has succeeded; empty text if there was none. */
  String endedMove() {
    return field(MOVED);
  }

  static RecordSet mirrorOf(StoredNames names, String table) {
    return new RecordFields(names.record())
        .with(
            ImmutableMap.of(
                VERSION, "2", TABLE, table, MIRROR, names.move() + "/" + names.revision()));
  }

  /**
   * The record for the way back, with the same nonce and token. It names the move, and so differs
   * from the record that was moved: a late copy of that move's commit must not match again.
   */
  static RecordSet plainOf(StoredNames names) {
    return new RecordFields(names.record()).with(Map.of(MOVED, names.move()));
  }

  /** This mirror as a plain record. The fresh nonce voids its token. */
  RecordSet forcedPlain(String nonce) {
    return with(
        ImmutableMap.of(VERSION, "1", MOVED, move(), "nonce", nonce), TABLE, MIRROR, "token");
  }

  private RecordSet with(Map<String, String> changed, String... removed) {
    Map<String, String> next = new LinkedHashMap<>(fields);
    next.putAll(changed);
    Stream.of(removed).forEach(next::remove);
    return RecordSet.of(set.name(), set.type(), set.ttl(), RoleRecordText.value(next));
  }

  private String field(String key) {
    return fields.getOrDefault(key, "");
  }
}
