package com.example;

import io.ec2cluster.Ec2Cluster;
import io.ec2cluster.api.Election;
import java.nio.file.Path;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;

@SpringBootApplication
public class Shop {
  @Bean
  Ec2Cluster cluster(@Value("${shop.cluster-file}") String file) {
    return Ec2Cluster.builder().configuration(Path.of(file)).build();
  }

  @Bean
  Election billing(Ec2Cluster cluster) {
    return cluster.election("billing")
        .onGained(term -> System.out.println("start billing"))
        .onLost(() -> System.out.println("stop billing"))
        .start();
  }

  public static void main(String[] args) {
    SpringApplication.run(Shop.class, args);
  }
}
