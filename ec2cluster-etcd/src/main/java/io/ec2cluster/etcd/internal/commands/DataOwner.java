package io.ec2cluster.etcd.internal.commands;

import io.ec2cluster.RefusedException;
import io.ec2cluster.dns.DnsName;
import io.ec2cluster.etcd.internal.api.EtcdId;
import io.ec2cluster.etcd.internal.cluster.FoundingRecord;
import io.ec2cluster.etcd.internal.node.NodeFactory;
import io.ec2cluster.etcd.internal.server.EtcdDirectory;
import io.ec2cluster.spi.OperationContext;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Keeps a command from acting on the etcd of another cluster. The data holds its cluster's id, and
 * the founding records say which name that id has. Only the names under which this node has taken
 * its lock before are looked up, so usually no request is made.
 */
public final class DataOwner {
  private DataOwner() {}

  /** Refuses if the data directory belongs to another cluster than the named one. */
  public static void requireNotForeign(OperationContext context) throws InterruptedException {
    NodeFactory factory = new NodeFactory(context);
    List<String> others = otherNames(context, factory);
    Path directory = factory.settings().dataDirectory();
    Optional<EtcdId> found = others.isEmpty() ? Optional.empty() : clusterOf(context, directory);
    if (found.isEmpty()) {
      return;
    }
    for (String other : others) {
      if (isFounded(factory, other, found) && !isFounded(factory, factory.cluster(), found)) {
        throw new RefusedException(
            ("the data in %1$s belongs to cluster '%2$s', not to '%3$s'. Correct --cluster or"
                    + " 'cluster' in the configuration, or run this on a member of '%3$s'. To give"
                    + " this node to another cluster, run 'ec2cluster --cluster %2$s etcd leave',"
                    + " then move the directory away")
                .formatted(directory, other, factory.cluster()));
      }
    }
  }

  private static boolean isFounded(NodeFactory factory, String name, Optional<EtcdId> id) {
    return factory.storedFounding(name).read().map(FoundingRecord::cluster).equals(id);
  }

  /** The id of the cluster whose data a directory holds; empty without readable data. */
  static Optional<EtcdId> clusterOf(OperationContext context, Path directory) {
    return new EtcdDirectory(directory, context.time()).findCluster();
  }

  /** The lock files are called etcd-CLUSTER-INSTANCE.lock, and are never deleted. */
  private static List<String> otherNames(OperationContext context, NodeFactory factory) {
    String start = "etcd-";
    String end =
        String.valueOf(factory.nodeFile("lock").getFileName())
            .substring(start.length() + factory.cluster().length());
    try (Stream<Path> files = Files.list(context.stateDirectory())) {
      return files
          .map(file -> String.valueOf(file.getFileName()))
          .filter(name -> name.startsWith(start))
          .map(name -> name.substring(start.length()))
          .filter(name -> name.endsWith(end))
          .map(name -> name.substring(0, name.length() - end.length()))
          .filter(name -> DnsName.isLabel(name) && !name.equals(factory.cluster()))
          .sorted()
          .toList();
    } catch (IOException | UncheckedIOException none) {
      return List.of();
    }
  }
}
