package io.ec2cluster.internal.os.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.base.Splitter;
import com.google.common.reflect.Reflection;
import io.ec2cluster.EnvironmentException;
import io.ec2cluster.UsageException;
import io.ec2cluster.config.CertificateSettings;
import io.ec2cluster.config.ClusterSettings;
import io.ec2cluster.config.PasswordReference;
import io.ec2cluster.config.Secret;
import io.ec2cluster.dns.DnsName;
import io.ec2cluster.host.OwnedFiles;
import io.ec2cluster.internal.cloud.local.LocalCloud;
import io.ec2cluster.internal.os.fake.FakeTime;
import io.ec2cluster.metadata.InstanceMetadata;
import io.ec2cluster.spi.Cloud;
import io.ec2cluster.spi.Command;
import io.ec2cluster.spi.CommandResult;
import io.ec2cluster.spi.OperationContext;
import io.ec2cluster.spi.SharedSecret;
import io.ec2cluster.testing.FakeOperationContext;
import io.ec2cluster.testing.standin.SettingsCopies;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The life of certificates, with the real openssl and a clock of the test's. */
@Tag("ci")
class NodeCertificateIT {
  private static final CertificateSettings USUAL =
      new CertificateSettings(
          PasswordReference.parse("secretsmanager:authority"), List.of(), Duration.ofDays(365));

  private final Path folder;
  private final Path secret;
  private final FakeTime time = new FakeTime(Instant.now());
  private final AtomicInteger reads = new AtomicInteger();
  private boolean storeIsDown;
  private boolean answersAreLost;

  NodeCertificateIT(@TempDir Path folder) {
    this.folder = folder;
    this.secret = folder.resolve("secretsmanager/authority");
  }

  @Test
  void nodesThatStartAtOnceShareOneAuthorityThoughNoneHearsAnAnswer() throws Exception {
    answersAreLost = true;
    List<TestNode> nodes = IntStream.range(1, 5).mapToObj(this::node).toList();

    ExecutorService threads = Executors.newCachedThreadPool();
    for (Future<TestNode> start :
        threads.invokeAll(nodes.stream().<Callable<TestNode>>map(node -> node::start).toList())) {
      start.get().assertVerifies("-verify_hostname", "primary.example.org");
    }
    threads.shutdown();

    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(secret)))
        .isEqualTo("rw-------");
    assertThat(nodes.get(0).folder().authorities())
        .content()
        .isEqualTo(nodes.get(0).printed())
        .doesNotContain("KEY");
  }

  @Test
  void renewalIsDueAfterAThirdOfTheLifetimeAndChangesTheKey() throws Exception {
    TestNode node = node(1).start();
    Pem first = node.pair();

    time.advance(Duration.ofDays(121));
    assertThat(node.certificate().isSettled()).isTrue();
    time.advance(Duration.ofDays(1));
    assertThat(node.certificate().isSettled()).isFalse();
    node.renew();

    assertThat(node.pair().key()).isPresent().isNotEqualTo(first.key());
    assertThat(node.loaded).isEqualTo(node.pair().certificates());
    // The verifier's clock is now four months behind the node's.
    node.assertVerifies("-verify_ip", "10.0.0.1");
  }

  @Test
  void outageStopsOnlyANewNodeAndIsAProblemOnceARenewalIsDue() throws Exception {
    TestNode node = node(1).start();
    storeIsDown = true;

    assertThatThrownBy(node(2)::start).hasMessage("no answer");
    assertThatThrownBy(node::renew).hasMessage("no answer");
    assertThat(node.problem()).isEmpty();

    time.advance(Duration.ofDays(130));
    reads.set(0);
    node.start();
    assertThat(reads).as("requests of a start").hasValue(0);
    assertThatThrownBy(node::renew).hasMessage("no answer");
    assertThat(node.problem()).contains("cannot be renewed: no answer");

    time.advance(Duration.ofDays(300));
    node.start();
    storeIsDown = false;
    node.start();
    assertThat(node.problem()).isEmpty();
  }

  @Test
  void certificateThatNobodyRenewsAndAnEndingAuthorityAreProblems() throws Exception {
    TestNode node = node(1).start();

    time.advance(Duration.ofDays(183));
    assertThat(node.problem()).contains("needs to be renewed");

    time.advance(Duration.ofDays(30 * 365 - 183 - 89));
    node.renew();
    assertThat(node.problem()).contains("authority ends on");

    time.advance(Duration.ofDays(200));
    assertThatThrownBy(node::renew).hasMessageContaining("an authority that has expired");
  }

  @Test
  void newAddressAndAnotherClustersDiskGetANewCertificateAtTheStart() throws Exception {
    node(1).start();

    new TestNode("i-1", "10.9.9.9", "disk1").start().assertVerifies("-verify_ip", "10.9.9.9");

    Files.delete(secret);
    new TestNode("i-7", "10.9.9.9", "disk1").start().assertVerifies("-verify_ip", "10.9.9.9");
  }

  @Test
  void reloadThatFailedIsRepeated() throws Exception {
    TestNode node = node(1).start();
    time.advance(Duration.ofDays(130));

    node.isDeaf = true;
    assertThatThrownBy(node::renew).hasMessage("deaf");
    assertThat(node.problem()).contains("deaf");
    node.isDeaf = false;
    node.renew();

    assertThat(node.loaded).isEqualTo(node.pair().certificates());
    assertThat(node.problem()).isEmpty();
  }

  @Test
  void lostOrForeignSecretLeavesTheCertificateAloneUntilForced() throws Exception {
    TestNode node = node(1).start();
    List<X509Certificate> before = node.loaded;

    Files.writeString(secret, "a-password");
    assertThatThrownBy(node::renew)
        .isInstanceOf(UsageException.class)
        .hasMessageNotContaining("a-password");
    Files.delete(secret);
    assertThatThrownBy(node::renew).hasMessageContaining("holds no authority");
    assertThat(secret).doesNotExist();
    node(2).start();
    assertThatThrownBy(node::renew).hasMessageContaining("holds another authority");
    assertThat(node.problem()).contains("holds another authority");
    assertThat(node.pair().certificates()).isEqualTo(before);

    node.certificate().renew(true, message -> {});
    node.assertVerifies("-verify_ip", "10.0.0.1");
  }

  @Test
  void authorityIsReplacedInThreeStepsByOneOfTheUsers() throws Exception {
    TestNode node = node(1).start();
    String old = node.printed();
    List<X509Certificate> before = node.loaded;
    node.openssl(
        "req -x509 -newkey rsa:2048 -nodes -days 3650 -subj /CN=next -addext keyUsage=critical,keyCertSign -keyout next.key -out next.crt");
    time.advance(Duration.ofHours(1));
    String next = Files.readString(folder.resolve("next.crt"));
    String key = Files.readString(folder.resolve("next.key"));

    Files.writeString(secret, next, StandardOpenOption.APPEND);
    node.renew();
    assertThat(node.folder().authorities()).hasContent(old + next);
    assertThat(node.loaded).isEqualTo(before);

    Files.writeString(secret, "\ufeff" + (key + old + next).replace("\n", "\r\n"));
    node.renew();
    assertThat(node.loaded).isNotEqualTo(before);

    Files.writeString(secret, key + next);
    node.renew();
    assertThat(node.folder().authorities()).hasContent(next);
    node.assertVerifies("-verify_ip", "10.0.0.1");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "a b", "a,DNS:b", "a\nb", "$ENV::HOME", "a..b", "db:5432", "a.*.b"})
  void textThatIsNoNameIsRefused(String name) {
    CertificateSettings usual = USUAL;

    assertThatThrownBy(
            () -> new CertificateSettings(usual.authority(), List.of(name), usual.lifetime()))
        .hasMessageContaining("expected a host name");
  }

  private TestNode node(int number) {
    return new TestNode("i-" + number, "10.0.0." + number, "disk" + number);
  }

  private SharedSecret faulty(SharedSecret real) {
    return new SharedSecret() {
      @Override
      public Optional<Secret> find() {
        reads.incrementAndGet();
        if (storeIsDown) {
          throw new EnvironmentException("no answer");
        }
        return real.find();
      }

      @Override
      public void propose(Secret value) {
        real.propose(value);
        if (answersAreLost) {
          throw new EnvironmentException("no answer");
        }
      }
    };
  }

  private final class TestNode implements TlsServer {
    private final OperationContext context;
    private final String disk;
    private List<X509Certificate> loaded = List.of();
    private boolean isDeaf;

    TestNode(String id, String address, String disk) {
      Cloud real =
          LocalCloud.at(folder)
              .zone(DnsName.of("example.org"))
              .metadata(() -> InstanceMetadata.of(Map.of("instance-id", id, "local-ipv4", address)))
              .build();
      Cloud cloud =
          Reflection.newProxy(
              Cloud.class,
              (proxy, method, arguments) -> {
                Object result = method.invoke(real, arguments);
                return result instanceof SharedSecret shared ? faulty(shared) : result;
              });
      ClusterSettings settings =
          SettingsCopies.with(
              FakeOperationContext.builder().build().settings(), "certificates", USUAL);
      this.context =
          FakeOperationContext.builder()
              .cloud(cloud)
              .settings(settings)
              .time(time)
              .realCommands()
              .build();
      this.disk = disk;
    }

    @Override
    public CertificateFolder folder() {
      return new CertificateFolder(
          folder.resolve(disk), new OwnedFiles(Optional.empty(), context.random()));
    }

    @Override
    public List<String> names(OperationContext any) {
      return List.of(
          "Primary.example.org", "*.etcd.example.org", "with_underscore.example.org", "fd00:0::1");
    }

    @Override
    public void reload() {
      if (isDeaf) {
        throw new EnvironmentException("deaf");
      }
      loaded = pair().certificates();
    }

    NodeCertificate certificate() {
      return new NodeCertificate(context, this);
    }

    TestNode start() throws InterruptedException {
      certificate().provide(context.progress());
      return this;
    }

    void renew() throws InterruptedException {
      certificate().renew(false, message -> {});
    }

    String problem() {
      return certificate().health().problem().orElse("");
    }

    String printed() {
      return new ClusterAuthority(context).print().text();
    }

    Pem pair() {
      return new Pem(OwnedFiles.read(folder().pair()));
    }

    /** With the flag that Python sets since 3.13. */
    void assertVerifies(String option, String name) throws IOException, InterruptedException {
      Files.writeString(folder.resolve("printed"), printed());
      openssl(
          "verify -x509_strict -purpose sslserver -CAfile printed %s %s %s/node.pem"
              .formatted(option, name, disk));
    }

    void openssl(String words) throws InterruptedException {
      CommandResult result =
          context
              .commands()
              .run(Command.of(Splitter.on(' ').splitToList("openssl " + words)).in(folder));
      assertThat(result.succeeded()).as(result.lastWords(5)).isTrue();
    }
  }
}
