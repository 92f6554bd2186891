package io.ec2cluster.internal.primary.steps;

import com.google.common.primitives.Longs;
import io.ec2cluster.internal.os.state.NodeFile;
import io.ec2cluster.internal.os.state.StateFile;
import io.ec2cluster.internal.store.record.RoleRecord;
import io.ec2cluster.spi.OperationContext;
import io.ec2cluster.spi.StepContext;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * What the agent remembers about this node's role across restarts: the last epoch that the engine
 * followed, whether the agent has demoted it, and what keeps it from coming back. Not thread-safe.
 */
public final class StoredRoleState {

  private final StateFile epoch;
  private final StateFile demoted;
  private final StateFile obstacle;
  private final StateFile snapshotStart;

  public StoredRoleState(OperationContext context) {
    this.epoch = NodeFile.EPOCH.of(context);
    this.demoted = NodeFile.DEMOTED.of(context);
    this.snapshotStart = NodeFile.SNAPSHOT_START.of(context);
    this.obstacle = NodeFile.OBSTACLE.of(context);
  }

  /**
   * The last epoch that the engine followed. In that epoch the record named this node as the
   * published primary, or another node while the engine here ran as a replica.
   */
  public OptionalLong epoch() {
    Optional<Long> found = epoch.find().map(text -> Longs.tryParse(text.strip()));
    return found.isPresent() ? OptionalLong.of(found.get()) : OptionalLong.empty();
  }

  /**
   * Remembers the epoch that the engine follows. An earlier epoch is ignored, because it comes from
   * an outdated reading.
   */
  public void recordEpoch(long byEpoch) {
    if (epoch().orElse(0) < byEpoch) {
      epoch.write(byEpoch + "\n");
    }
  }

  /** Whether the agent has demoted the engine and it has not come back since. */
  public boolean isDemoted() {
    return demoted.find().isPresent();
  }

  /** Remembers that the engine is about to be demoted. */
  public void recordDemotion(String why) {
    demoted.write(why + "\n");
  }

  /** The same before a stop, which a full disk must not prevent. */
  public void recordDemotion(String why, StepContext step) {
    demoted.writeOrReport(why + "\n", step::note);
  }

  /** Why the agent's last attempt to bring the engine back has failed. */
  public Optional<String> obstacle() {
    return obstacle.find().map(String::strip);
  }

  /**
   * Lets {@code status} say why an attempt to bring the engine back has failed. A full disk is only
   * reported, because the agent's next action depends on the attempt's own result.
   */
  public void noteObstacle(String why, Consumer<String> unwritable) {
    obstacle.writeOrReport(why + "\n", unwritable);
  }

  /** Forgets demotion and obstacle, because the engine is running again, in whatever role. */
  public void clearDemotion() {
    Stream.of(demoted, obstacle).filter(file -> file.find().isPresent()).forEach(StateFile::delete);
  }

  /** Forgets everything, so that the agent does not bring back a node that has left. */
  public void clear() {
    clearDemotion();
    if (epoch.find().isPresent()) {
      epoch.delete();
    }
  }

  /**
   * Remembers that the primary starts with less data than the heartbeats of that record's token
   * demand.
   */
  public void noteSnapshotStart(RoleRecord before, StepContext step) {
    before
        .token()
        .ifPresent(token -> snapshotStart.writeOrReport(before.epoch() + " " + token, step::note));
  }

  public boolean hasStartedFromSnapshot(long byEpoch, long token) {
    return snapshotStart.find().equals(Optional.of(byEpoch + " " + token));
  }
}
