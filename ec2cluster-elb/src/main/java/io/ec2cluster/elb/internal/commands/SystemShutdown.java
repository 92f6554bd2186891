package io.ec2cluster.elb.internal.commands;

import io.ec2cluster.EnvironmentException;
import io.ec2cluster.UsageException;
import io.ec2cluster.elb.internal.service.ServiceManager;
import io.ec2cluster.spi.Command;
import io.ec2cluster.spi.Commands;
import java.time.Duration;
import java.util.List;

/** Tells a restart that a shutdown has cut short from one in which the service has failed. */
record SystemShutdown(Commands commands) {
  private static final Command SYSTEM_STATE =
      Command.of(List.of("systemctl", "is-system-running")).within(Duration.ofSeconds(10));

  /** Whether the machine is shutting down, or the service's manager is gone. */
  boolean isUnderWay(ServiceManager manager, String service) throws InterruptedException {
    return isSystemStopping() || !answers(manager, service);
  }

  /** "stopping" means that the manager is shutting down (systemctl(1), is-system-running). */
  private boolean isSystemStopping() throws InterruptedException {
    try {
      return commands.run(SYSTEM_STATE).output().strip().equals("stopping");
    } catch (EnvironmentException noSystemd) {
      return false;
    }
  }

  private static boolean answers(ServiceManager manager, String service)
      throws InterruptedException {
    try {
      manager.require(service);
      return true;
    } catch (UsageException unknownService) {
      return true;
    } catch (EnvironmentException gone) {
      return false;
    }
  }
}
