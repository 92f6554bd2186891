module shop {
  requires io.ec2cluster.core;
  requires java.sql;
}
