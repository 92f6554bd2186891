package io.ec2cluster.shipped;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Parts of a template's user data, with scripts in the place of the programs. */
@Tag("ci")
class SetUpIT {
  /** Every {@code apt-get update} fails, and so does the first installation. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          restore=none  | up                 | SUCCESS CONTINUE
          restore=none  | waiting            | SUCCESS CONTINUE
          restore=none  | working working up | SUCCESS x-arrival x-arrival CONTINUE
          restore=none  | working failed     | SUCCESS x-arrival FAILURE ABANDON CONTINUE
          restore=none  | empty              | DeviceName=/dev/sdf,Ebs={DeleteOnTermination=true} FAILURE ABANDON CONTINUE
          restore=begun | working up         | SUCCESS x-arrival CONTINUE
          restore=begun group_made=$(date +%s) | working up | SUCCESS CONTINUE
          """)
  void aNodeGoesIntoServiceOnceItHasTheData(
      String variables, String verdicts, String told, @TempDir Path folder) throws Exception {
    Files.writeString(
        folder.resolve("user-data"),
        lines("set -euo", "work=$(")
            + variables
            + "\n"
            + lines("systemctl enable --now --no", "# End of"));
    StandInPrograms machine =
        new StandInPrograms(folder, Map.of("AWS_EC2_METADATA_SERVICE_ENDPOINT", "none"));
    machine.add("curl", "echo i-1");
    machine.add("sleep", "");
    machine.add("systemctl", "mkdir state");
    machine.add("apt-get", "[ $2 != update ] && ! mkdir tried");
    machine.add("aws", "for last; do :; done; echo $last >>told");
    machine.add(
        "ec2cluster-arrival",
        "head -n 1 verdicts | tee now; sed -i 1d verdicts; ! grep -Eq 'failed|empty' now");

    var outcome = machine.run("printf '%s\\n' " + verdicts + " >verdicts; bash user-data");

    assertThat(folder.resolve("told")).as(outcome.output()).hasContent(told.replace(' ', '\n'));
  }

  /** The group is from 2026. A word that is no date is the code of an error. */
  @ParameterizedTest
  @CsvSource({
    "2025-01-01, 2025-01-01, earlier=0",
    "2027-01-01, 2027-01-01, earlier=1",
    "2027-01-01, 2025-01-01, earlier=0",
    "ResourceNotFoundException, 2025-01-01, earlier=0",
    "2025-01-01, ParameterNotFound, earlier=0",
    "ThrottlingException, 2025-01-01, ThrottlingException",
    "2025-01-01, AccessDeniedException, AccessDeniedException"
  })
  void aDeletedOrRecreatedSecretNeitherFailsNorChangesANewNode(
      String secret, String parameter, String lastLine, @TempDir Path folder) throws Exception {
    Files.writeString(
        folder.resolve("user-data"),
        "set -euo pipefail; GROUP=x origin=x\n"
            + lines("ask() {", "# Version 0")
            + "echo earlier=$earlier");
    StandInPrograms machine = new StandInPrograms(folder, Map.of());
    machine.add(
        "aws",
        """
        case $1 in autoscaling) answer=2026-01-01 ;; secretsmanager) answer=%s ;; ssm) answer=%s ;; esac
        case $answer in 2*) echo $answer ;; *) echo $answer >&2; exit 254 ;; esac
        """
            .formatted(secret, parameter));

    assertThat(machine.run("bash user-data").output()).endsWith(lastLine + "\n");
  }

  private static String lines(String from, String until) throws IOException {
    String all = Files.readString(Path.of("deploy/cloudformation/postgres.yaml"));
    return all.substring(all.indexOf(from), all.indexOf(until))
        .replaceAll("\\$\\{[\\w:]+}", "x")
        .replace("/usr/lib/ec2cluster/", "")
        .replace("/var/lib/ec2cluster", "state");
  }
}
