package io.ec2cluster.etcd.internal.settings;

import io.ec2cluster.EnvironmentException;
import io.ec2cluster.UsageException;
import io.ec2cluster.aws.AwsCloud;
import io.ec2cluster.dns.DnsName;
import io.ec2cluster.etcd.internal.records.Publication;
import io.ec2cluster.etcd.internal.records.PublicationLoop;
import io.ec2cluster.etcd.internal.records.Published;
import io.ec2cluster.etcd.internal.records.RecordNames;
import io.ec2cluster.etcd.internal.records.RecordsOwner;
import io.ec2cluster.etcd.internal.records.RecordsReport;
import io.ec2cluster.etcd.internal.records.RecordsZone;
import io.ec2cluster.internal.os.threads.Interruptible;
import io.ec2cluster.spi.OperationContext;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** The DNS records of this cluster, according to the settings. For use by one thread. */
public final class DnsRecords {
  private final OperationContext context;
  private final RecordNames names;
  private final RecordsOwner owner;
  private final RecordsZone zone;

  private DnsRecords(OperationContext context, EtcdSettings settings, String cluster, DnsName top) {
    Optional<String> region =
        settings.regions().stream()
            .findFirst()
            .or(() -> context.cloud().as(AwsCloud.class).map(aws -> aws.clients().region()));
    this.context = context;
    this.names = RecordNames.of(settings.name().map(context::render).orElse(cluster), top);
    this.owner = new RecordsOwner(cluster, region);
    this.zone = new RecordsZone(context, top);
  }

  /**
   * The records; empty if no zone is configured.
   *
   * @throws io.ec2cluster.UsageException if the zone or the name is not valid
   */
  public static Optional<DnsRecords> of(
      OperationContext context, EtcdSettings settings, String cluster) {
    return settings
        .zone()
        .map(RecordsZone::name)
        .map(zone -> new DnsRecords(context, settings, cluster, zone));
  }

  /**
   * Finds a wrong zone or a missing permission before a cluster is founded. Any other problem, and
   * every problem of an existing cluster, is only reported, because etcd needs no records.
   *
   * @param exists whether the cluster is known to exist; asked only if there is a problem
   */
  public void check(Interruptible<Boolean> exists, Consumer<String> reporter)
      throws InterruptedException {
    try {
      require(reporter);
    } catch (UsageException | EnvironmentException wrong) {
      if (!exists.get()) {
        throw wrong;
      }
      reporter.accept("the records cannot be kept, going on: " + wrong.getMessage());
    }
  }

  /** Throws for a wrong zone or a missing permission. A zone that does not answer is reported. */
  public void require(Consumer<String> reporter) {
    zone.check(names)
        .ifPresent(why -> reporter.accept("the records' zone does not answer, going on: " + why));
  }

  /** What keeps the records up to date. */
  public PublicationLoop loop(Consumer<String> reporter) {
    Publication publication =
        new Publication(
            names, owner, zone, context.time(), context.random(), new DeduplicatingLog(reporter));
    return new PublicationLoop(publication, context.time());
  }

  /** The present state of the records. */
  public RecordsReport report(Optional<Published> published) {
    return RecordsReport.of(names, owner, zone, published);
  }

  /** The names that lead to a member: that of the cluster, and those directly below it. */
  List<String> hostNames() {
    return List.of(names.top().text(), "*." + names.top().text());
  }
}
