/** Postgres and its JDBC driver. The module is open, because core reads its records. */
open module io.ec2cluster.postgres {
  requires transitive io.ec2cluster.core;
  requires transitive java.sql;
  requires transitive org.postgresql.jdbc;
  requires com.fasterxml.jackson.core;
  requires com.google.common;
  requires java.naming;
  requires org.slf4j;

  exports io.ec2cluster.postgres;

  provides io.ec2cluster.spi.EngineModule with
      io.ec2cluster.postgres.PostgresEngine;
  provides java.sql.Driver with
      io.ec2cluster.postgres.Driver;
}
