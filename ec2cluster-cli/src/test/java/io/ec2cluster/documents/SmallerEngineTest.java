package io.ec2cluster.documents;

import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.Outcome;
import io.ec2cluster.Report;
import io.ec2cluster.config.Configuration;
import io.ec2cluster.config.ConfigurationScope;
import io.ec2cluster.dns.DnsName;
import io.ec2cluster.role.Role;
import io.ec2cluster.role.RoleNames;
import io.ec2cluster.spi.Assignment;
import io.ec2cluster.spi.Plan;
import io.ec2cluster.spi.PrimaryLocation;
import io.ec2cluster.spi.RoleEngine;
import io.ec2cluster.testing.FakeOperationContext;
import io.ec2cluster.testing.contract.RoleEngineContract;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The engine of one file in {@code docs/applications/extending.md}: compiled as it stands there,
 * and tested.
 */
@Tag("ci")
class SmallerEngineTest extends RoleEngineContract {
  private static final String NAME = "CronEngine";
  private static final String JOB = "0 1 * * * root /usr/bin/true\n";

  private static URLClassLoader loader;

  private final Path jobs;
  private final Path crontabs;
  private final Path crontab;

  SmallerEngineTest(@TempDir Path folder) throws IOException {
    jobs = Files.writeString(folder.resolve("jobs"), JOB);
    crontabs = Files.createDirectory(folder.resolve("cron.d"));
    crontab = crontabs.resolve("cluster");
  }

  @BeforeAll
  static void compile(@TempDir Path classes) throws IOException {
    String text =
        Document.read("applications/extending.md").java().stream()
            .filter(block -> block.contains("class " + NAME))
            .findFirst()
            .orElseThrow();
    Path source = Files.writeString(classes.resolve(NAME + ".java"), text);
    String libraries = System.getProperty("java.class.path", "");
    int compiled =
        ToolProvider.getSystemJavaCompiler()
            .run(
                null,
                null,
                null,
                "-proc:none",
                "-cp",
                libraries,
                "-d",
                classes.toString(),
                source.toString());
    assertThat(compiled).isZero();
    loader =
        new URLClassLoader(
            new URL[] {classes.toUri().toURL()}, SmallerEngineTest.class.getClassLoader());
  }

  @AfterAll
  static void close() throws IOException {
    loader.close();
  }

  @Test
  void onlyThePrimaryHasTheJobs() {
    assertThat(start(Role.PRIMARY).outcome()).isEqualTo(Outcome.DONE);
    assertThat(crontab).hasContent(JOB);

    assertThat(start(Role.REPLICA).outcome()).isEqualTo(Outcome.DONE);
    assertThat(crontab).content().doesNotContain("/usr/bin/true");
  }

  @Test
  void aFileThatIsNotThereIsNoBug() throws IOException {
    Files.delete(jobs);

    Report report = start(Role.PRIMARY);

    assertThat(report.outcome()).isEqualTo(Outcome.ENVIRONMENT_FAILED);
    assertThat(report.message()).contains("NoSuchFileException: " + jobs);
  }

  private Report start(Role role) {
    FakeOperationContext context = context();
    return context.run(
        Plan.builder().steps(module().node(context).start(role, () -> assignment(role))).build());
  }

  @Override
  protected RoleEngine module() {
    try {
      return (RoleEngine)
          loader.loadClass("com.example." + NAME).getDeclaredConstructor().newInstance();
    } catch (ReflectiveOperationException unusable) {
      throw new LinkageError(unusable.toString(), unusable);
    }
  }

  @Override
  protected boolean isListedForServiceLoader() {
    return false;
  }

  @Override
  protected String section() {
    return "{jobs: %s, crontab: %s}".formatted(jobs, crontab);
  }

  @Override
  protected FakeOperationContext context() {
    RoleEngine engine = module();
    ConfigurationScope scope =
        ConfigurationScope.of(Map.of(), Map.of(engine.id(), engine.settings()));
    return FakeOperationContext.builder()
        .section(
            Configuration.parse("config.yaml", engine.id() + ": " + section() + "\n", scope)
                .section(engine.id(), engine.settings()))
        .build();
  }

  @Override
  protected Assignment assignment(Role role) {
    Duration ttl = Duration.ofSeconds(60);
    return new Assignment(
        role,
        1,
        role == Role.PRIMARY,
        new RoleNames(DnsName.of("primary.example.com"), Optional.empty(), ttl, ttl),
        new PrimaryLocation("i-1", "127.0.0.1", 0, Optional.empty(), Optional.empty()));
  }

  @Override
  protected Path kept() {
    return crontabs;
  }
}
