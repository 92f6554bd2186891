package com.example.mariadb;

import io.ec2cluster.EnvironmentException;
import io.ec2cluster.InterruptedOperationException;
import io.ec2cluster.UsageException;
import io.ec2cluster.host.OwnedFiles;
import io.ec2cluster.spi.*;
import java.time.Duration;
import java.util.*;
import java.util.stream.Stream;

/** Talks to servers through MariaDB's own programs. The password is never an argument. */
record Client(OperationContext context, MariaDbSettings settings) {
  static final String USER = "ec2cluster";

  private static final List<String> SQL =
      List.of("mariadb", "--no-defaults", "--vertical", "--connect-timeout=2");

  /** Over the socket, where the server trusts root and its own user. */
  Command to(Server server) {
    return command(SQL, "--socket=" + server.socket());
  }

  Command to(String host) {
    return remote(SQL, host);
  }

  Command remote(List<String> program, String host) {
    return command(program, "--protocol=tcp", "-h" + host, "-P" + settings.port(), "-u" + USER)
        .withEnvironment(Map.of("MYSQL_PWD", password()));
  }

  private static Command command(List<String> program, String... more) {
    return Command.of(Stream.concat(program.stream(), Stream.of(more)).toList());
  }

  /** The rows of all statements, within 3 s. Errors from 2000 on are the client's own. */
  Reply<List<Map<String, String>>> ask(Command server, String sql) {
    CommandResult result = run(server.withInput(sql).within(Duration.ofSeconds(3)));
    if (result.succeeded()) {
      return new Reply.Answer<>(rows(result.output()));
    }
    String why = result.timedOut() ? "no answer in time" : result.lastWords(1);
    return why.matches("ERROR 1\\d{3} .*") ? new Reply.Refusal<>(why) : new Reply.Silence<>(why);
  }

  List<Map<String, String>> require(Command server, String sql) {
    return rows(require(server.withInput(sql)));
  }

  /** Only the last line of an error is shown, because the others repeat the statement. */
  String require(Command command) {
    CommandResult result = run(command);
    if (!result.succeeded()) {
      throw new EnvironmentException(
          "%s has failed: %s. See %s*/error.log"
              .formatted(
                  command.arguments().getFirst(), result.lastWords(1), settings.dataDirectory()));
    }
    return result.output();
  }

  private CommandResult run(Command command) {
    try {
      return context.commands().run(command);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new InterruptedOperationException("interrupted while MariaDB was asked", interrupted);
    }
  }

  private static List<Map<String, String>> rows(String output) {
    List<Map<String, String>> rows = new ArrayList<>();
    for (String line : output.lines().toList()) {
      String[] field = line.split(":", 2);
      if (line.startsWith("***")) {
        rows.add(new HashMap<>());
      } else if (field.length == 2 && !rows.isEmpty()) {
        rows.getLast().put(field[0].strip(), field[1].strip());
      }
    }
    return rows;
  }

  String quotedPassword() {
    return "'" + password().replace("\\", "\\\\").replace("'", "''") + "'";
  }

  private String password() {
    String password = OwnedFiles.read(settings.passwordFile()).strip();
    if (password.isEmpty()) {
      throw new UsageException(
          "found no password in %s: write the same one there on every node"
              .formatted(settings.passwordFile()));
    }
    return password;
  }
}
