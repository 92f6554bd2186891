package io.ec2cluster.internal.commands.volumes;

import com.google.common.base.Strings;
import com.google.common.primitives.Longs;
import io.ec2cluster.internal.store.record.RoleChange;
import io.ec2cluster.internal.store.record.RoleRecord;
import java.time.Duration;
import java.util.Optional;
import software.amazon.awssdk.services.ec2.model.Volume;

/**
 * Decides whether a detached volume is proven to hold nothing that a healthy cluster lacks.
 *
 * @param group the cluster's Auto Scaling group
 * @param epoch that of the role record
 * @param restoreEpoch in which the last restore began
 * @param data the identity of the cluster's data; empty text for an engine without one
 * @param change how the primary has got its role
 */
public record VolumeDeletionRules(
    String group, long epoch, long restoreEpoch, String data, Optional<RoleChange> change) {
  /** The templates' launch templates set it. */
  private static final String GROUP_TAG = "ec2cluster:group";

  /** {@code EPOCH/DATA}, set by {@code ec2cluster-departure} on a replica that leaves in order. */
  private static final String COPY_TAG = "ec2cluster:copy-of";

  /** The time of the change is by the primary's clock, that of a volume by EC2's. */
  private static final Duration CLOCKS = Duration.ofMinutes(1);

  public static VolumeDeletionRules of(String group, RoleRecord record) {
    return new VolumeDeletionRules(
        group,
        record.epoch(),
        record.restoreEpoch(),
        record.dataIdentity().orElse(""),
        record.lastChange());
  }

  /** Why the volume has to stay; empty if it may be deleted. */
  Optional<String> reasonToKeep(Volume volume) {
    if (!DetachedVolumes.tag(volume.tags(), GROUP_TAG).equals(Optional.of(group))
        || !Strings.isNullOrEmpty(volume.snapshotId())) {
      return Optional.of("it was made by hand or by an earlier template");
    }
    // Since then nobody else has accepted writes.
    if (change.filter(last -> volume.createTime().isAfter(last.at().plus(CLOCKS))).isPresent()) {
      return Optional.empty();
    }
    Optional<String> copyOf = DetachedVolumes.tag(volume.tags(), COPY_TAG);
    if (copyOf.isEmpty()) {
      return Optional.of(
          "it is older than the last change of the primary, and may hold writes that were lost then");
    }
    return isOfPresentData(copyOf.get())
        ? Optional.empty()
        : Optional.of("it holds data from before the cluster was restored or founded anew");
  }

  private boolean isOfPresentData(String copyOf) {
    int slash = copyOf.indexOf('/');
    Long left = slash < 0 ? null : Longs.tryParse(copyOf.substring(0, slash));
    boolean founded = change.filter(last -> last.by().equals(RoleChange.INIT)).isPresent();
    return left != null
        && left >= (founded ? epoch : restoreEpoch)
        && left <= epoch
        && copyOf.substring(slash + 1).equals(data);
  }
}
