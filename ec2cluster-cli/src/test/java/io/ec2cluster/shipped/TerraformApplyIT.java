package io.ec2cluster.shipped;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.base.Splitter;
import io.ec2cluster.testing.standin.MotoServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The Terraform module with a load balancer against moto, from the first apply to the destroy. */
@Tag("ci")
@Timeout(1200)
class TerraformApplyIT {
  private static final String ARGUMENTS =
      """
      engine = "%s"
      hosted_zone = { zone_id = "Z0123456789ABC", name = "example.org" }
      program = { url = "s3://programs/ec2cluster.deb", sha256 = sha256("") }
      client_cidrs = ["10.0.0.0/16"]
      load_balancer = true
      certificates = true
      %s
      """;
  private static final String FIRST_DEBIAN = "module.cluster.terraform_data.first_debian";
  private static final String PROTECTED = "This would destroy the cluster";
  private static final String TAKEN_OVER = "of-an-earlier-cluster";

  @Test
  void clusterIsCreatedProtectedAndDestroyedWithoutItsBackups(@TempDir Path folder)
      throws IOException, InterruptedException {
    try (MotoServer moto = MotoServer.start()) {
      TerraformProject project = new TerraformProject(folder, moto, "us-east-1");
      project.configure(ARGUMENTS.formatted("postgres", ""));
      project.apply();

      List<String> instances = instances(project);
      List<String> passwords = passwords(project);
      assertThat(instances).hasSize(3);
      assertThat(passwords).doesNotHaveDuplicates().allMatch(text -> text.matches("\\w{40}"));
      assertThat(project.state()).doesNotContain(passwords);
      assertThat(
              project.aws(
                  "elbv2",
                  "describe-target-groups",
                  "--query=sort_by(TargetGroups, &TargetGroupName)[].[TargetGroupName, Port,"
                      + " HealthCheckPort, HealthCheckPath, HealthCheckIntervalSeconds]"))
          .isEqualTo(
              "maindb-readers\t5432\t8008\t/replica\t5\nmaindb-writers\t5432\t8008\t/primary\t5");
      assertThat(group(project, "TargetGroupARNs")).hasSize(2);

      assertRefused(project.attempt("destroy", "-auto-approve"));
      project.configure(ARGUMENTS.formatted("redis", ""));
      assertRefused(project.attempt("apply", "-auto-approve"));
      project.configure(ARGUMENTS.formatted("postgres", ""));
      // moto 5.2.1 invents a notification target for every lifecycle hook.
      assertThat(project.attempt("plan").out())
          .contains("aws_autoscaling_lifecycle_hook.departure will be updated in-place")
          .contains("Plan: 0 to add, 1 to change, 0 to destroy.");

      String secret = "--secret-id=" + project.output("application_secret_arn");
      project.aws("secretsmanager", "put-secret-value", secret, "--secret-string=" + TAKEN_OVER);
      String changes = "deletion_protection = false\nhandover_time = 60\nvolume_size = 80";
      project.configure(ARGUMENTS.formatted("postgres", changes));
      project.apply();
      assertThat(instances(project)).isEqualTo(instances);
      assertThat(passwords(project))
          .containsExactly(passwords.get(0), TAKEN_OVER, passwords.get(2));

      project.configure(ARGUMENTS.formatted("postgres", changes + "\nbackup_bucket = \"other\""));
      assertThat(project.attempt("plan").err()).contains("This cluster was created with the zone");
      project.configure(ARGUMENTS.formatted("postgres", changes));

      // The state of a module from before Debian 13 was the default.
      assertThat(project.attempt("state", "rm", FIRST_DEBIAN).exitCode()).isZero();
      // OpenTofu breaks the lines of a message.
      assertThat(project.attempt("plan").err())
          .containsIgnoringWhitespaces("Set postgres_version, also for Redis");
      project.configure(ARGUMENTS.formatted("postgres", changes + "\npostgres_version = 15"));
      assertThat(project.attempt("plan").out()).containsPattern("\\+ input += 12\n");

      assertDestroyKeepsBackups(project, folder);
    }
  }

  @Test
  void backupBucketMayBeOfTheSameApply(@TempDir Path folder)
      throws IOException, InterruptedException {
    try (MotoServer moto = MotoServer.start()) {
      TerraformProject project = new TerraformProject(folder, moto, "us-east-1");
      Files.writeString(folder.resolve("own.tf"), "resource \"aws_s3_bucket\" \"own\" {}\n");
      project.configure(ARGUMENTS.formatted("postgres", "backup_bucket = aws_s3_bucket.own.id"));

      ProcessResult plan = project.attempt("plan");

      assertThat(plan.exitCode()).as(plan.err()).isZero();
      assertThat(plan.out()).contains("aws_s3_bucket.own").doesNotContain("aws_s3_bucket.backups");
    }
  }

  private static void assertRefused(ProcessResult ended) {
    assertThat(ended.exitCode()).as("%s", ended).isOne();
    assertThat(ended.err()).contains(PROTECTED);
    assertThat(ended.out()).doesNotContain("Destruction complete", "Modifications complete");
  }

  private static void assertDestroyKeepsBackups(TerraformProject project, Path folder)
      throws IOException, InterruptedException {
    String backup = "s3://" + project.output("backup_bucket") + "/maindb/backup";
    project.aws("s3", "cp", Files.writeString(folder.resolve("backup"), "rows").toString(), backup);
    // Unlike AWS, moto does not scale in when the protection is removed after the size was reduced.
    for (String instance : instances(project)) {
      project.aws(
          "autoscaling",
          "set-instance-protection",
          "--auto-scaling-group-name=maindb",
          "--no-protected-from-scale-in",
          "--instance-ids=" + instance);
    }

    ProcessResult destroyed = project.attempt("destroy", "-auto-approve");

    assertThat(destroyed.err()).contains("BucketNotEmpty").containsOnlyOnce("Error:");
    assertThat(project.attempt("state", "list").out().lines())
        .filteredOn(address -> !address.contains("data."))
        .containsExactly("module.cluster.aws_s3_bucket.backups[0]");
    assertThat(project.aws("s3", "cp", backup, "-")).isEqualTo("rows");
  }

  private static List<String> instances(TerraformProject project)
      throws IOException, InterruptedException {
    return group(project, "Instances[].InstanceId");
  }

  private static List<String> group(TerraformProject project, String field)
      throws IOException, InterruptedException {
    String query = "--query=sort(AutoScalingGroups[0]." + field + ")";
    return Splitter.on('\t')
        .splitToList(project.aws("autoscaling", "describe-auto-scaling-groups", query));
  }

  private static List<String> passwords(TerraformProject project)
      throws IOException, InterruptedException {
    return List.of(
        project.aws(
            "ssm",
            "get-parameter",
            "--name=/ec2cluster/maindb/password",
            "--with-decryption",
            "--query=Parameter.Value"),
        project.aws(
            "secretsmanager",
            "get-secret-value",
            "--secret-id=" + project.output("application_secret_arn"),
            "--query=SecretString"),
        project.aws(
            "secretsmanager",
            "get-secret-value",
            "--secret-id=" + project.output("admin_secret_arn"),
            "--query=SecretString"));
  }
}
