package com.example;

import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.Ec2Cluster;
import io.ec2cluster.config.ClusterSettings;
import io.ec2cluster.spi.EngineCatalog;
import java.io.File;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Every engine starts on the module path. */
class ModulePathTest {
  @Test
  void allEnginesAreFoundAndReadTheirSettings() throws Exception {
    String jars =
        Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
            .filter(entry -> entry.endsWith(".jar") && !entry.endsWith("-contracts.jar"))
            .collect(Collectors.joining(File.pathSeparator));

    Process java =
        new ProcessBuilder(
                System.getProperty("java.home") + "/bin/java",
                "-p", jars,
                "--add-modules", "io.ec2cluster.core",
                "-cp", "target/test-classes",
                Engines.class.getName())
            .redirectErrorStream(true)
            .start();

    assertThat(new String(java.getInputStream().readAllBytes()))
        .contains(
            Stream.of("postgres", "redis", "rds", "etcd", "elb")
                .map(id -> id + " in module io.ec2cluster." + id)
                .toList());
  }

  static class Engines {
    public static void main(String[] args) {
      EngineCatalog catalog = EngineCatalog.discover(Engines.class.getClassLoader());
      ClusterSettings settings = ClusterSettings.builder("shop").build();
      try (Ec2Cluster cluster = Ec2Cluster.builder().settings(settings).build()) {
        for (var entry : catalog.entries()) {
          String id = entry.module().id();
          Ec2Cluster.operations(catalog, id);
          if (id.matches("postgres|redis")) {
            cluster.engineSettings(id, entry.module().settings());
          }
          System.out.println(id + " in " + entry.module().getClass().getModule());
        }
      }
    }
  }
}
