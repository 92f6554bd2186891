package io.ec2cluster.internal.commands.stack;

import io.ec2cluster.spi.Query.Answer;

/**
 * The answer of a {@code node} query.
 *
 * @param text the reason, or the value that was asked for
 */
public record NodeQueryAnswer(int exitCode, String text) {
  Answer answer() {
    return new Answer(this, text + "\n", exitCode);
  }
}
