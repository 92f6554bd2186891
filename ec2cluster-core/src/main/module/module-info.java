/**
 * What every engine stands on. The module is open, because libraries read its records and
 * resources, and our engines use its internal packages. The libraries of AWS may be missing. They
 * are automatic modules, like Mustache, and whoever requires one of those gets all.
 */
open module io.ec2cluster.core {
  requires com.fasterxml.jackson.core;
  requires com.fasterxml.jackson.dataformat.yaml;
  requires com.fasterxml.jackson.jr.ob;
  requires com.github.mustachejava;
  requires com.google.common;
  requires java.xml;
  requires jdk.httpserver;
  requires org.slf4j;
  requires org.yaml.snakeyaml;
  requires transitive org.jspecify;

  exports io.ec2cluster;
  exports io.ec2cluster.agent;
  exports io.ec2cluster.api;
  exports io.ec2cluster.aws;
  exports io.ec2cluster.config;
  exports io.ec2cluster.coordination;
  exports io.ec2cluster.dns;
  exports io.ec2cluster.doctor;
  exports io.ec2cluster.host;
  exports io.ec2cluster.metadata;
  exports io.ec2cluster.role;
  exports io.ec2cluster.script;
  exports io.ec2cluster.spi;
  exports io.ec2cluster.testing;

  uses io.ec2cluster.spi.EngineModule;

  provides io.ec2cluster.spi.EngineModule with
      io.ec2cluster.script.ScriptEngine;
}
