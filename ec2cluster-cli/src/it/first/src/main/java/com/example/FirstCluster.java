package com.example;

import io.ec2cluster.Ec2Cluster;
import io.ec2cluster.config.*;
import io.ec2cluster.metadata.InstanceMetadata;
import io.ec2cluster.spi.EngineCatalog;
import java.nio.file.*;
import java.util.*;

public class FirstCluster {
  public static void main(String[] args) throws Exception {
    Path folder = Files.createTempDirectory("first-cluster");
    try (Ec2Cluster first = start(folder, "i-1", "127.0.0.31");
        Ec2Cluster second = start(folder, "i-2", "127.0.0.32")) {
      awaitCandidate(first, "i-2"); // without one, a crashed primary is restarted in place
      Files.delete(folder.resolve("i-1/crontab")); // this engine's crash
      awaitCandidate(second, "i-1"); // i-2 has taken over, and i-1 is back as its replica
      System.out.println("after the crash of i-1, i-2 has: " + jobs(second));

      second.node().handover().orThrow();
      System.out.println("after the handover, i-1 has: " + jobs(first));
    } // close() is a planned stop of the agent, which causes no takeover
  }

  /** Waits until this replica would take over. */
  static void awaitCandidate(Ec2Cluster cluster, String id) throws InterruptedException {
    for (int tries = 0; !cluster.node().failover().next().equals(Optional.of(id)); tries++) {
      if (tries == 300) {
        throw new IllegalStateException(id + " would not take over: " + cluster.node().failover());
      }
      Thread.sleep(200);
    }
  }

  static String jobs(Ec2Cluster cluster) {
    return cluster.ask("cron", "jobs", new NoSettings()).text();
  }

  static Ec2Cluster start(Path folder, String id, String address) throws Exception {
    Path home = Files.createDirectory(folder.resolve(id));
    Path jobs = Files.writeString(home.resolve("jobs"), "@daily root /opt/report\n");
    Ec2Cluster cluster = Ec2Cluster.builder()
        .catalog(EngineCatalog.of(new CronEngine()))
        .engineSettings("cron", new CronEngine.Settings(jobs, home.resolve("crontab")))
        .settings(ClusterSettings.builder("jobs").local(folder)
            .primaryName("primary.example.com").replicaName("replica.example.com")
            .failover(ClusterSettings.FailoverPolicy.AUTOMATIC).agentListen(address + ":18010", false)
            .build())
        .metadata(() -> InstanceMetadata.of(Map.of("instance-id", id, "local-ipv4", address)))
        .build();
    System.out.println(id + " is the " + cluster.node().init().orThrow().role().orElseThrow());
    new Thread(() -> cluster.agent(List.of("cron"))).start();
    return cluster;
  }
}
