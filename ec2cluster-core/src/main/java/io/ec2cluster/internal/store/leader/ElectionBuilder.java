package io.ec2cluster.internal.store.leader;

import io.ec2cluster.UsageException;
import io.ec2cluster.api.Election;
import io.ec2cluster.api.Election.Term;
import io.ec2cluster.coordination.RecordKey;
import io.ec2cluster.dns.DnsName;
import io.ec2cluster.dns.RecordSet;
import io.ec2cluster.internal.os.text.SafeText;
import io.ec2cluster.spi.OperationContext;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/** Collects what a contender needs. */
public final class ElectionBuilder implements Election.Builder {
  private static final Duration SHORTEST = Duration.ofSeconds(5);
  private static final Pattern ID = Pattern.compile("[!-~]{1,200}");

  private final OperationContext context;
  private final String name;
  private final Consumer<ElectionParticipant> starter;
  private Optional<String> id = Optional.empty();
  private Duration length = Duration.ofSeconds(10);
  private Optional<RecordSet> pointer = Optional.empty();
  private Consumer<Term> onGained = term -> {};
  private Runnable onLost = () -> {};

  /**
   * Creates it.
   *
   * @param starter makes the contender take part
   */
  public ElectionBuilder(
      OperationContext context, String name, Consumer<ElectionParticipant> starter) {
    if (!DnsName.isLabel(name) || name.contains("_")) {
      throw new UsageException(
          "election: found the name %s, expected 1 to 63 of a-z, 0-9 and '-', no '-' at its ends"
              .formatted(SafeText.of(name)));
    }
    this.context = context;
    this.name = name;
    this.starter = starter;
  }

  @Override
  public ElectionBuilder id(String newId) {
    if (!ID.matcher(newId).matches()) {
      throw new UsageException(
          "id: found %s, expected 1 to 200 printable ASCII characters without spaces"
              .formatted(SafeText.of(newId)));
    }
    id = Optional.of(newId);
    return this;
  }

  @Override
  public ElectionBuilder leaseDuration(Duration duration) {
    if (duration.compareTo(SHORTEST) < 0 || duration.compareTo(Duration.ofHours(1)) > 0) {
      throw new UsageException("leaseDuration: found " + duration + ", expected 5 s to an hour");
    }
    length = duration;
    return this;
  }

  @Override
  public ElectionBuilder publish(String dnsName, Duration ttl) {
    return publish(
        dnsName,
        ttl,
        context
            .cloud()
            .metadata()
            .address()
            .orElseThrow(
                () -> new UsageException("publish: the metadata has no address; give the host")));
  }

  @Override
  public ElectionBuilder publish(String dnsName, Duration ttl, String host) {
    try {
      pointer = Optional.of(RecordSet.pointing(DnsName.of(dnsName), ttl, host));
      return this;
    } catch (IllegalArgumentException wrong) {
      throw new UsageException("publish: " + wrong.getMessage(), wrong);
    }
  }

  @Override
  public ElectionBuilder onGained(Consumer<Term> callback) {
    onGained = callback;
    return this;
  }

  @Override
  public ElectionBuilder onLost(Runnable callback) {
    onLost = callback;
    return this;
  }

  @Override
  public Election start() {
    RecordKey key = RecordKey.of("election", context.cluster(), name);
    ElectionCampaign campaign =
        new ElectionCampaign(context, key, id.orElseGet(this::defaultId), length, pointer);
    campaign.checkScope();
    ElectionParticipant contender =
        new ElectionParticipant(campaign, onGained, onLost, context.time());
    starter.accept(contender);
    return contender;
  }

  private String defaultId() {
    long pid = ProcessHandle.current().pid();
    return pointer
        .flatMap(RecordSet::target)
        .or(() -> hostName().map(host -> pid + "@" + host))
        .filter(ID.asMatchPredicate())
        .orElse("pid-" + pid);
  }

  /** Unlike {@code InetAddress.getLocalHost}, this does not wait for a resolver. */
  private static Optional<String> hostName() {
    try {
      return Optional.of(Files.readString(Path.of("/proc/sys/kernel/hostname")).strip());
    } catch (IOException notLinux) {
      return Optional.empty();
    }
  }
}
