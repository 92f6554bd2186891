package io.ec2cluster.e2e.clients;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.testing.standin.TestJvm;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import javax.tools.ToolProvider;

/** Builds and runs the programs of the tests of clients. */
public final class Programs {
  /** An option of Java. Lettuce would use the native transport that only its recipe asks for. */
  public static final String WITHOUT_EPOLL = "-Dio.lettuce.core.epoll=false";

  static final Path SOURCES = Path.of("src", "test", "clients");

  private Programs() {}

  /** The launcher of a program in Python, JavaScript or Go. */
  public static Path install(Path source) {
    String output = shell("sh '%s' '%s'".formatted(SOURCES.resolve("install"), source));
    return Path.of(output.lines().findFirst().orElseThrow());
  }

  /** Compiles a program in Java with the tests' libraries, and returns its command. */
  static List<String> compile(Path source, String mainClass) {
    List<String> command = TestJvm.vector(Programs.class);
    int classPath = command.indexOf("-cp") + 1;
    String[] options = {"-proc:none", "-cp", command.get(classPath), source.toString()};
    assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, options))
        .as("javac %s", source)
        .isZero();
    command.set(classPath, source.getParent() + File.pathSeparator + command.get(classPath));
    command.set(command.size() - 1, mainClass);
    return command;
  }

  /** Runs a script, which must succeed, and returns what it printed. */
  public static String shell(String script) {
    try {
      Process shell =
          new ProcessBuilder("sh", "-ec", "PATH=$PATH:/usr/sbin; " + script)
              .redirectErrorStream(true)
              .start();
      String output = new String(shell.getInputStream().readAllBytes(), UTF_8);
      assertThat(shell.onExit().join().exitValue()).as("%s: %s", script, output).isZero();
      return output;
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }
}
