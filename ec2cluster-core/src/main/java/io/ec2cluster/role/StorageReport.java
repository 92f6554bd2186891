package io.ec2cluster.role;

import java.time.Instant;
import java.util.Optional;

/**
 * Where role record, primary name and pool are stored, and how far DNS is behind them.
 *
 * @param format 1 if they are in the zone; 2 if they are in the table, or are being moved
 * @param table the table's name, in format 2
 * @param movingTo {@code table} or {@code zone}, while a move is unfinished
 * @param changesBehind how many changes are not known to be in the zone
 * @param behindSince since when the zone is not known to be current
 * @param problem why a copy to the zone has failed
 * @param forwardsTo the primary name of the cluster to which this one sends its clients
 */
public record StorageReport(
    int format,
    Optional<String> table,
    Optional<String> movingTo,
    long changesBehind,
    Optional<Instant> behindSince,
    Optional<String> problem,
    Optional<String> forwardsTo) {}
