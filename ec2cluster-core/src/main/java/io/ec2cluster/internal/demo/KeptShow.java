package io.ec2cluster.internal.demo;

import com.google.common.collect.ImmutableMap;
import io.ec2cluster.internal.os.file.FileAccess;
import io.ec2cluster.spi.OperationContext;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.stream.Stream;

/**
 * Sets up a cluster to develop against: with agents, failover, a user, and ports that stay the
 * same.
 */
final class KeptShow implements DemoShow {
  private final OperationContext context;
  private final DemoCluster cluster;
  private final DemoServers servers;
  private final DemoApplication application;
  private final DemoPlay play;
  private final DemoApplication.Ports ports;
  private final DemoGuide guide;

  KeptShow(
      OperationContext context,
      DemoCluster cluster,
      DemoServers servers,
      DemoApplication application,
      DemoPlay play) {
    this.context = context;
    this.servers = servers;
    this.application = application;
    this.play = play;
    this.ports =
        ports(
            context, application.port(), cluster.nodes().stream().map(DemoNode::address).toList());
    this.cluster = cluster.withPort(ports.of(application.port()));
    this.guide = new DemoGuide(cluster);
  }

  /**
   * All ports move with the first, because another demo that is starting has opened only that one.
   */
  private static DemoApplication.Ports ports(
      OperationContext context, int first, List<String> nodes) {
    List<String> addresses = Stream.concat(nodes.stream(), Stream.of(NameProxy.ADDRESS)).toList();
    int shift = choose(context, first, addresses) - first;
    Map<Integer, Integer> chosen = new HashMap<>();
    return new DemoApplication.Ports(
        nodes,
        usual -> chosen.computeIfAbsent(usual, any -> choose(context, usual + shift, addresses)));
  }

  private static int choose(OperationContext context, int usual, List<String> addresses) {
    int port = DemoAddresses.portNear(usual, addresses);
    if (port != usual) {
      context.progress().progress("port %d is in use, so the demo takes %d".formatted(usual, port));
    }
    return port;
  }

  @Override
  public void run() throws InterruptedException {
    int writers = ports.of(application.port());
    int readers = ports.of(application.port() + 1);
    int agents = ports.of(application.agentPort());
    RoleShow show = new RoleShow(context, cluster, servers, play, OptionalInt.of(agents));
    show.prepare();
    configure(agents);
    new DemoProcesses(cluster, context.time()).startProxy(writers, readers);
    show.elect();
    Map<String, String> urls =
        ImmutableMap.<String, String>builder()
            .putAll(
                application.urls(
                    NameProxy.ADDRESS + ":" + writers, NameProxy.ADDRESS + ":" + readers, ports))
            .put("page", "http://%s:%d/overview".formatted(ports.addresses().get(0), agents))
            .buildOrThrow();
    guide.writeEnvironment(urls);
    show.startAgents(guide.inEnvironment()).awaitHealth(cluster.nodes().get(0));
    guide.write(urls);
  }

  @Override
  public void failOver() throws InterruptedException {
    new TakeoverShow(context, cluster, play).run();
  }

  /** Is asked only after a failure, because a complete demo has its guide. */
  @Override
  public void sayHowToLook() {
    context.progress().progress("the nodes' logs are in " + cluster.directory());
  }

  private void configure(int agentPort) {
    Path password = cluster.directory().resolve("app.password");
    DemoDirectory.write(password, DemoApplication.PASSWORD + "\n");
    FileAccess.run(
        "protecting",
        password,
        () ->
            Files.setPosixFilePermissions(password, PosixFilePermissions.fromString("rw-------")));
    Path store = cluster.directory().resolve("config");
    FileAccess.run("creating", store, () -> Files.createDirectory(store));
    for (DemoNode node : cluster.nodes()) {
      Map<String, Object> section = new LinkedHashMap<>(servers.section(node));
      section.putAll(application.keys(node.address(), password, ports));
      Map<String, Object> core = new LinkedHashMap<>(DemoProcesses.agentKeys(node, agentPort));
      core.put("cluster-config", store.toString());
      cluster.configure(node, section, core);
    }
  }
}
