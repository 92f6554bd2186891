package io.ec2cluster.e2e.support;

import io.ec2cluster.testing.standin.TestSecrets;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** The files that get a command's standard output and standard error. */
record OutputFiles(Path output, Path errors) {
  static OutputFiles createIn(Path folder) throws IOException {
    return new OutputFiles(
        Files.createTempFile(folder, "out", ".txt"), Files.createTempFile(folder, "err", ".txt"));
  }

  /** What the command has said so far. Fails if that shows a password. */
  ToolResult result(int exitCode) {
    try {
      ToolResult result =
          new ToolResult(exitCode, Files.readString(output), Files.readString(errors));
      TestSecrets.assertNoneIn(result.output() + result.errors());
      return result;
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }
}
