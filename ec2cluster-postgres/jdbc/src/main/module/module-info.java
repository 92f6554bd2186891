/** The JDBC driver. The module is open, because pgjdbc and pools create its classes by name. */
open module io.ec2cluster.jdbc {
  requires transitive java.sql;
  requires transitive org.postgresql.jdbc;
  requires com.fasterxml.jackson.core;
  requires com.fasterxml.jackson.jr.ob;
  requires java.naming;
  requires org.slf4j;
  requires static org.jspecify;

  exports io.ec2cluster.postgres;

  provides java.sql.Driver with
      io.ec2cluster.postgres.Driver;
}
