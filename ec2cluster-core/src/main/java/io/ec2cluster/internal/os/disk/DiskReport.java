package io.ec2cluster.internal.os.disk;

import java.util.List;

/** An agent's answer to {@code /disks}: the file systems of its node. */
public record DiskReport(String cluster, String instance, List<Volume> volumes) {
  /** The last word of the path. */
  public static final String PATH = "disks";

  /** Copies the volumes. */
  public DiskReport {
    volumes = List.copyOf(volumes);
  }
}
