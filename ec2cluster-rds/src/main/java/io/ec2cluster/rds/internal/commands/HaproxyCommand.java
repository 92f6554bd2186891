package io.ec2cluster.rds.internal.commands;

import io.ec2cluster.UsageException;
import io.ec2cluster.config.Setting;
import io.ec2cluster.rds.internal.api.AwsClientFactory;
import io.ec2cluster.rds.internal.fleet.ConfiguredClusters;
import io.ec2cluster.rds.internal.fleet.Fleet;
import io.ec2cluster.rds.internal.fleet.FleetReader;
import io.ec2cluster.rds.internal.fleet.Ownership;
import io.ec2cluster.rds.internal.readers.HaproxyReconciler;
import io.ec2cluster.rds.internal.settings.RdsClusterSettings;
import io.ec2cluster.spi.Check;
import io.ec2cluster.spi.OperationContext;
import io.ec2cluster.spi.Plan;
import java.nio.file.Path;
import java.util.Optional;

/** Plans {@code haproxy}. */
public final class HaproxyCommand {
  private HaproxyCommand() {}

  /** Options of {@code haproxy}. */
  public record Options(
      @Setting(value = "cluster of the configuration", positional = true) String cluster,
      @Setting("file of clusters, instead of the configuration's") Optional<Path> clusters) {}

  public static Plan plan(OperationContext context, Options options) {
    RdsClusterSettings cluster =
        ConfiguredClusters.of(context, options.clusters()).get(options.cluster());
    Ownership ownership = new Ownership(options.cluster(), cluster);
    FleetReader reader = new FleetReader(AwsClientFactory.open(context, cluster.region()), cluster);
    HaproxyReconciler proxy =
        HaproxyReconciler.find(context, ownership, reader::read)
            .orElseThrow(
                () ->
                    new UsageException(
                        "cluster '%s' has no 'haproxy' section: expected at least haproxy: {file: /etc/haproxy/conf.d/%s.cfg}"
                            .formatted(options.cluster(), options.cluster())));
    Fleet fleet = reader.read();
    proxy.notes(fleet).forEach(context.progress()::note);
    boolean current = proxy.isCurrent(fleet);
    return Plan.builder()
        .step(proxy.refresh(step -> current ? Check.State.DONE : Check.State.NEEDED))
        .build();
  }
}
