/** The scaling of RDS replicas. The module is open, because core reads its records. */
open module io.ec2cluster.rds {
  requires transitive io.ec2cluster.core;
  requires com.google.common;
  requires java.sql;
  requires org.postgresql.jdbc;
  requires software.amazon.awssdk.services.cloudwatch;
  requires software.amazon.awssdk.services.rds;

  exports io.ec2cluster.rds;

  provides io.ec2cluster.spi.EngineModule with
      io.ec2cluster.rds.RdsModule;
}
