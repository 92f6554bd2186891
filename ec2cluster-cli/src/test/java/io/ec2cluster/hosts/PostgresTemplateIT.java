package io.ec2cluster.hosts;

/** Postgres from its template, whose {@code ProgramUrl} names the package. */
@TurnOf(Engine.POSTGRES)
class PostgresTemplateIT extends FromTemplate {
  PostgresTemplateIT() {
    super(Engine.POSTGRES, Program.deb());
  }
}
