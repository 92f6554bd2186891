package io.ec2cluster.hosts;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentNavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;

/** A Spring Boot application on a host. It stores an order every 100 ms. */
final class Shop {
  /** The build makes it from {@code src/it/orders}. */
  private static final Path JAR = Path.of("target", "it", "orders", "target", "shop-1.0.jar");

  private static final String STORED = "stored ";

  private final Queue<String> log = new ConcurrentLinkedQueue<>();
  private final ConcurrentNavigableMap<Instant, String> orders = new ConcurrentSkipListMap<>();

  /** Gives a host Java, the command and the application. */
  static void install(Host home) {
    home.upload(JAR, "/srv/shop.jar");
    home.upload(Program.deb(), "/srv/ec2cluster.deb");
    home.run("apt-get -qq install /srv/ec2cluster.deb");
  }

  /** Starts it, and waits for its first order. */
  Shop(Host home, String arguments) {
    Process shop =
        home.start(
            "APP_PASSWORD=%s exec java -XX:TieredStopAtLevel=1 -jar /srv/shop.jar %s 2>&1"
                .formatted(Stack.APPLICATION_PASSWORD, arguments));
    new Thread(() -> shop.inputReader(UTF_8).lines().forEach(this::note)).start();
    awaitOrderAfter(Instant.now());
  }

  private void note(String line) {
    if (line.startsWith(STORED)) {
      orders.put(Instant.now(), line.substring(STORED.length()));
    } else if (!line.startsWith("\t")) {
      log.add(line);
    }
  }

  /** Returns when the first order after a moment was confirmed. */
  Instant awaitOrderAfter(Instant moment) {
    Await.until(() -> assertThat(orders.tailMap(moment)).as("%s", log).isNotEmpty());
    return orders.tailMap(moment).firstKey();
  }

  void awaitOrderAt(Host primary) {
    Await.until(
        () -> assertThat(log.toString()).contains("the primary is now " + primary.instanceId()));
    awaitOrderAfter(Instant.now());
  }

  List<String> ordersSince(Instant moment) {
    return List.copyOf(orders.tailMap(moment).values());
  }
}
