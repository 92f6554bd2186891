package com.example;

import org.springframework.boot.*;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;
import org.springframework.dao.DataAccessException;
import org.springframework.jdbc.core.JdbcTemplate;

@SpringBootApplication
public class Shop {
  @Bean
  CommandLineRunner orders(JdbcTemplate sql) {
    return args -> {
      sql.execute("create table if not exists orders (id bigint primary key)");
      for (long id = System.currentTimeMillis(); ; Thread.sleep(100)) {
        try {
          sql.update("insert into orders values (?) on conflict do nothing", id);
          System.out.println("stored " + id++);
        } catch (DataAccessException failed) {
          System.out.println("trying again: " + failed.getMessage());
        }
      }
    };
  }

  public static void main(String[] args) {
    SpringApplication.run(Shop.class, args);
  }
}
