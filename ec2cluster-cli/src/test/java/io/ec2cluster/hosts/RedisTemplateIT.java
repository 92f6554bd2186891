package io.ec2cluster.hosts;

import org.junit.jupiter.api.Tag;

/** Redis from its template, whose {@code ProgramUrl} names the jar. */
@Tag("full")
@TurnOf(Engine.REDIS)
class RedisTemplateIT extends FromTemplate {
  RedisTemplateIT() {
    super(Engine.REDIS, Program.JAR);
  }
}
