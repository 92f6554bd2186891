package io.ec2cluster.hosts;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What is no member: the manual's Spring Boot application, and the command on its host. */
@OnHosts
@Timeout(600)
class OutsideIT {
  /** The build makes it from {@code src/it/spring}. */
  private static final Path SHOP = Path.of("target", "it", "spring", "target", "shop-1.0.jar");

  private final List<String> output = new CopyOnWriteArrayList<>();

  @Test
  @Tag("full")
  void theApplicationKeepsWritingThroughADeadMachineAndAHandover()
      throws IOException, InterruptedException {
    try (Vpc vpc = new Vpc("outside")) {
      Stack stack = Stack.of(vpc, Engine.POSTGRES, Program.deb());
      Cluster cluster =
          new Cluster(vpc, Engine.POSTGRES, Stack.NAME, stack.launch(Engine.POSTGRES.dataFolder));
      Host home = vpc.launch("shop");
      start(home);
      Host first = cluster.awaitAll();
      awaitOrdersAt(first);
      Await.until(
          () ->
              assertThat(home.attempt("ec2cluster status && ec2cluster failover").toString())
                  .contains("no member", "healthy", "would take over after")
                  .doesNotContain(home.instanceId()));

      first.cutPower();
      Host second = cluster.awaitSuccessorOf(first);
      awaitOrdersAt(second);
      cluster.awaitFailover();
      int beforeHandover = output.size();
      second.run("ec2cluster handover");
      Host third = cluster.awaitSuccessorOf(first, second);
      awaitOrdersAt(third);

      List<String> stored = stored(output.stream().skip(beforeHandover).toList());
      assertThat(third.run("sudo -iu postgres psql -At -c 'select id from orders' app").lines())
          .containsAll(stored);
      assertThat(output.stream().filter(line -> line.startsWith("the primary is")).distinct())
          .hasSize(3);
    }
  }

  private void start(Host home) {
    home.upload(SHOP, "/srv/shop.jar");
    home.upload(Program.deb(), "/srv/ec2cluster.deb");
    home.run("apt-get -qq install /srv/ec2cluster.deb");
    home.write(
        "/etc/ec2cluster/config.yaml",
        """
        cluster: maindb
        dns: {zone-id: %s, primary-name: primary.maindb.%2$s, replica-name: replica.maindb.%2$s}
        """
            .formatted(Vpc.ZONE_ID, Vpc.ZONE));
    home.run("cp /etc/ec2cluster/config.yaml /srv/maindb.yaml");
    home.run("echo 'engine: postgres' >>/etc/ec2cluster/config.yaml");
    Process shop =
        home.start(
            "APP_PASSWORD=%s exec java -XX:TieredStopAtLevel=1 -jar /srv/shop.jar --cluster.file=/srv/maindb.yaml 2>&1"
                .formatted(Stack.APPLICATION_PASSWORD));
    new Thread(() -> shop.inputReader(UTF_8).lines().forEach(output::add)).start();
  }

  private void awaitOrdersAt(Host primary) {
    Await.until(() -> assertThat(output).contains("the primary is " + primary.address()));
    int before = stored(output).size();
    Await.until(() -> assertThat(stored(output)).as("%s", output).hasSizeGreaterThan(before + 2));
  }

  private static List<String> stored(List<String> lines) {
    return lines.stream()
        .filter(line -> line.startsWith("stored "))
        .map(line -> line.substring("stored ".length()))
        .toList();
  }
}
