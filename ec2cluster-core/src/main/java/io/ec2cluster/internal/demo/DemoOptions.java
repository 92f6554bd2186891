package io.ec2cluster.internal.demo;

import io.ec2cluster.config.InvalidSettingException;
import io.ec2cluster.config.Setting;
import java.nio.file.Path;
import java.util.Optional;

/** The options of every demonstration. */
public record DemoOptions(
    @Setting(
            value = "leave the cluster running, and print how to connect to it",
            defaultValue = "false")
        boolean keep,
    @Setting(
            value = "stop what --keep left running, and delete its data; the path is optional",
            implicitValue = KeptDemos.KEPT)
        Optional<Path> stop,
    @Setting(
            value =
                "download the software from the distribution's packages, even if it is installed",
            defaultValue = "false")
        boolean fetch,
    @Setting("where the demo creates its directory; by default /tmp") Optional<Path> directory,
    @Setting(
            value =
                "then kill the primary's server, and watch a replica take over (not for elb and etcd)",
            defaultValue = "false")
        boolean failover,
    @Setting(
            value =
                "kill the primary's server in the cluster that --keep left running (not for elb and etcd); the path is optional",
            implicitValue = KeptDemos.KEPT)
        Optional<Path> killPrimary) {
  /** Refuses options that contradict each other. */
  public DemoOptions {
    boolean starts = keep || fetch || failover || directory.isPresent();
    if (killPrimary.isPresent() && (starts || stop.isPresent())) {
      throw new InvalidSettingException(
          "kill-primary",
          "takes no other option, because it acts on the cluster of an earlier 'demo --keep'");
    }
    if (stop.isPresent() && starts) {
      throw new InvalidSettingException(
          "stop", "takes no other option, because it ends an earlier demo");
    }
  }
}
