package io.ec2cluster.postgres.internal.server;

import com.google.common.collect.Maps;
import java.util.List;
import java.util.Optional;

/**
 * The collations that indexes and partition keys name themselves, unlike the defaults in {@link
 * Platform}. Each database has its own catalogs, which the members' role cannot reach. So the
 * libraries' versions are compared over the network, and only if they differ does this node's own
 * server say whether that matters.
 */
public record IndexCollations(Server server) {
  private static final String ICU = "collation version of ICU";
  private static final String C_LIBRARY = "collation version of the C library";

  /**
   * A query with one value for {@link Platform#parse}, which any role may ask. The version of a
   * locale with rules of its own, such as Swedish, also tells the release of ICU's data.
   */
  public static final String LIBRARIES =
      """
      SELECT concat_ws(chr(1),
        (SELECT '%s' || chr(2) || max(pg_collation_actual_version(oid)) FROM pg_collation WHERE collname = 'sv-x-icu'),
        (SELECT '%s' || chr(2) || pg_collation_actual_version(oid) FROM pg_collation
          WHERE collprovider = 'c' AND collversion IS NOT NULL LIMIT 1))
      """
          .formatted(ICU, C_LIBRARY);

  private static final String USED =
      """
      SELECT DISTINCT CASE collprovider WHEN 'i' THEN '%s' ELSE '%s' END FROM pg_collation
      WHERE collprovider IN ('c', 'i') AND collversion IS NOT NULL AND oid IN (
        SELECT unnest(indcollation::oid[]) FROM pg_index
        UNION SELECT unnest(partcollation::oid[]) FROM pg_partitioned_table);
      """
          .formatted(ICU, C_LIBRARY);

  /** Compares two answers to {@link #LIBRARIES}, as far as the data depends on them. */
  public Optional<String> difference(Platform replica, Platform primary)
      throws InterruptedException {
    if (replica.differenceFrom(primary).isEmpty()) {
      return Optional.empty();
    }
    List<String> used =
        server.sql(server.startTimeout()).rows(EveryDatabase.script(server, USED)).stream()
            .map(row -> row.get(0))
            .toList();
    return new Platform(Maps.filterKeys(replica.traits(), used::contains)).differenceFrom(primary);
  }
}
