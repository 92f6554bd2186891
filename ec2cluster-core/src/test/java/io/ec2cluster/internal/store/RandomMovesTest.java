package io.ec2cluster.internal.store;

import static io.ec2cluster.internal.store.TwoStores.joining;
import static io.ec2cluster.internal.store.TwoStores.leaving;
import static io.ec2cluster.internal.store.TwoStores.member;
import static io.ec2cluster.internal.store.TwoStores.record;
import static io.ec2cluster.internal.store.TwoStores.replacing;
import static io.ec2cluster.internal.store.TwoStores.role;
import static io.ec2cluster.internal.store.TwoStores.view;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import com.google.common.collect.Iterables;
import io.ec2cluster.EnvironmentException;
import io.ec2cluster.coordination.StoredRecord;
import io.ec2cluster.dns.RecordSet;
import io.ec2cluster.internal.store.TwoStores.Death;
import io.ec2cluster.internal.store.TwoStores.Fate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Processes read, write, send heartbeats, copy and move, while others act between any two of their
 * calls and messages are lost or late. Role, pool and heartbeat must behave as in a single store.
 */
@Tag("ci")
class RandomMovesTest {
  @Test
  void movesAreInvisibleToReadersAndWriters() {
    int seeds = Integer.getInteger("ec2cluster.sim.seeds", 100);
    int moves = 0;
    for (int seed = 0; seed < seeds; seed++) {
      History history = new History(seed);
      assertThatCode(history::run).as("seed " + seed).doesNotThrowAnyException();
      moves += history.revisions.size();
    }
    assertThat(moves).isGreaterThan(2 * seeds);
  }

  private static final class History {
    private static final List<Fate> FATES = List.of(Fate.values());
    private static final Pattern NONCE = Pattern.compile("nonce=(\\d+)");

    private final TwoStores stores = new TwoStores();
    private final Random random;
    private final List<ZoneAndTable> processes = new ArrayList<>();

    /** The role records that have decided, by nonce, and which one each was meant to replace. */
    private final List<Long> roles = new ArrayList<>(List.of(0L));

    private final Map<Long, Long> replaced = new HashMap<>();
    private final List<StoredRecord> beats = new ArrayList<>(List.of(stores.item().heartbeat()));
    private final List<RecordSet> joined = new ArrayList<>();
    private final List<RecordSet> left = new ArrayList<>();
    private final Map<String, Long> revisions = new HashMap<>();
    private int counter = 10;
    private int depth;
    private boolean toTable;

    History(int seed) {
      random = new Random(seed);
      Stream.generate(stores::process).limit(3).forEach(processes::add);
    }

    void run() {
      stores.afterWrite = this::observe;
      stores.network = call -> disturb();
      for (int i = 0; i < 80; i++) {
        toTable = random.nextBoolean();
        act();
      }
      stores.heal();
      stores.deliverAll();
      stores.move(stores.process(), false);
      assertThat(stores.item().names()).isEmpty();
      processes.forEach(this::readRole);
      processes.forEach(this::readPool);
    }

    private Fate disturb() {
      while (depth < 3 && random.nextInt(7) == 0) {
        act();
      }
      if (!stores.late.isEmpty() && random.nextInt(40) == 0) {
        stores.deliver(random.nextInt(stores.late.size()));
      }
      return random.nextInt(10) == 0 ? FATES.get(random.nextInt(FATES.size())) : Fate.ANSWERED;
    }

    private void act() {
      int index = random.nextInt(processes.size());
      ZoneAndTable process = processes.get(index);
      depth++;
      try {
        switch (random.nextInt(9)) {
          case 0 -> readRole(process);
          case 1 -> writeRole(process);
          case 2 -> readPool(process);
          case 3 -> join(process);
          case 4 -> leave(process);
          case 5 -> beat(process);
          case 6 -> new DnsMirror(process).compare();
          default -> stores.move(process, toTable);
        }
      } catch (EnvironmentException unknown) {
        // It may take effect or not, now or later.
      } catch (Death death) {
        processes.set(index, stores.process());
      } finally {
        depth--;
      }
    }

    private void observe() {
      TableItem item = stores.item();
      RecordFields shown = stores.shown();
      RecordSet deciding = shown.set();
      if (shown.isMirror()) {
        StoredNames names = item.names().filter(shown::isMirrorOf).orElseThrow();
        assertThat(shown.revision())
            .isBetween(revisions.getOrDefault(names.move(), 0L), names.revision());
        revisions.put(names.move(), shown.revision());
        deciding = names.record();
      } else {
        assertThat(item.names().filter(StoredNames::isActive)).as("a second authority").isEmpty();
      }
      long nonce = nonce(deciding);
      if (nonce != Iterables.getLast(roles)) {
        assertThat(replaced).containsEntry(nonce, Iterables.getLast(roles));
        roles.add(nonce);
      }
      if (!item.heartbeat().equals(Iterables.getLast(beats))) {
        beats.add(item.heartbeat());
        assertThat(item.heartbeat().version()).isEqualTo(beats.size());
      }
    }

    private RecordSet readRole(ZoneAndTable process) {
      int begun = roles.size() - 1;
      RecordSet found = role(process);
      assertThat(new RecordFields(found).isPlain()).isTrue();
      assertThat(roles.subList(begun, roles.size())).contains(nonce(found));
      return found;
    }

    private void writeRole(ZoneAndTable process) {
      RecordSet seen = readRole(process);
      long next = counter++;
      replaced.put(next, nonce(seen));
      view(process).apply(replacing(seen, record("i-1", next)));
      assertThat(roles).contains(next);
    }

    /** A process trusts for a while that the pool is still in the zone. */
    private void readPool(ZoneAndTable process) {
      stores.time.advance(Duration.ofMinutes(1));
      List<RecordSet> in = new ArrayList<>(joined);
      List<RecordSet> out = List.copyOf(left);
      List<RecordSet> found = view(process).pool();
      in.retainAll(joined);
      assertThat(in).isSubsetOf(found);
      assertThat(found).noneMatch(out::contains);
    }

    private void join(ZoneAndTable process) {
      RecordSet member = member(counter++);
      view(process).apply(joining(member));
      joined.add(member);
    }

    private void leave(ZoneAndTable process) {
      if (!joined.isEmpty()) {
        RecordSet member = joined.remove(0);
        view(process).apply(leaving(member));
        left.add(member);
      }
    }

    private void beat(ZoneAndTable process) {
      StoredRecord seen = Iterables.getLast(beats);
      StoredRecord next = stores.beat(seen.version() + 1);
      StoredRecord answer = process.items().replaceHeartbeat(Optional.of(seen), next).orElseThrow();
      assertThat(beats.subList((int) seen.version(), beats.size())).contains(answer);
    }

    private static long nonce(RecordSet record) {
      return Long.parseLong(
          NONCE.matcher(record.values().get(0)).results().findFirst().orElseThrow().group(1));
    }
  }
}
