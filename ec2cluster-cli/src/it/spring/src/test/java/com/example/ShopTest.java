package com.example;

import static org.junit.jupiter.api.Assertions.*;

import io.ec2cluster.api.Election;
import io.ec2cluster.junit.LocalCluster;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.test.context.*;

@SpringBootTest
@DirtiesContext
class ShopTest {
  @RegisterExtension static LocalCluster cluster = LocalCluster.postgres();

  @DynamicPropertySource
  static void useTheCluster(DynamicPropertyRegistry properties) {
    properties.add("spring.datasource.url", cluster::jdbcUrl);
    properties.add("shop.cluster-file", () -> cluster.configuration().toString());
  }

  @Test
  void survivesACrash(@Autowired JdbcTemplate sql, @Autowired Election billing) {
    sql.execute("create table orders as select 1 as id");
    cluster.killPrimary();
    sql.update("insert into orders values (2)");
    assertEquals(2, sql.queryForObject("select count(*) from orders", Integer.class));
    assertTrue(billing.isLeader());
  }
}
