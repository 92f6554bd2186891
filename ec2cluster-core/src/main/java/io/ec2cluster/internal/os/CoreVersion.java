package io.ec2cluster.internal.os;

import io.ec2cluster.UsageException;

/** Keeps a built-in engine from running with a core whose shared helpers may differ. */
public final class CoreVersion {
  private CoreVersion() {}

  /** Refuses an engine whose jar states another version than core's. Either may state none. */
  public static void requireSame(Class<?> engine) {
    String own = engine.getPackage().getImplementationVersion();
    String core = CoreVersion.class.getPackage().getImplementationVersion();
    if (own != null && core != null && !own.equals(core)) {
      throw new UsageException(
          "found ec2cluster-core %s on the class path, expected %s like %s: use one version for all of ec2cluster's modules"
              .formatted(core, own, engine.getName()));
    }
  }
}
