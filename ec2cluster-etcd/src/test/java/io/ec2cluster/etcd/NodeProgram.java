package io.ec2cluster.etcd;

import io.ec2cluster.Ec2Cluster;
import io.ec2cluster.Ec2ClusterException;
import io.ec2cluster.ProgressListener;
import io.ec2cluster.Report;
import io.ec2cluster.config.Configuration;
import io.ec2cluster.config.ConfigurationScope;
import io.ec2cluster.config.NoSettings;
import io.ec2cluster.etcd.internal.commands.RefoundCommand;
import io.ec2cluster.etcd.internal.commands.RestoreCommand;
import io.ec2cluster.etcd.internal.commands.SnapshotCommand;
import io.ec2cluster.etcd.internal.commands.UpgradeCommand;
import io.ec2cluster.etcd.internal.settings.EtcdSettings;
import io.ec2cluster.internal.cloud.metadata.MetadataFile;
import io.ec2cluster.internal.commands.certificates.CertificateOperations;
import io.ec2cluster.internal.commands.certificates.ClientCertificateIssue;
import io.ec2cluster.internal.commands.config.ApplyOptions;
import io.ec2cluster.internal.os.json.JsonText;
import io.ec2cluster.spi.Query;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Stream;

/** What the command line does, as a process: {@code OPERATION CONFIGURATION METADATA [WORD]}. */
public final class NodeProgram {
  private static final Duration UPGRADE = Duration.ofMinutes(1);

  private NodeProgram() {}

  public static void main(String[] arguments) {
    ConfigurationScope scope = ConfigurationScope.of(Map.of(), Map.of("etcd", EtcdSettings.class));
    Configuration configuration = Configuration.load(Optional.of(Path.of(arguments[1])), scope);
    int exitCode;
    try (Ec2Cluster cluster =
        Ec2Cluster.builder()
            .configuration(configuration)
            .metadata(MetadataFile.of(Path.of(arguments[2])))
            .environment(System.getenv())
            .listener(
                new ProgressListener() {
                  @Override
                  public void progress(String step, String message) {
                    System.err.println(step + ": " + message);
                  }
                })
            .build()) {
      exitCode =
          switch (arguments[0]) {
            case "run" -> serve(cluster);
            case "leave" -> change(cluster, "leave", new NoSettings());
            case "upgrade" ->
                change(cluster, "upgrade", new UpgradeCommand.Options(false, UPGRADE));
            case "upgrade-all" ->
                change(cluster, "upgrade", new UpgradeCommand.Options(true, UPGRADE));
            case "snapshot" ->
                change(
                    cluster,
                    "snapshot",
                    new SnapshotCommand.Options(Stream.of(arguments).skip(3).findFirst()));
            case "restore" ->
                change(
                    cluster,
                    "restore",
                    new RestoreCommand.Options(
                        arguments[3],
                        Optional.empty(),
                        List.of(arguments).contains("--accept-data-loss"),
                        List.of(arguments).contains("--replace-group")));
            case "refound" ->
                change(
                    cluster,
                    "refound",
                    new RefoundCommand.Options(
                        Boolean.parseBoolean(arguments[3]), Optional.of("a test"), false));
            case "recover" ->
                print(
                    Etcd.of(cluster)
                        .recover(false, List.of(arguments).subList(3, arguments.length)));
            case "recover-with-loss" -> print(Etcd.of(cluster).recover(true, List.of()));
            case "recover-dry" -> print(Etcd.of(cluster).dryRun().recover());
            case "certificates renew" ->
                change(cluster, arguments[0], new CertificateOperations.RenewOptions(false));
            case "certificates issue" ->
                change(
                    cluster,
                    arguments[0],
                    new ClientCertificateIssue.Options(
                        arguments[3], Path.of(arguments[4]), Optional.empty()));
            case "config apply" ->
                change(
                    cluster,
                    arguments[0],
                    new ApplyOptions(
                        Optional.of(Path.of(arguments[3])), Optional.empty(), List.of(), false));
            case "doctor" -> doctor(cluster);
            default -> ask(cluster, arguments[0]);
          };
    } catch (Ec2ClusterException failed) {
      System.err.println("ended: " + failed.getMessage());
      exitCode = failed.outcome().exitCode();
    }
    // An orderly end after SIGTERM is under way already then, and waits for us.
    System.exit(exitCode);
  }

  private static <O extends Record> int change(Ec2Cluster cluster, String operation, O options) {
    return print(cluster.run("etcd", operation, options, false));
  }

  private static int print(Report report) {
    System.out.print(JsonText.of(report));
    System.out.flush();
    return report.exitCode();
  }

  private static int ask(Ec2Cluster cluster, String operation) {
    Query.Answer answer = cluster.ask("etcd", operation, new NoSettings());
    System.out.print(JsonText.of(answer.value()));
    System.err.print(answer.text());
    System.out.flush();
    return answer.exitCode();
  }

  private static int doctor(Ec2Cluster cluster) {
    System.out.print(JsonText.of(cluster.doctor(List.of("etcd"))));
    System.out.flush();
    return 0;
  }

  private static int serve(Ec2Cluster cluster) {
    Thread worker = Thread.currentThread();
    CountDownLatch ended = new CountDownLatch(1);
    Runtime.getRuntime()
        .addShutdownHook(
            new Thread(() -> {
              worker.interrupt();
              try {
                ended.await();
              } catch (InterruptedException nobodyDoesThat) {
                Thread.currentThread().interrupt();
              }
            }));
    try {
      cluster.serve("etcd", "run", new NoSettings());
      return 0;
    } finally {
      System.err.println("served");
      ended.countDown();
    }
  }
}
