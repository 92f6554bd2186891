package io.ec2cluster.role;

import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * A role record as {@code lease show} and {@code status} report it.
 *
 * @param name the DNS name of the record
 * @param present whether the record exists
 * @param cluster its cluster
 * @param state its state
 * @param epoch its epoch
 * @param owner the owner's instance id
 * @param address where replicas reach the owner
 * @param everPublished whether the cluster ever had a published primary
 * @param dataIdentity the identity of its data
 * @param claimedAt when the owner claimed the role
 * @param publishedAt when the owner last published
 * @param former the published primary before the owner, if known
 * @param primaryName the name that clients use
 * @param primaryTargets what the name points at
 * @param storage where the record is kept; empty if an earlier release has answered
 */
public record LeaseReport(
    String name,
    boolean present,
    Optional<String> cluster,
    Optional<String> state,
    Optional<Long> epoch,
    Optional<String> owner,
    Optional<String> address,
    Optional<Boolean> everPublished,
    Optional<String> dataIdentity,
    Optional<Instant> claimedAt,
    Optional<Instant> publishedAt,
    Optional<String> former,
    String primaryName,
    List<String> primaryTargets,
    Optional<StorageReport> storage) {}
