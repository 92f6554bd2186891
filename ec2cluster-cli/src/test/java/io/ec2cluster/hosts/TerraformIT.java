package io.ec2cluster.hosts;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.base.Splitter;
import io.ec2cluster.shipped.TerraformProject;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Hosts boot from the user data of the group that the Terraform module has created in moto. */
@OnHosts
@Timeout(1200)
class TerraformIT {
  @Test
  void postgresFailsOver(@TempDir Path folder) throws IOException, InterruptedException {
    failsOver(Engine.POSTGRES, folder);
  }

  @Test
  @TurnOf(Engine.REDIS)
  void redisFailsOver(@TempDir Path folder) throws IOException, InterruptedException {
    failsOver(Engine.REDIS, folder);
  }

  private static void failsOver(Engine engine, Path folder)
      throws IOException, InterruptedException {
    try (Vpc vpc = new Vpc(engine.id + "-terraform")) {
      TerraformProject project = new TerraformProject(folder, vpc.moto(), Vpc.REGION);
      project.aws("s3", "mb", "s3://programs");
      project.aws("s3", "cp", Program.deb().toAbsolutePath().toString(), "s3://programs/a.deb");
      project.configure(
          """
          engine = "%s"
          %s
          hosted_zone = { zone_id = "%s", name = "%s" }
          program = { url = "s3://programs/a.deb", sha256 = filesha256("%s") }
          """
              .formatted(
                  engine.id,
                  engine == Engine.POSTGRES
                      ? "certificates = true\npooler = true"
                      : "certificates = false",
                  Vpc.ZONE_ID,
                  Vpc.ZONE,
                  Program.deb().toAbsolutePath()));
      project.apply();

      Cluster cluster = new Cluster(vpc, engine, "maindb", launch(vpc, engine, project));

      assertThat(project.output("primary_name")).isEqualTo(cluster.primaryName());
      for (Host node : cluster.nodes()) {
        assertThat(Stack.signals(vpc, node)).containsExactly("maindb-arrival CONTINUE");
      }
      String password =
          project.aws(
              "secretsmanager",
              "get-secret-value",
              "--secret-id=" + project.output("application_secret_arn"),
              "--query=SecretString");
      Host founder = cluster.awaitAll();
      try (Application application =
          new Application(cluster, vpc.launch("application"), password)) {
        application.awaitWriteTo(founder);
        List<Host> named = cluster.awaitMemberNames();
        checkDiskReport(founder);
        handOverWithoutAnotherJvm(founder, engine);
        Host first = cluster.awaitSuccessorOf(founder);
        cluster.awaitAll();
        application.awaitWriteTo(first);
        first.cutPower();
        Host second = cluster.awaitSuccessorOf(first);
        application.awaitWriteTo(second);
        assertThat(cluster.named()).as("after two changes of primary").isEqualTo(named);
        if (engine == Engine.POSTGRES) {
          checkListOfNames(project, second, password);
          checkPooler(second, password);
        }
        application.assertNeverTwoWriters();
      }
    }
  }

  /** Without the primary name, and with certificates that are verified against the other names. */
  private static void checkListOfNames(TerraformProject project, Host primary, String password)
      throws IOException, InterruptedException {
    String url = project.output("connection_strings/libpq");
    String members = url.replaceFirst("primary\\.[^,]*,", "");

    assertThat(
            primary.run(
                "PGPASSWORD=%s PGSSLROOTCERT=$(echo /var/lib/postgresql/*/main.ec2cluster-tls/authority.pem) psql -XAtc 'SELECT inet_server_addr()' '%s'"
                    .formatted(
                        password, members.replace("sslmode=require", "sslmode=verify-full"))))
        .isEqualTo(primary.address());
    Await.until(() ->
        assertThat(primary.run("curl -fsS localhost:8008/overview"))
            .contains(url.substring(url.indexOf('@'), url.indexOf("/app?"))));
  }

  /** Under its own unit and the node's role, and without the AWS CLI. */
  private static void checkDiskReport(Host node) {
    node.run(
        """
        ln -s /bin/false /usr/local/sbin/aws; rm -f /run/ec2cluster-disks/metrics
        systemctl restart ec2cluster-disks; grep Writable=1 /run/ec2cluster-disks/metrics
        rm /usr/local/sbin/aws
        """);
  }

  /** The guard's JVM logs its verdict, so the journal shows which starts have needed one. */
  private static void handOverWithoutAnotherJvm(Host primary, Engine engine) {
    String verdict = "would start as a replica";
    String journal = "journalctl --sync; journalctl -u ec2cluster-agent -u " + engine.unit;
    String server = "systemctl show -P MainPID " + engine.unit;
    String before = primary.run(server);
    primary.run("ec2cluster handover");
    assertThat(primary.run(journal))
        .contains("the command 'handover' of process")
        .doesNotContain(verdict);
    if (engine == Engine.REDIS) {
      assertThat(primary.run(server)).as("the server, which is only demoted").isEqualTo(before);
    } else {
      assertThat(primary.run(journal)).contains("ec2cluster has checked this start");
    }
    // The agent would replace a slow start by one of its own.
    primary.run("systemctl stop ec2cluster-agent; systemctl restart " + engine.unit);
    primary.run("systemctl start ec2cluster-agent");
    assertThat(primary.run(journal)).contains(verdict);
  }

  /** It leads to the new primary, outlives the agent, and comes back when it is killed. */
  private static void checkPooler(Host node, String password) {
    String write =
        "echo 'SELECT txid_current()' | PGSSLMODE=require PGPASSWORD=%s pgbench -nf - -h localhost -p 6432 -U app -c 30 -M %s app"
            .formatted(password, Debian.CHOSEN.postgres > 15 ? "prepared" : "extended");
    String process = "systemctl show -P MainPID ec2cluster-pooler";
    node.run("systemctl kill --signal=KILL ec2cluster-pooler");
    Await.until(() -> node.run(write));
    String before = node.run(process);
    node.run("systemctl restart ec2cluster-agent");
    assertThat(node.run(process)).isEqualTo(before).isNotEqualTo("0");
  }

  private static List<Host> launch(Vpc vpc, Engine engine, TerraformProject project)
      throws IOException, InterruptedException {
    String ids =
        project.aws(
            "autoscaling",
            "describe-auto-scaling-groups",
            "--query=AutoScalingGroups[0].Instances[].InstanceId");
    List<Host> nodes = new ArrayList<>();
    for (String id : Splitter.on('\t').split(ids)) {
      nodes.add(vpc.host("node" + (nodes.size() + 1), id));
    }
    assertThat(nodes).hasSize(3);
    String userData = userData(engine, project);
    Await.each(
        nodes,
        node -> {
          node.attachVolume(engine.dataFolder);
          node.boot();
          ClassArchive.offer(node);
          node.write("/root/user-data", userData);
          node.run("chmod +x /root/user-data; /root/user-data");
        });
    nodes.forEach(ClassArchive::install);
    return nodes;
  }

  private static String userData(Engine engine, TerraformProject project)
      throws IOException, InterruptedException {
    String template =
        project.aws(
            "autoscaling",
            "describe-auto-scaling-groups",
            "--query=AutoScalingGroups[0].LaunchTemplate.LaunchTemplateId");
    String encoded =
        project.aws(
            "ec2",
            "describe-launch-template-versions",
            "--launch-template-id=" + template,
            "--query=LaunchTemplateVersions[0].LaunchTemplateData.UserData");
    String script = new String(Base64.getDecoder().decode(encoded), UTF_8);
    return engine == Engine.POSTGRES
        ? Stack.withSetUp(script, Stack.BACKUPS_THROUGH_GATEWAY)
        : script;
  }
}
