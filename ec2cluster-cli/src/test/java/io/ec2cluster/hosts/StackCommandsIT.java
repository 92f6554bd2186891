package io.ec2cluster.hosts;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** {@code ec2cluster stack} on a laptop, with nodes that boot from the user data. */
@OnHosts
@Timeout(1800)
class StackCommandsIT {
  /** Notes each row that is confirmed, until the file {@code stop} exists. */
  private static final String WRITER =
      """
      n=0
      until [ -e /root/stop ]; do
        n=$((n + 1))
        ! %s -c "INSERT INTO orders VALUES ($n)" 2>>/root/errors || echo $n >>/root/confirmed
        sleep 0.3
      done
      """;

  @Test
  void stackIsCreatedRenewedUnderWritesDeletedAndCreatedAgain()
      throws IOException, InterruptedException {
    try (Vpc vpc = new Vpc("stack-commands");
        StackHosts hosts = new StackHosts(vpc)) {
      Host client = vpc.launch("application");
      String psql =
          psql(hosts, hosts.run("echo yes | ec2cluster stack create maindb --engine postgres"));
      client.run(psql + " -c 'CREATE TABLE orders (n int)'");
      assertThat(hosts.run("ec2cluster --config maindb.yaml status || [ $? = 13 ]"))
          .contains("a primary is published");
      assertThat(hosts.run("ec2cluster --config maindb.yaml config get"))
          .contains("shared_buffers");
      List<Host> first = hosts.nodes();

      Process writer = client.start(WRITER.formatted(psql));
      hosts.run(
          "ec2cluster stack update maindb --parameter InstanceType=m5.large --replace-nodes --yes");
      int written = confirmed(client).size();
      Await.until(() -> assertThat(confirmed(client)).hasSizeGreaterThan(written));
      client.run("touch /root/stop");
      writer.waitFor();

      assertThat(hosts.nodes()).hasSize(3).doesNotContainAnyElementsOf(first);
      assertThat(client.run(psql + " -c 'SELECT n FROM orders'").lines())
          .containsAll(confirmed(client));
      assertThat(hosts.run("ec2cluster --config maindb.yaml config history"))
          .contains("version 1 (current)");
      assertThat(hosts.run("ec2cluster --config maindb.yaml --output json lease show"))
          .as("one change of primary")
          .contains("\"epoch\" : 2");

      assertThat(hosts.run("ec2cluster stack delete maindb --yes"))
          .contains("cost money", "the volume vol-", "with the backups");
      assertThat(hosts.nodes()).isEmpty();
      assertThat(vpc.records()).noneMatch(set -> set.name().text().contains("maindb"));

      String again =
          psql(
              hosts,
              hosts.run(
                  "ec2cluster stack create maindb --engine postgres --parameter InstanceCount=1 --yes"));
      Await.until(() -> client.run(again + " -c 'CREATE TABLE orders (n int)'"));
    }
  }

  @Test
  void tryHandsOverAndLeavesNothing() throws IOException, InterruptedException {
    try (Vpc vpc = new Vpc("try");
        StackHosts hosts = new StackHosts(vpc)) {
      hosts.laptop().upload(Path.of("deploy", "cloudformation", "try"), "/root/try");

      assertThat(hosts.run("sh try --yes"))
          .contains("is ready", "is deleted")
          .doesNotContain("cost money");

      assertThat(hosts.nodes()).isEmpty();
      assertThat(hosts.run("aws s3 ls")).isEmpty();
    }
  }

  /** A shell line that connects by the string that the command has printed. */
  private static String psql(StackHosts hosts, String said) {
    String url =
        said.lines()
            .map(String::strip)
            .filter(line -> line.startsWith("postgresql://"))
            .findFirst()
            .orElseThrow();
    return "PGPASSWORD=%s psql -XqAt '%s'".formatted(hosts.password("maindb"), url);
  }

  private static List<String> confirmed(Host client) {
    return client.run("cat /root/confirmed").lines().toList();
  }
}
