package io.ec2cluster.internal.os.disk;

import io.ec2cluster.internal.os.file.TrialWrite;
import io.ec2cluster.spi.EngineNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/** One measurement of the file systems that this node's server and ec2cluster write to. */
public final class Disks {
  private final List<Path> data;
  private final List<Path> promotion;
  private final Path state;
  private final Map<Object, Volume> byDevice = new LinkedHashMap<>();
  private final Map<Path, Volume> byDirectory = new HashMap<>();

  private Disks(EngineNode node, Path state) {
    this.data = node.dataDirectories();
    this.promotion = node.promotionDirectories();
    this.state = state;
  }

  /**
   * Measures them.
   *
   * @param inodes asked once for each file system, unless the engine names no data directory
   */
  public static Disks of(
      EngineNode node, Path stateDirectory, Function<Path, Optional<Inodes>> inodes) {
    Disks disks = new Disks(node, stateDirectory);
    List<Path> all = new ArrayList<>(disks.data);
    all.add(stateDirectory);
    all.addAll(disks.promotion);
    for (Path directory : all) {
      disks.measure(directory, disks.data.isEmpty() ? any -> Optional.empty() : inodes);
    }
    return disks;
  }

  private void measure(Path directory, Function<Path, Optional<Inodes>> inodes) {
    Path there = TrialWrite.nearest(directory);
    try {
      Object device = Files.getAttribute(there, "unix:dev");
      Volume volume = byDevice.get(device);
      if (volume == null) {
        volume = Volume.at(there, data.contains(directory), inodes.apply(there));
        byDevice.put(device, volume);
      }
      byDirectory.put(directory, volume);
    } catch (IOException gone) {
      // A copy or a rewind has just moved it. The probe reports data that stays unreadable.
    }
  }

  /** Each file system once, those with data first. */
  public List<Volume> volumes() {
    return List.copyOf(byDevice.values());
  }

  /**
   * Why a promotion would fail here. It does without room in the state directory, but has to open
   * the lock there.
   */
  public Optional<String> whyNotPromotable() {
    for (Path directory : promotion) {
      Volume volume = byDirectory.get(directory);
      // Root may still have its reserved blocks for a file of settings.
      if (volume != null
          && volume.isUnwritable()
          && (data.contains(directory) || TrialWrite.failure(directory).isPresent())) {
        return Optional.of(volume.fault());
      }
    }
    return Optional.ofNullable(byDirectory.get(state)).filter(Volume::readOnly).map(Volume::fault);
  }
}
