package io.ec2cluster.hosts;

/** Redis from its template, whose {@code ProgramUrl} names the jar. */
@TurnOf(Engine.REDIS)
class RedisTemplateIT extends FromTemplate {
  RedisTemplateIT() {
    super(Engine.REDIS, Program.JAR);
  }
}
