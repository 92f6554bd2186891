package com.example.mariadb;

import io.ec2cluster.spi.EngineNode;
import io.ec2cluster.spi.OperationContext;
import io.ec2cluster.spi.RoleEngine;

public final class MariaDbEngine implements RoleEngine {
  @Override
  public String id() {
    return "mariadb";
  }

  @Override
  public String summary() {
    return "MariaDB with asynchronous replicas";
  }

  @Override
  public Class<? extends Record> settings() {
    return MariaDbSettings.class;
  }

  @Override
  public EngineNode node(OperationContext context) {
    MariaDbSettings settings = context.settings(MariaDbSettings.class);
    Server server = new Server(context, settings, settings.dataDirectory().toAbsolutePath());
    return new MariaDbNode(server, new Client(context, settings));
  }
}
