package io.ec2cluster.hosts;

import org.junit.jupiter.api.Tag;

/** Postgres from its template, whose {@code ProgramUrl} names the package. */
@Tag("full")
@TurnOf(Engine.POSTGRES)
class PostgresTemplateIT extends FromTemplate {
  PostgresTemplateIT() {
    super(Engine.POSTGRES, Program.deb());
  }
}
