package io.ec2cluster.shipped;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Functions of the set-up in the user data, with scripts in the place of the programs. */
@Tag("ci")
class SetUpIT {
  private static final String NEW_GROUP = "group_made=$(date +%s)";

  /**
   * Every {@code apt-get update} fails, and so does the first installation.
   *
   * @param due the exit code of {@code node restore-due}: 10 if the cluster has served
   * @param dns how far clients get: nowhere, to the zone, or to the primary
   */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          old     | 10 | primary | up                 | SUCCESS CONTINUE
          old     | 10 | primary | working working up | SUCCESS CONTINUE
          old     | 10 | nowhere | up                 | CONTINUE
          new     | 10 | nowhere | up                 | CONTINUE
          old     | 5  | nowhere | up                 | CONTINUE
          old     | 10 | primary | waiting            | CONTINUE
          old     | 11 | primary | lost               | CONTINUE
          old     | 10 | primary | working failed     | LOG FAILURE ABANDON CONTINUE
          old     | 10 | primary | empty              | LOG VOLUME FAILURE ABANDON CONTINUE
          new     | 0  | primary | up                 | SUCCESS CONTINUE
          new     | 0  | zone    | up                 | LOG FAILURE ABANDON CONTINUE
          new     | 0  | nowhere | up                 | LOG VOLUME FAILURE ABANDON CONTINUE
          old     | 0  | nowhere | up                 | LOG VOLUME FAILURE ABANDON CONTINUE
          new     | 11 | primary | lost               | LOG FAILURE ABANDON CONTINUE
          new     | 0  | zone    | waiting            | SUCCESS CONTINUE
          restore | 0  | zone    | working            | SUCCESS CONTINUE
          restore | 10 | nowhere | working            | LOG VOLUME FAILURE ABANDON CONTINUE
          restore | 0  | zone    | lost               | LOG FAILURE ABANDON CONTINUE
          """)
  void aNodeSignalsWhatClientsWouldFind(
      String group, int due, String dns, String verdicts, String told, @TempDir Path folder)
      throws Exception {
    String variables =
        (group.equals("old") ? "group_made=0" : NEW_GROUP)
            + (group.equals("restore") ? " restores=yes" : " restores=no");
    StandInPrograms machine = machine(folder, variables + "; check_zone_if_first; start_database");
    addAws(machine, dns);
    machine.add(
        "ec2cluster", "[ $2 != connect ] || exec test %s = primary; exit %d".formatted(dns, due));
    machine.add(
        "ec2cluster-arrival",
        """
        word=$(head -n 1 verdicts); sed -i 1d verdicts
        case $word in lost) echo waiting; exit 11 ;; failed | empty) echo $word; exit 10 ;; esac
        echo $word\
        """);

    var outcome = machine.run("printf '%s\\n' " + verdicts + " >verdicts; bash user-data");

    assertThat(folder.resolve("told")).as(outcome.output()).hasContent(told.replace(' ', '\n'));
    assertThat(folder.resolve("probe")).doesNotExist();
  }

  @ParameterizedTest
  @CsvSource({
    "true, primary, SUCCESS",
    "true, zone, LOG",
    "true, nowhere, LOG VOLUME FAILURE ABANDON CONTINUE",
    "false, nowhere, SUCCESS"
  })
  void aNewEtcdIsReachedByItsName(boolean isNew, String dns, String told, @TempDir Path folder)
      throws Exception {
    StandInPrograms machine =
        machine(folder, (isNew ? NEW_GROUP : "group_made=0") + " regions=; start_etcd");
    addAws(machine, dns);
    machine.add("ec2cluster-arrival", "echo up");
    machine.add("ec2cluster-health", "[ $1-%s = x.example.org-primary ]".formatted(dns));

    var outcome = machine.run("bash user-data");

    assertThat(folder.resolve("told")).as(outcome.output()).hasContent(told.replace(' ', '\n'));
  }

  private static void addAws(StandInPrograms machine, String dns) throws IOException {
    machine.add("systemctl", "mkdir state");
    machine.add("ec2cluster-metadata", "echo 10.0.0.1");
    // Without the zone, somebody else's wildcard answers.
    machine.add(
        "getent",
        "if [ -e probe -a %s != nowhere ]; then echo 10.0.0.1 STREAM; else echo 10.0.0.10 STREAM; fi"
            .formatted(dns));
    machine.add(
        "aws",
        """
        case $* in
          *CREATE*) touch probe ;;
          *DELETE*) rm probe ;;
          *list-resource-record-sets*) echo true ;;
          *heartbeat*) ;;
          *put-log-events*i-1/set-up*) echo LOG >>told ;;
          *DeleteOnTermination=true*) echo VOLUME >>told ;;
          *) for last; do :; done; echo $last >>told ;;
        esac\
        """);
  }

  @Test
  void aLockOfRpmIsWaitedFor(@TempDir Path folder) throws Exception {
    StandInPrograms machine = machine(folder, "trap - EXIT; echo goes on");
    machine.add("aws", "");
    machine.add("dnf", "echo >>tries; [ $(wc -l <tries) -gt 3 ]");

    assertThat(machine.run("bash user-data 2>&1 | cat").output()).contains("goes on");
  }

  /** The distribution has only version 17, and a stand-in adds the project's repository. */
  @ParameterizedTest
  @CsvSource({
    "17, '', postgresql-17",
    "15, '', postgresql",
    "18, '', postgresql-common repository postgresql-18",
    "15, 17, postgresql-17",
    "17, 18, postgresql-common repository postgresql-18"
  })
  void aNodeGetsTheVersionOfItsCluster(
      String parameter, String upgraded, String installed, @TempDir Path folder) throws Exception {
    StandInPrograms machine =
        machine(
            folder,
            "trap - EXIT; prepare_machine() { :; }; hold_back() { :; }; set_up_database() { :; }; configure_database() { : >config.yaml; }\n"
                + ": >installed; extra_packages= pgdg=pgdg postgres_version=%s; set_up_postgres"
                    .formatted(parameter));
    machine.add("aws", "");
    machine.add(
        "ec2cluster",
        upgraded.isEmpty() ? "echo 15 is not the answer; exit 10" : "echo " + upgraded);
    machine.add("apt-cache", "[ $2 != postgresql-17 ] || echo offered");
    machine.add("apt-get", "echo $5 >>installed");
    machine.add("pgdg", "echo repository >>installed");
    for (String program : List.of("ec2cluster-volume", "pg_conftool", "systemctl")) {
      machine.add(program, "");
    }

    String output = machine.run("bash user-data 2>&1 | cat").output();

    assertThat(String.join(" ", Files.readAllLines(folder.resolve("installed"))))
        .as(output)
        .isEqualTo(installed + " pgbouncer");
  }

  @ParameterizedTest
  @CsvSource({"awscli | 2.23, apt-get", "'', awscli.amazonaws.com"})
  void theAwsCliComesFromAwsIfAptHasNone(String offered, String source, @TempDir Path folder)
      throws Exception {
    StandInPrograms machine = new StandInPrograms(folder, Map.of("TMPDIR", folder.toString()));
    Files.writeString(
        folder.resolve("install.sh"),
        Files.readString(Path.of("deploy/install.sh")).replace("-v aws", "-v no-aws"));
    machine.add("apt-cache", "echo '" + offered + "'");
    machine.add("apt-get", "echo apt-get $5");
    machine.add("curl", "echo $6 >url");
    machine.add("unzip", "mkdir $3/aws; echo 'cat url' >$3/aws/install; chmod +x $3/aws/install");

    assertThat(machine.succeed(". ./install.sh; install_aws_cli")).contains(source, "awscli");
  }

  @ParameterizedTest
  @CsvSource({
    "0, 1 2, joins",
    "10, 2 2, have other settings",
    "3, 2 2, joins",
    "3, 1 2, are not known"
  })
  void aNodeWithOtherSettingsThanItsClusterIsRefused(
      int compared, String launched, String verdict, @TempDir Path folder) throws Exception {
    StandInPrograms machine = machine(folder, "require_same_settings; trap - EXIT; echo joins");
    machine.add("ec2cluster", "[ \"$*\" = 'config compare' ] || exit 2; exit " + compared);
    machine.add(
        "aws",
        "case $2 in describe-*) printf '%%s\\n' %s ;; *) echo \"$*\" ;; esac".formatted(launched));

    String output =
        machine
            .run("mkdir state; sed -i 's/^.*|| trap/trap/' user-data; bash user-data 2>&1 | cat")
            .output();

    assertThat(output).contains(verdict);
    assertThat(output.contains("DeleteOnTermination=true"))
        .isEqualTo(output.contains("ABANDON"))
        .isEqualTo(!verdict.equals("joins"));
  }

  @ParameterizedTest
  @CsvSource({
    "13.2, 21.0.9, openjdk-25-jre-headless, false",
    "12.11, 17.0.2, java-25-amazon-corretto-jdk, true",
    "12.11, 25.0.1, '', false"
  })
  void aNodeGetsJava25UnlessItsImageHasIt(
      String debian, String java, String installed, boolean fromAmazon, @TempDir Path folder)
      throws Exception {
    Files.createDirectories(folder.resolve("etc/apt/sources.list.d"));
    Files.writeString(folder.resolve("etc/debian_version"), debian);
    Files.writeString(
        Files.createDirectories(folder.resolve("jvm/own")).resolve("release"),
        "JAVA_VERSION=\"" + java + "\"");
    Files.writeString(
        folder.resolve("install.sh"),
        Files.readString(Path.of("deploy/install.sh"))
            .replace("/etc/", "etc/")
            .replace("/usr/lib/jvm", "jvm")
            .replace("-v dnf", "-v no-dnf"));
    StandInPrograms machine = new StandInPrograms(folder, Map.of());
    machine.add("curl", "");
    machine.add("apt-get", "[ $2 = update ] || echo $5");

    assertThat(machine.run("set -e; . ./install.sh; install_java").output().strip())
        .isEqualTo(installed);
    assertThat(Files.exists(folder.resolve("etc/apt/sources.list.d/corretto.list")))
        .isEqualTo(fromAmazon);
  }

  /** Its file {@code user-data} ends with these commands in place of the installation. */
  private static StandInPrograms machine(Path folder, String commands) throws IOException {
    String launch = Files.readString(Path.of("deploy/launch.sh"));
    Files.writeString(
        folder.resolve("user-data"),
        String.join(
            "\n",
            "GROUP=x stack=x cluster=x zone=example.org zone_id=Z1 domain=x.example.org",
            "DNS_PATIENCE=0",
            Files.readString(Path.of("deploy/install.sh")),
            Files.readString(Path.of("deploy/logs.sh")),
            launch
                .substring(0, launch.indexOf("\ninstall_program"))
                .replace("/var/lib/ec2cluster", "state"),
            Files.readString(Path.of("deploy/set-up.sh")),
            "lib=bin etc=.",
            commands));
    StandInPrograms machine =
        new StandInPrograms(
            folder,
            Map.of("AWS_EC2_METADATA_SERVICE_ENDPOINT", "none", "TMPDIR", folder.toString()));
    machine.add("curl", "echo i-1");
    machine.add("sleep", "");
    machine.add("apt-get", "[ $4 != update ] && ! mkdir tried");
    return machine;
  }
}
