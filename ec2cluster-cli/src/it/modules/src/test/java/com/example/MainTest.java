package com.example;

import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpServer;
import java.io.File;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The driver and an election, with all of Maven's jars on the module path. */
class MainTest {
  private final List<String> path =
      Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
          .filter(entry -> !entry.matches(".*(/org/(junit|opentest4j|apiguardian)/.*|test-classes)"))
          .toList();

  @Test
  void anElectionNeedsLessThan20Megabytes() {
    long size =
        path.stream()
            .filter(entry -> !entry.matches(".*/(ec2cluster-jdbc|postgresql)-[^/]*jar"))
            .mapToLong(entry -> new File(entry).length())
            .sum();

    System.out.println("the jars of an election have " + size + " bytes");
    assertTrue(size < 20_000_000, size + " bytes in " + path);
  }

  /** The stand-in is an empty table that accepts every write. */
  @Test
  void itLeadsOnAwsAndFindsTheDriver(@TempDir Path folder) throws Exception {
    HttpServer dynamoDb = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
    dynamoDb.createContext("/", request -> {
      request.getRequestBody().readAllBytes();
      request.sendResponseHeaders(200, 2);
      request.getResponseBody().write("{}".getBytes());
      request.close();
    });
    dynamoDb.start();
    ProcessBuilder java =
        new ProcessBuilder(
            System.getProperty("java.home") + "/bin/java",
            "-p", String.join(File.pathSeparator, path),
            "-m", "shop/com.example.Main",
            Files.writeString(folder.resolve("cluster.yaml"), "cluster: shop\n").toString(),
            "jdbc:ec2cluster:postgresql://127.0.0.1:1/app?loginTimeout=1");
    java.environment().keySet().removeIf(name -> name.matches("(AWS|EC2CLUSTER)_.*"));
    java.environment().putAll(Map.of(
        "AWS_ENDPOINT_URL", "http://127.0.0.1:" + dynamoDb.getAddress().getPort(),
        "AWS_EC2_METADATA_DISABLED", "true",
        "AWS_REGION", "eu-west-1",
        "AWS_ACCESS_KEY_ID", "test",
        "AWS_SECRET_ACCESS_KEY", "test"));

    try {
      String said = new String(java.redirectErrorStream(true).start().getInputStream().readAllBytes());

      assertTrue(said.contains("leads: true"), said);
      assertTrue(said.contains("no agent of the cluster answers"), said);
    } finally {
      dynamoDb.stop(0);
    }
  }
}
