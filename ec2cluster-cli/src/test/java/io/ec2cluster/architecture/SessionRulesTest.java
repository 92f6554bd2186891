package io.ec2cluster.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/**
 * Every session on a Postgres server gets the SessionOptions. Programs and variables are named by
 * texts, so this reads the sources.
 */
class SessionRulesTest {
  private static final Map<Path, String> SOURCES = new HashMap<>();

  @BeforeAll
  static void readSources() throws IOException {
    for (String module : List.of("postgres", "rds")) {
      try (Stream<Path> files = Files.walk(Path.of("../ec2cluster-" + module, "src/main/java"))) {
        for (Path file : files.filter(Files::isRegularFile).toList()) {
          SOURCES.put(file, Files.readString(file));
        }
      }
    }
  }

  /** The module rds cannot use another engine's class. */
  @Test
  void optionsAreWrittenInOnePlace() {
    assertThat(classesWith("\"PGOPTIONS\"")).containsOnly("SessionOptions");
    assertThat(classesWith("\" ?-c \\w+=")).containsOnly("SqlConnectionCounter");
  }

  /** A Session and a data source, which a ClusterUrl fills, belong to the application. */
  @Test
  void driverLogsInOnlyWhereTheOptionsAreSet() {
    assertThat(
            classesWith(
                "Driver\\(\\)\\s*\\.connect|DriverManager\\.getConnection|postgresql\\.ds\\."))
        .containsOnly(
            "FirstLoginTimeout",
            "Session",
            "ClusterDataSource",
            "ClusterUrl",
            "SqlConnectionCounter");
    assertThat(classesWith("FirstLoginTimeout\\.OF_THIS_PROCESS|ServerConnection\\.connect\\("))
        .containsOnly(
            "ServerConnection", "ReplicationConnection", "ConfirmingStream", "RemoteSite");
    assertThat(classesWith("PGProperty\\.OPTIONS"))
        .containsOnly("ServerConnection", "RemoteSite", "SqlConnectionCounter");
  }

  /** The others look for a program, or print a command for the user. */
  @Test
  void clientProgramsComeFromServerPrograms() {
    assertThat(
            classesWith(
                "(of|resolve|find)\\(\\s*\"(psql|pg_dump|pg_dumpall|pg_restore|pg_basebackup|pg_rewind)\""))
        .isSubsetOf("ClientCommand", "PostgresDemoServers", "ProgramSearch", "PostgresInspections");
  }

  @Test
  void onlyPoolersGoWithoutOptions() {
    assertThat(classesWith("\\.noEnvironment\\(")).containsOnly("PgBouncer", "RemoteSite");
  }

  @Test
  void oneQueryDecidesWhoReachesTheMachine() {
    assertThat(classesWith("'pg_execute_server_program'")).containsOnly("RolesWithShellAccess");
  }

  private static List<String> classesWith(String expression) {
    Pattern pattern = Pattern.compile(expression);
    return SOURCES.entrySet().stream()
        .filter(source -> pattern.matcher(source.getValue()).find())
        .map(source -> String.valueOf(source.getKey().getFileName()).replace(".java", ""))
        .toList();
  }
}
