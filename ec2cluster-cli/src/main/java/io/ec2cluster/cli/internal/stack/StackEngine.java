package io.ec2cluster.cli.internal.stack;

import com.google.common.base.Ascii;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** The engines that have a template. */
public enum StackEngine {
  POSTGRES("PostgresVersion"),
  REDIS("ReplicasExpected"),
  ETCD("EtcdVersion");

  /** A parameter that no other template has. */
  private final String ownParameter;

  StackEngine(String ownParameter) {
    this.ownParameter = ownParameter;
  }

  /** Whose template has these parameters; empty if it is none of ours. */
  static Optional<StackEngine> find(Set<String> parameters) {
    return Stream.of(values())
        .filter(engine -> parameters.containsAll(Set.of(engine.ownParameter, "ProgramChecksum")))
        .findFirst();
  }

  /** The engine's name in commands. */
  public String id() {
    return Ascii.toLowerCase(name());
  }

  /** The parameter that names a bucket for the backups. */
  String bucketParameter() {
    return this == ETCD ? "SnapshotBucket" : "BackupBucket";
  }

  /** The resource with the bucket of the backups. */
  String bucketResource() {
    return this == ETCD ? "Snapshots" : "Backups";
  }
}
