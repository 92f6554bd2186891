package io.ec2cluster.junit;

import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Three real servers with automatic failover on this machine, as {@code ec2cluster demo --keep}
 * starts them.
 *
 * <pre>{@code
 * @RegisterExtension static LocalCluster cluster = LocalCluster.postgres();
 * }</pre>
 *
 * <p>In a static field it serves all tests of the class, and otherwise each test gets a new one.
 * Afterwards its processes are ended and its files deleted, also if this JVM is killed. Without
 * JUnit, it starts at its first use and ends with {@link #close}. It needs Linux, but neither root
 * nor AWS. Thread-safe.
 *
 * <p>Every method throws {@link IllegalStateException}, with the program's output, if it fails.
 */
public final class LocalCluster implements BeforeAllCallback, BeforeEachCallback, AutoCloseable {
  private static final ExtensionContext.Namespace OWN =
      ExtensionContext.Namespace.create(LocalCluster.class);

  private final String engine;
  private Optional<KeptDemo> running = Optional.empty();
  private boolean closed;

  private LocalCluster(String engine) {
    this.engine = engine;
  }

  /** Postgres, with the database {@code app}. Its owner {@code app} may create others. */
  public static LocalCluster postgres() {
    return new LocalCluster("postgres");
  }

  /** Redis, with the user {@code app}. */
  public static LocalCluster redis() {
    return new LocalCluster("redis");
  }

  /**
   * The primary's URL with user and password, {@code postgresql://…} or {@code redis://…}. It leads
   * each new connection to the primary of that moment.
   */
  public String url() {
    return demo().variable("EC2CLUSTER_DEMO_URL");
  }

  /** The same for the replicas. */
  public String readerUrl() {
    return demo().variable("EC2CLUSTER_DEMO_READER_URL");
  }

  /** For Postgres, the URL of the driver in {@code ec2cluster-jdbc}, with user and password. */
  public String jdbcUrl() {
    if (!engine.equals("postgres")) {
      throw new IllegalStateException(engine + " has no JDBC URL: use url()");
    }
    return demo().variable("EC2CLUSTER_DEMO_DRIVER_URL");
  }

  /**
   * A file for {@code Ec2Cluster.builder().configuration(…)}, with which elections and views use
   * this cluster's folder in place of AWS.
   */
  public Path configuration() {
    return demo().applicationFile();
  }

  /**
   * Kills the primary's server. Returns when a replica has taken over, and the old primary is back
   * as a replica.
   */
  public synchronized void killPrimary() {
    demo().run("demo", engine, "--kill-primary");
  }

  /**
   * Hands the primary's role over to a replica, as planned work does. Returns when that is done.
   */
  public synchronized void handover() {
    demo().awaitCandidate();
    demo().run("handover");
  }

  /** Ends the processes and deletes the files. Does nothing the second time. */
  @Override
  public synchronized void close() {
    Optional<KeptDemo> ending = running;
    running = Optional.empty();
    closed = true;
    ending.ifPresent(KeptDemo::stop);
  }

  @Override
  public void beforeAll(ExtensionContext context) {
    startFor(context);
  }

  @Override
  public void beforeEach(ExtensionContext context) {
    startFor(context);
  }

  /** The outermost context owns the cluster, because a store also answers for its parents. */
  private synchronized void startFor(ExtensionContext context) {
    ExtensionContext.Store store = context.getStore(OWN);
    if (store.get(this) == null) {
      closed = false;
      store.put(this, new Ending(this));
      var _ = demo();
    }
  }

  private synchronized KeptDemo demo() {
    if (closed) {
      throw new IllegalStateException("this cluster has been stopped");
    }
    running = running.or(() -> Optional.of(KeptDemo.start(engine)));
    return running.orElseThrow();
  }

  /**
   * JUnit closes it after all other extensions have ended, so an application stops before its
   * database. JUnit 5.12 and older know only the deprecated interface.
   */
  @SuppressWarnings("deprecation")
  private record Ending(LocalCluster cluster)
      implements ExtensionContext.Store.CloseableResource, AutoCloseable {
    @Override
    public void close() {
      cluster.close();
    }
  }
}
