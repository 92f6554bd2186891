package io.ec2cluster.postgres.internal.migration;

import static io.ec2cluster.postgres.internal.format.SqlQuoting.identifier;

import io.ec2cluster.DeadlineException;
import io.ec2cluster.EnvironmentException;
import java.util.Optional;

/** The side that a switch has fenced. An operator or a change of primary may have reopened it. */
final class FormerWriter {
  private final Sides sides;
  private final Site site;

  FormerWriter(Sides sides) {
    this.sides = sides;
    this.site = sides.follower();
  }

  /**
   * Adds a problem for each database that takes writes. Silence is none, because nothing may depend
   * on a server that can be gone for good.
   *
   * @return a warning if it could not be asked
   */
  Optional<String> check(Problems problems) throws InterruptedException {
    try {
      for (String database : sides.migration().databases()) {
        if (site.has(database) && !new Fence(site, database).isReadOnly()) {
          problems.add(
              Problems.in(database) + site.name() + " takes writes again",
              "Stop its clients, bring over what they have written, run ALTER DATABASE %s SET default_transaction_read_only = on there, and repeat the command"
                  .formatted(identifier(database)));
        }
      }
      return Optional.empty();
    } catch (EnvironmentException | DeadlineException silent) {
      return Optional.of(
          "could not check whether %s takes writes again: %s"
              .formatted(site.name(), silent.getMessage()));
    }
  }
}
