package com.example;

import io.ec2cluster.Ec2Cluster;
import java.nio.file.Path;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;

/** Takes part in the election of a file, and connects to a URL. */
public class Main {
  public static void main(String[] args) throws InterruptedException {
    try (var cluster = Ec2Cluster.builder().configuration(Path.of(args[0])).build();
        var election = cluster.election("billing").start()) {
      System.out.println("leads: " + election.awaitLeadership(Duration.ofSeconds(30)).isPresent());
    }
    try (var _ = DriverManager.getConnection(args[1])) {
      System.out.println("connected");
    } catch (SQLException failed) {
      System.out.println(failed.getMessage());
    }
  }
}
