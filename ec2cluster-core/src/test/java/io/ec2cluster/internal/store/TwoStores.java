package io.ec2cluster.internal.store;

import io.ec2cluster.EnvironmentException;
import io.ec2cluster.coordination.RecordKey;
import io.ec2cluster.coordination.RecordTable;
import io.ec2cluster.coordination.StoredRecord;
import io.ec2cluster.dns.ChangeBatch;
import io.ec2cluster.dns.ChangeConflictException;
import io.ec2cluster.dns.DnsName;
import io.ec2cluster.dns.HostedZone;
import io.ec2cluster.dns.RecordSet;
import io.ec2cluster.dns.RecordType;
import io.ec2cluster.internal.cloud.fake.FakeCloud;
import io.ec2cluster.internal.cloud.fake.FakeRecordTable;
import io.ec2cluster.internal.os.fake.FakeTime;
import io.ec2cluster.internal.os.text.Nonces;
import io.ec2cluster.internal.store.record.RoleView;
import io.ec2cluster.metadata.InstanceMetadata;
import io.ec2cluster.role.RoleNames;
import io.ec2cluster.spi.Cloud;
import io.ec2cluster.testing.FakeHostedZone;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.function.Function;
import java.util.stream.Stream;

/** A cluster in format 1, in a zone and a table whose every call a test can disturb. */
final class TwoStores {
  static final Duration TTL = Duration.ofSeconds(5);
  static final DnsName POOL = DnsName.of("replica.maindb.example.com");
  static final RoleNames NAMES =
      new RoleNames(DnsName.of("primary.maindb.example.com"), Optional.of(POOL), TTL, TTL);

  final FakeTime time = new FakeTime();
  final Random random = new Random(1);
  final FakeHostedZone zone = FakeHostedZone.of("example.com");
  final FakeRecordTable table = new FakeRecordTable();
  final RecordKey key;
  final List<Call> calls = new ArrayList<>();

  /** Writes that were sent and have not arrived yet. */
  final List<Runnable> late = new ArrayList<>();

  Function<Call, Fate> network = call -> Fate.ANSWERED;
  Runnable afterWrite = () -> {};

  /** What the next listings of the primary name show instead of the present. */
  final Deque<List<RecordSet>> outdated = new ArrayDeque<>();

  enum Call {
    LIST,
    APPLY,
    READ,
    PUT;

    boolean isZone() {
      return this == LIST || this == APPLY;
    }
  }

  enum Fate {
    ANSWERED,
    LOST,
    ANSWER_LOST,
    LATE,
    /** A client's retry has overtaken its first attempt. */
    ALSO_LATE,
    CALLER_DIES
  }

  static final class Death extends RuntimeException {
    private static final long serialVersionUID = 1;
  }

  TwoStores() {
    Stream.of(record("i-1", 0), primary(1), member(2)).forEach(zone::put);
    key = process().items().key();
    table.put(Optional.empty(), beat(1));
  }

  static RecordSet record(String owner, long nonce) {
    return record(owner, nonce, 1);
  }

  static RecordSet record(String owner, long nonce, long epoch) {
    String fields =
        "v=1 cluster=maindb state=published epoch=%d address=10.0.0.1 port=1 ever-published=true claimed=2026-01-01T00:00:00Z owner=%s nonce=%d token=7/%3$d"
            .formatted(epoch, owner, nonce);
    return RecordSet.of(
        NAMES.record(), RecordType.TXT, TTL, '"' + fields.replace(" ", "\" \"") + '"');
  }

  static ClusterChange joining(RecordSet member) {
    return ClusterChange.ofPool("test", List.of(), List.of(member));
  }

  static ClusterChange leaving(RecordSet member) {
    return ClusterChange.ofPool("test", List.of(member), List.of());
  }

  static ClusterChange replacing(RecordSet seen, RecordSet next) {
    return ClusterChange.ofRole("test", Optional.of(seen), next);
  }

  static RecordSet primary(int node) {
    return RecordSet.pointing(NAMES.primary(), TTL, "10.0.0." + node);
  }

  static RecordSet member(int node) {
    return RecordSet.pointing(POOL, TTL, "10.0.0." + node % 256).weighted("i-" + node, 10);
  }

  static ChangeBatch.Builder batch() {
    return ChangeBatch.commented("test");
  }

  StoredRecord beat(long version) {
    return new StoredRecord(key, "failover token=7 odd=|;,%", version, Nonces.fresh(random));
  }

  /** A process that knows nothing yet. */
  ZoneAndTable process() {
    return process(Optional.empty());
  }

  ZoneAndTable process(Optional<Path> note) {
    Cloud cloud =
        new FakeCloud(InstanceMetadata.of(Map.of("instance-id", "i-1")), new Zone())
            .records(new Table(true));
    return new ZoneAndTable(
        cloud,
        "maindb",
        NAMES,
        "beats",
        false,
        new StorageCache(note, time),
        time,
        Optional.empty());
  }

  static ClusterStore view(ZoneAndTable process) {
    return view(process, true);
  }

  static ClusterStore view(ZoneAndTable process, boolean hasTable) {
    return new DecidingStore(process, new RoleStoreLocator(process, hasTable), () -> {});
  }

  static RecordSet role(ZoneAndTable process) {
    return view(process).read().stored().orElseThrow();
  }

  /** Gives the role to a node, as the publication after a promotion does. */
  void promote(ZoneAndTable process, int node) {
    RoleView seen = view(process).read();
    view(process)
        .apply(
            replacing(seen.stored().orElseThrow(), record("i-" + node, node))
                .withPrimary(seen.primary(), List.of(primary(node))));
  }

  /** Does what the command does, and returns the process. */
  ZoneAndTable move(ZoneAndTable process, boolean toTable) {
    RoleStoreMove move = new RoleStoreMove(process);
    boolean inTable = move.finish();
    if (toTable && !inTable) {
      move.beginToTable(role(process), random);
    } else if (!toTable) {
      move.beginToZone();
    }
    new DnsMirror(process).catchUp();
    return process;
  }

  TableItem item() {
    return TableItem.of(table.read(key).orElseThrow(), Optional.empty());
  }

  RecordFields shown() {
    return RecordFields.find(zone.contents(), NAMES).orElseThrow();
  }

  void zoneDown() {
    network = call -> call.isZone() ? Fate.LOST : Fate.ANSWERED;
  }

  void tableDown() {
    network = call -> call.isZone() ? Fate.ANSWERED : Fate.LOST;
  }

  void heal() {
    network = call -> Fate.ANSWERED;
  }

  /** Lets something happen just before the next such call arrives. */
  void before(Call awaited, Runnable event) {
    network =
        call -> {
          if (call == awaited) {
            heal();
            event.run();
          }
          return Fate.ANSWERED;
        };
  }

  void deliver(int index) {
    try {
      late.remove(index).run();
    } catch (ChangeConflictException refused) {
      // Nobody waits for the answer.
    }
  }

  void deliverAll() {
    while (!late.isEmpty()) {
      deliver(0);
    }
  }

  private void send(Call call, boolean retried, Runnable write) {
    calls.add(call);
    Fate fate = network.apply(call);
    Runnable arrival =
        () -> {
          write.run();
          afterWrite.run();
        };
    if (fate == Fate.LATE || (fate == Fate.ALSO_LATE && retried)) {
      late.add(arrival);
    }
    if (fate != Fate.LOST && fate != Fate.LATE) {
      arrival.run();
    }
    if (fate == Fate.CALLER_DIES) {
      throw new Death();
    }
    if (fate != Fate.ANSWERED && fate != Fate.ALSO_LATE) {
      throw new EnvironmentException("no answer to " + call);
    }
  }

  private final class Zone implements HostedZone {
    @Override
    public String id() {
      return zone.id();
    }

    @Override
    public Optional<DnsName> name() {
      return zone.name();
    }

    @Override
    public List<RecordSet> list(DnsName top) {
      send(Call.LIST, false, () -> {});
      return top.equals(NAMES.primary()) && !outdated.isEmpty()
          ? outdated.remove()
          : zone.list(top);
    }

    @Override
    public void apply(ChangeBatch batch) {
      // In any format, a repeated change of the pool alone can undo a later one.
      boolean guarded = batch.changes().get(0).recordSet().weighted().isEmpty();
      send(Call.APPLY, guarded, () -> zone.apply(batch));
    }
  }

  private final class Table implements RecordTable {
    private final boolean retries;

    Table(boolean retries) {
      this.retries = retries;
    }

    @Override
    public String id() {
      return table.id();
    }

    @Override
    public int longestValue() {
      return table.longestValue();
    }

    @Override
    public boolean bearsHeartBeats() {
      return true;
    }

    @Override
    public RecordTable answeringWithin(Duration limit) {
      return new Table(false);
    }

    @Override
    public Optional<StoredRecord> read(RecordKey wanted) {
      send(Call.READ, false, () -> {});
      return table.read(wanted);
    }

    @Override
    public void put(Optional<StoredRecord> seen, StoredRecord next) {
      send(Call.PUT, retries, () -> table.put(seen, next));
    }

    @Override
    public void delete(StoredRecord seen) {
      throw new AssertionError("the nodes' policy does not allow DeleteItem");
    }
  }
}
