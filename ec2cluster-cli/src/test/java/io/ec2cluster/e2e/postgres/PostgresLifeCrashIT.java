package io.ec2cluster.e2e.postgres;

import io.ec2cluster.e2e.postgres.PostgresNodes.BackEnd;
import io.ec2cluster.e2e.postgres.PostgresNodes.Node;
import io.ec2cluster.e2e.support.LifecycleCrashes;
import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;

/** The life of Postgres without its handovers. */
@Tag("ci")
public class PostgresLifeCrashIT extends LifecycleCrashes<Node> {
  @Override
  public Cluster<Node> newCluster() throws IOException {
    PostgresNodes nodes = new PostgresNodes(BackEnd.localWithRemote());
    return new Cluster<>(nodes, List.of(nodes.node(11), nodes.node(12), nodes.node(13)));
  }

  @Override
  public Stream<DynamicTest> operations() {
    return otherOperations();
  }
}
