/** etcd in an Auto Scaling group. The module is open, because core reads its records. */
open module io.ec2cluster.etcd {
  requires transitive io.ec2cluster.core;
  requires com.fasterxml.jackson.core;
  requires com.fasterxml.jackson.jr.ob;
  requires com.google.common;
  requires java.net.http;
  requires org.slf4j;
  requires software.amazon.awssdk.services.autoscaling;
  requires software.amazon.awssdk.services.dynamodb;
  requires software.amazon.awssdk.services.ec2;

  exports io.ec2cluster.etcd;

  provides io.ec2cluster.spi.EngineModule with
      io.ec2cluster.etcd.EtcdModule;
}
