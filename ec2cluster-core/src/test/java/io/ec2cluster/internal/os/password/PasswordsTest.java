package io.ec2cluster.internal.os.password;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ec2cluster.EnvironmentException;
import io.ec2cluster.UsageException;
import io.ec2cluster.config.PasswordReference;
import io.ec2cluster.config.Secret;
import io.ec2cluster.dns.DnsName;
import io.ec2cluster.internal.cloud.local.LocalCloud;
import io.ec2cluster.metadata.InstanceMetadata;
import io.ec2cluster.spi.Cloud;
import io.ec2cluster.testing.FakeOperationContext;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PasswordsTest {
  private static final String KEY = "postgres.password";
  private static final PasswordReference SECRET = PasswordReference.parse("secretsmanager:db");

  private final Path folder;

  PasswordsTest(@TempDir Path folder) {
    this.folder = folder;
  }

  @Test
  void keptCopyIsPrivateAndOutlastsAnOutageButIsNeverCurrent() throws IOException {
    Path stored = store("{\"username\": \"app\", \"password\": \"a \\\"b\"}");
    assertThat(passwords().current(KEY, SECRET)).contains(Secret.of("a \"b"));

    Files.delete(stored);
    Files.createDirectory(stored);
    Passwords later = passwords();

    assertThat(later.kept(KEY, SECRET)).isEqualTo(Secret.of("a \"b"));
    assertThat(later.outage()).as("the store was not asked").isEmpty();
    assertThat(later.current(KEY, SECRET)).isEmpty();
    assertThat(later.outage()).isPresent();
    try (Stream<Path> files = Files.list(folder.resolve("state"))) {
      assertThat(Files.getPosixFilePermissions(files.findFirst().orElseThrow()))
          .isEqualTo(PosixFilePermissions.fromString("rw-------"));
    }
  }

  @Test
  void aDeletedSecretIsAFaultUntilTheStoreHasItAgain() throws IOException {
    Path stored = store("one");
    passwords().check(KEY, SECRET);
    Files.delete(stored);
    assertThat(passwords().fault(KEY, SECRET)).as("the store is not asked").isEmpty();

    passwords().check(KEY, SECRET);
    assertThat(passwords().fault(KEY, SECRET)).get().asString().contains("does not exist");
    Files.createDirectory(stored);
    assertThat(passwords().fault(KEY, SECRET)).as("during an outage").isPresent();

    Files.delete(stored);
    store("two");
    assertThat(passwords().fault(KEY, SECRET)).isEmpty();
  }

  @Test
  void outageWithoutACopyAndAMissingPasswordFail() throws IOException {
    assertThatThrownBy(() -> passwords().kept(KEY, SECRET))
        .isInstanceOf(UsageException.class)
        .hasMessageContaining("postgres.password: secretsmanager:db does not exist");
    Files.createDirectories(folder.resolve("secretsmanager/db"));
    assertThatThrownBy(() -> passwords().current(KEY, SECRET))
        .isInstanceOf(EnvironmentException.class);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "hunter2\nhunter2", "{\"pass\": \"hunter2\"}"})
  void unusableValueIsRefusedUnseen(String value) throws IOException {
    store(value);
    assertThatThrownBy(() -> passwords().current(KEY, SECRET))
        .isInstanceOf(UsageException.class)
        .hasMessageNotContaining("hunter2");
  }

  @Test
  void aNewMemberLogsInWithTheVersionBeforeOnceThatCanBeRead() throws IOException {
    Path previous = store(login("member_clone", "second")).resolveSibling("db:AWSPREVIOUS");
    Files.createDirectory(previous);
    assertThat(passwords().keptOf("member", KEY, SECRET)).isEmpty();

    Files.delete(previous);
    Files.writeString(previous, login("member", "first"));

    assertThat(members().current()).isEmpty();
    assertThat(members().kept()).isEqualTo(Secret.of("first"));
  }

  @Test
  void membersFollowASecretThatHasNeverNamedThem() throws IOException {
    store(login("admin", "first"));

    assertThat(members().current()).contains(Secret.of("first"));
    assertThat(members().kept()).isEqualTo(Secret.of("first"));
  }

  @Test
  void aPasswordThatWasReplacedByOneWithoutANameNeverComesBack() throws IOException {
    for (String value : List.of(login("app", "first"), "second", login("app_clone", "third"))) {
      store(value);
      assertThat(passwords().current(KEY, SECRET)).isPresent();
    }

    assertThat(passwords().keptOf("app", KEY, SECRET)).isEmpty();
    assertThat(passwords().currentOf("app", KEY, SECRET)).isEmpty();
  }

  private MembersPassword members() {
    return new MembersPassword(passwords(), "member", KEY, SECRET);
  }

  private static String login(String user, String password) {
    return "{\"username\": \"%s\", \"password\": \"%s\"}".formatted(user, password);
  }

  private Path store(String value) throws IOException {
    return Files.writeString(
        Files.createDirectories(folder.resolve("secretsmanager")).resolve("db"), value);
  }

  private Passwords passwords() {
    Cloud cloud =
        LocalCloud.at(folder)
            .zone(DnsName.of("example.com"))
            .metadata(() -> InstanceMetadata.of(Map.of("instance-id", "i-1")))
            .build();
    return new Passwords(
        FakeOperationContext.builder()
            .cloud(cloud)
            .stateDirectory(folder.resolve("state"))
            .build());
  }
}
