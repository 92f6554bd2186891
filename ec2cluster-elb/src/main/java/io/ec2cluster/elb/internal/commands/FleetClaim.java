package io.ec2cluster.elb.internal.commands;

import com.google.common.base.Splitter;
import com.google.common.net.InetAddresses;
import com.google.common.primitives.Longs;
import io.ec2cluster.RefusedException;
import io.ec2cluster.Time;
import io.ec2cluster.coordination.RecordKey;
import io.ec2cluster.coordination.RecordStore;
import io.ec2cluster.coordination.StoredRecord;
import io.ec2cluster.elb.internal.balancer.BalancerId;
import io.ec2cluster.elb.internal.balancer.LoadBalancer;
import io.ec2cluster.elb.internal.balancer.Target;
import io.ec2cluster.elb.internal.restart.Post;
import io.ec2cluster.elb.internal.roll.RollBook;
import io.ec2cluster.host.OwnedFiles;
import io.ec2cluster.internal.os.text.Sha256;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Says which fleet uses the ledger and the roll of a HAProxy. Unlike the names of AWS's load
 * balancers, its backend and socket can be the same in staging and production. The keys cannot tell
 * them apart, because earlier releases have to find the same ledger. So a second fleet is refused
 * while the first has work under way.
 *
 * <p>The record is the time in seconds, and marks of the servers' addresses.
 */
record FleetClaim(RecordStore store, Post post, RollBook roll, Time time) {
  /** From a claim until the ledger or the roll shows the work. */
  private static final Duration LEAD = Duration.ofMinutes(1);

  private static final int MARK_LENGTH = 8;
  private static final int MOST_MARKS = 100;

  /** Refuses if the records are in use for other servers. */
  void check() throws InterruptedException {
    Optional<StoredRecord> seen = isNeeded() ? store.read(key()) : Optional.empty();
    if (seen.isPresent()) {
      requireFree(seen.get(), marks());
    }
  }

  /** Checks, and records that they are in use for this fleet. */
  void write() throws InterruptedException {
    List<String> marks = isNeeded() ? marks() : List.of();
    while (!marks.isEmpty()) {
      Optional<StoredRecord> seen = store.read(key());
      if (seen.isPresent()) {
        requireFree(seen.get(), marks);
        if (isOurs(seen.get(), marks) && isWithin(LEAD.dividedBy(2), seen.get())) {
          return;
        }
      }
      String text =
          time.now().getEpochSecond()
              + " "
              + String.join(" ", marks.subList(0, Math.min(marks.size(), MOST_MARKS)));
      if ((seen.isPresent() ? store.replace(seen.get(), text) : store.create(key(), text))
          .isPresent()) {
        return;
      }
    }
  }

  private void requireFree(StoredRecord seen, List<String> marks) {
    if (marks.isEmpty() || isOurs(seen, marks)) {
      return;
    }
    if (isWithin(LEAD, seen)
        || !post.book().read().ledger().entries().isEmpty()
        || roll.read().isPresent()) {
      throw new RefusedException(
          "the records of %s are in use for a HAProxy with other servers: give this fleet another table, backend name or socket. If those servers are gone, delete the record %s. Nothing was changed"
              .formatted(post.balancer().id(), key()));
    }
  }

  private static boolean isOurs(StoredRecord seen, List<String> marks) {
    return Splitter.on(' ').splitToStream(seen.value()).skip(1).anyMatch(marks::contains);
  }

  private boolean isWithin(Duration age, StoredRecord seen) {
    Long written = Longs.tryParse(Splitter.on(' ').splitToList(seen.value()).get(0));
    return written != null && time.now().getEpochSecond() - written < age.toSeconds();
  }

  private List<String> marks() throws InterruptedException {
    LoadBalancer balancer = post.balancer();
    Set<String> instances =
        balancer.targets().stream().map(Target::instance).collect(Collectors.toSet());
    return balancer.addresses(instances).values().stream()
        .map(address -> isLoopback(address) ? address + "@" + hostName() : address)
        .map(place -> Sha256.prefix(place, MARK_LENGTH))
        .sorted()
        .toList();
  }

  private static boolean isLoopback(String address) {
    return InetAddresses.isInetAddress(address)
        && InetAddresses.forString(address).isLoopbackAddress();
  }

  private static String hostName() {
    return OwnedFiles.read(Path.of("/proc/sys/kernel/hostname")).strip();
  }

  private boolean isNeeded() {
    return post.balancer().id().kind() == BalancerId.Kind.HAPROXY;
  }

  private RecordKey key() {
    return post.balancer().id().fleet();
  }
}
