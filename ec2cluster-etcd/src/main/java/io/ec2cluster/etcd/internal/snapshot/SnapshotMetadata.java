package io.ec2cluster.etcd.internal.snapshot;

import com.google.common.collect.ImmutableMap;
import java.time.Instant;
import java.util.Map;

/**
 * The facts about a snapshot.
 *
 * @param sha256 of the whole file, in hexadecimal
 * @param size its bytes
 * @param revision etcd's revision
 * @param keys how many keys it holds, earlier revisions included
 * @param clusterId etcd's id of its cluster
 * @param version the version of the etcd that made it
 * @param time when it was taken
 */
public record SnapshotMetadata(
    String sha256,
    long size,
    long revision,
    long keys,
    String clusterId,
    String version,
    Instant time) {
  /** The facts as metadata of an object, with keys in lower case. */
  Map<String, String> toMap() {
    return ImmutableMap.of(
        "sha256", sha256,
        "size", Long.toString(size),
        "revision", Long.toString(revision),
        "keys", Long.toString(keys),
        "cluster-id", clusterId,
        "version", version,
        "time", time.toString());
  }
}
