package com.example;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.api.Test;
import redis.clients.jedis.json.DefaultGsonObjectMapper;
import software.amazon.awssdk.auth.credentials.AnonymousCredentialsProvider;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.dynamodb.DynamoDbAsyncClient;
import software.amazon.awssdk.services.elasticloadbalancing.ElasticLoadBalancingClient;

/** The application uses more of ec2cluster's libraries than ec2cluster does. */
class OwnLibrariesTest {
  @Test
  void clientsOfAwsFindTheirHttpImplementations() {
    var nobody = AnonymousCredentialsProvider.create();
    try (var async =
            DynamoDbAsyncClient.builder()
                .region(Region.EU_WEST_1)
                .credentialsProvider(nobody)
                .build();
        var classic =
            ElasticLoadBalancingClient.builder()
                .region(Region.EU_WEST_1)
                .credentialsProvider(nobody)
                .build()) {
      assertEquals("dynamodb", async.serviceName());
      assertEquals("elasticloadbalancing", classic.serviceName());
    }
  }

  @Test
  void jedisWritesJson() {
    assertEquals("[1]", new DefaultGsonObjectMapper().toJson(List.of(1)));
  }
}
