package io.ec2cluster.e2e.support;

import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.internal.os.process.ProcessCommands;
import io.ec2cluster.internal.os.threads.Interruptible;
import io.ec2cluster.internal.os.tls.Pem;
import io.ec2cluster.spi.Command;
import io.ec2cluster.spi.CommandResult;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** What the tests of a cluster's own certificate authority share. */
public final class Authority {
  public static final String PRIMARY = "primary.maindb.example.com";
  public static final String SETTING = "certificates: {authority: \"secretsmanager:authority\"}";

  private Authority() {}

  /** Adds the setting to a node's file. */
  public static void turnOn(LifecycleNodes.Member node) throws IOException {
    Files.writeString(
        node.folder().resolve("config.yaml"), SETTING + "\n", StandardOpenOption.APPEND);
  }

  public static Path secret(LifecycleNodes<?> nodes) {
    return nodes.folder().resolve("cloud/secretsmanager/authority");
  }

  /** Prints its certificate into a file, as a machine that has neither metadata nor an engine. */
  public static Path printed(LifecycleNodes<?> nodes) throws IOException {
    Path file =
        Files.writeString(
            nodes.folder().resolve("laptop.yaml"),
            "{cloud: local, dns: {zone: example.com}, local-dir: '%s/cloud', certificates: {authority: 'secretsmanager:authority'}}"
                .formatted(nodes.folder()));
    try (Tool tool = new Tool(Files.createDirectory(nodes.folder().resolve("laptop")), Map.of())) {
      ToolResult result =
          tool.start(List.of("--config", file.toString(), "certificates", "authority")).await();
      return Files.writeString(nodes.folder().resolve("authority.pem"), result.expect(0).output());
    }
  }

  /** The certificate that a server shows to a strict client of the primary name. */
  public static String shown(Path authority, String address, int port, String... more) {
    List<String> words =
        new ArrayList<>(List.of("openssl", "s_client", "-x509_strict", "-verify_return_error"));
    words.addAll(List.of("-verify_hostname", PRIMARY, "-CAfile", authority.toString()));
    words.addAll(List.of("-connect", address + ":" + port));
    words.addAll(List.of(more));
    return new Pem(run(words)).certificates().get(0).getSerialNumber().toString();
  }

  /** The output of a client that has to succeed. */
  public static String run(List<String> words) {
    CommandResult result =
        Interruptible.ask(
            () -> new ProcessCommands(System.getenv()).run(Command.of(words).withWholeOutput()));
    assertThat(result.succeeded()).as(result.lastWords(5)).isTrue();
    return result.output().strip();
  }
}
