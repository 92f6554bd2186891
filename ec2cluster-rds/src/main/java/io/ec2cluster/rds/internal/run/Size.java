package io.ec2cluster.rds.internal.run;

import io.ec2cluster.rds.internal.api.CloudWatchApi.Metric;
import io.ec2cluster.rds.internal.fleet.Ownership;
import io.ec2cluster.rds.internal.settings.RdsClusterSettings;
import io.ec2cluster.spi.TimeLimit;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * How many replicas should serve, and why.
 *
 * @param replicas the number
 * @param reason for people
 * @param enough whether it is known that further replicas can go
 */
record Size(int replicas, String reason, boolean enough) {

  Size(int replicas, String reason) {
    this(replicas, reason, true);
  }

  /**
   * The size for a snapshot. It rises at once to what is needed, and falls by one.
   *
   * @param readers the replicas that may get readers
   * @param present how many replicas serve or are expected to
   */
  static Size of(Snapshot snapshot, Conditions conditions, List<String> readers, int present) {
    RdsClusterSettings settings = snapshot.settings();
    int listed = settings.replicas().size();
    Optional<Size> scheduled = new Timetable(snapshot).size();
    Size size =
        settings.autoscale().isEmpty()
            ? scheduled.orElse(
                new Size(listed, "all that are listed, without autoscale or a scheduled size"))
            : byLoad(
                snapshot,
                conditions,
                readers.stream().filter(snapshot.ownership()::isListed).toList(),
                present,
                scheduled.orElse(
                    new Size(settings.floor(), "keep-at-least is " + settings.floor())));
    return size.replicas > listed
        ? new Size(
            listed,
            "%s; that takes %d, but no more are listed".formatted(size.reason, size.replicas),
            false)
        : size;
  }

  private static Size byLoad(
      Snapshot snapshot, Conditions conditions, List<String> readers, int present, Size least) {
    Duration calm = snapshot.settings().autoscale().orElseThrow().shrinkAfter();
    boolean resizing = isResizing(snapshot, conditions);
    Size now = least;
    Size peak = least;
    for (Map.Entry<Metric, Integer> target : LoadTarget.of(snapshot.settings()).entrySet()) {
      LoadTarget load = new LoadTarget(snapshot, conditions, target.getKey(), target.getValue());
      now = now.atLeast(load.now(readers).withSpare(resizing));
      peak =
          peak.atLeast(
              load.atPeak(readers, calm)
                  .map(size -> size.withSpare(resizing))
                  .orElseGet(
                      () ->
                          new Size(
                              Integer.MAX_VALUE,
                              "none goes until each has reported %s for the last %s"
                                  .formatted(target.getKey().id(), TimeLimit.rounded(calm)))));
    }
    if (peak.replicas < present) {
      return new Size(
          present - 1, (peak.equals(least) ? "the load is low, and " : "") + peak.reason);
    }
    Size size = now.atLeast(new Size(present, peak.reason));
    return new Size(size.replicas, size.reason, peak.replicas <= size.replicas);
  }

  /**
   * One more while the schedule changes classes, because one replica after the other is out of
   * service.
   */
  private Size withSpare(boolean resizing) {
    return resizing ? new Size(replicas + 1, reason + "; one more while classes change") : this;
  }

  private static boolean isResizing(Snapshot snapshot, Conditions conditions) {
    return snapshot.fleet().others().values().stream()
        .filter(
            replica ->
                (conditions.of(replica.id()) == Conditions.Condition.SOUND
                        && replica.pending().isEmpty())
                    || replica.pendingClass().isPresent())
        .anyMatch(
            replica ->
                Stamp.find(replica, Stamp.SCHEDULED)
                    .filter(
                        start ->
                            !replica.hasClass(start.what())
                                && start.what().equals(replica.tags().get(Ownership.CLASS_TAG)))
                    .isPresent());
  }

  Size atLeast(Size other) {
    return other.replicas > replicas ? other : this;
  }
}
