package io.ec2cluster.postgres.internal.access;

import io.ec2cluster.postgres.internal.hba.HbaLine;
import io.ec2cluster.postgres.internal.server.Server;
import java.util.Optional;

/**
 * What a running server makes of {@code pg_hba.conf} as it is on the disk now, without loading it
 * (documentation, "pg_hba_file_rules"). Only the server knows which methods it was built with.
 */
final class HbaRules {
  /** A line that loads but never matches, as hostssl without TLS, has an error and a type. */
  private static final String FAULT =
      "SELECT line_number, coalesce(error, 'see its log') FROM pg_hba_file_rules"
          + " WHERE type IS NULL ORDER BY 1 LIMIT 1;";

  private final Server server;

  HbaRules(Server server) {
    this.server = server;
  }

  /** A line with which the server would not start. */
  record Fault(int line, String reason) {}

  /** The first such line; empty also if no server answers. */
  Optional<Fault> findFault() throws InterruptedException {
    return server
        .sql()
        .rowIfAnswered(FAULT)
        .map(row -> new Fault(Integer.parseInt(row.get(0)), HbaLine.shown(row.get(1))));
  }
}
