package com.example.mariadb;

import io.ec2cluster.Time;
import io.ec2cluster.dns.DnsName;
import io.ec2cluster.host.OwnedFiles;
import io.ec2cluster.role.Role;
import io.ec2cluster.role.RoleNames;
import io.ec2cluster.spi.*;
import io.ec2cluster.testing.FakeOperationContext;
import io.ec2cluster.testing.contract.RoleEngineContract;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.*;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.io.TempDir;

/** Real servers: this node's at 127.0.0.1, and at 127.0.0.2 the primary that it follows. */
class MariaDbEngineTest extends RoleEngineContract {
  private static final String PASSWORD = "it's a \\ secret";
  private static final int THIS = 1;
  private static final int OTHER = 2;

  private final Path folder;
  private final int port;

  MariaDbEngineTest(@TempDir Path folder) throws IOException {
    this.folder = folder;
    Files.writeString(folder.resolve("password"), PASSWORD);
    Files.createDirectory(folder.resolve("node" + THIS));
    Files.createDirectory(folder.resolve("node" + OTHER));
    try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      this.port = free.getLocalPort();
    }
  }

  @AfterEach
  void stopTheOther() {
    run(OTHER, EngineNode::stop);
  }

  @Override
  protected RoleEngine module() {
    return new MariaDbEngine();
  }

  @Override
  protected String section() {
    return "{password-file: /etc/ec2cluster/password}";
  }

  @Override
  protected Map<String, String> refusedSections() {
    return Map.of("{password-file: /a, port: 0}", "port");
  }

  @Override
  protected FakeOperationContext context() {
    return context(THIS);
  }

  /** The other primary is started when a replica first needs it. */
  @Override
  protected Assignment assignment(Role role) {
    if (role == Role.PRIMARY) {
      return assignment(role, THIS);
    }
    become(OTHER, assignment(Role.PRIMARY, OTHER));
    return assignment(role, OTHER);
  }

  /** A handover to the other node. */
  @Override
  protected void resign() {
    stopTheOther();
    OwnedFiles.deleteTree(folder.resolve("node" + OTHER + "/data"));
    become(OTHER, assignment(Role.REPLICA, THIS));
    super.resign();
    run(OTHER, node -> node.promote(() -> assignment(Role.PRIMARY, OTHER)));
  }

  @Override
  protected Path kept() {
    return folder.resolve("node" + THIS);
  }

  @Override
  protected boolean isVolatile(String file) {
    return file.startsWith("data/") && !file.equals("data/role");
  }

  @Override
  protected List<String> secrets() {
    return List.of(PASSWORD);
  }

  @Override
  protected int disturbances() {
    return 1;
  }

  private FakeOperationContext context(int node) {
    return FakeOperationContext.builder()
        .metadata(Map.of("instance-id", "i-" + node, "local-ipv4", "127.0.0." + node))
        .section(
            new MariaDbSettings(
                folder.resolve("node" + node + "/data"),
                port,
                System.getProperty("user.name"),
                folder.resolve("password"),
                List.of("--innodb-log-file-size=4M", "--innodb-buffer-pool-size=16M")))
        .realCommands()
        .time(Time.system())
        .build();
  }

  private Assignment assignment(Role role, int primary) {
    Duration ttl = Duration.ofSeconds(60);
    return new Assignment(
        role,
        1,
        role == Role.PRIMARY,
        new RoleNames(DnsName.of("primary.example.com"), Optional.empty(), ttl, ttl),
        new PrimaryLocation(
            "i-" + primary, "127.0.0." + primary, port, Optional.empty(), Optional.empty()));
  }

  private void become(int number, Assignment assignment) {
    run(number, node -> node.prepare(assignment.role(), () -> assignment));
    run(number, node -> node.start(assignment.role(), () -> assignment));
  }

  private void run(int number, Function<EngineNode, List<Step>> steps) {
    FakeOperationContext context = context(number);
    context.run(Plan.builder().steps(steps.apply(module().node(context))).build()).orThrow();
  }
}
