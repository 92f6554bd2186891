package io.ec2cluster.postgres.internal.pooler;

import com.google.common.base.Suppliers;
import io.ec2cluster.host.Machine;
import io.ec2cluster.host.OwnedFiles;
import io.ec2cluster.postgres.internal.connection.ServerConnection;
import io.ec2cluster.postgres.internal.server.Server;
import io.ec2cluster.spi.Member;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The folder of the built-in PgBouncer, which only the server's user can enter. */
final class PoolerFiles {
  static final String MAIN = "pgbouncer.ini";
  static final String DATABASES = "databases.ini";
  static final String TLS = "tls.ini";
  static final String SIZE = "size.ini";
  static final String USERS = "users.txt";
  static final String HBA = "hba.conf";
  static final String PID = "pgbouncer.pid";
  static final String LOG = "pgbouncer.log";

  /** Empty unless the entries lead to another cluster. */
  static final String FOREIGN_TLS = "foreign-tls.ini";

  /** The primary's rules, as it has last loaded them. */
  static final String RULES = "rules";

  /** The {@link PoolerAccess#premises} of its connections to the primary. */
  static final String PREMISES = "premises";

  /** Exists from before a file is changed until PgBouncer has read it. */
  static final String UNREAD = "unread";

  private static final String RUN = "/run/postgresql";
  private static final Pattern ENTRY = Pattern.compile("(?m)^(\\S++) = (.*+)$");

  /** One of the agent's threads changes the entries' address, and another their names. */
  private static final Object ENTRIES = new Object();

  private final Server server;
  private final Supplier<Path> folder = Suppliers.memoize(this::findFolder);

  PoolerFiles(Server server) {
    this.server = server;
  }

  /** Whether systemd runs it. Nodes on loopback addresses would share the unit's name. */
  boolean hasUnit() {
    Machine machine = server.machine();
    return machine.privileged() && machine.systemdRuns() && !server.serverSettings().isLoopback();
  }

  /** That of the unit and its folder. A machine may have the members of several clusters. */
  String name() {
    int port = server.layout().port();
    return "ec2cluster-pooler" + (port == 5432 ? "" : "-" + port);
  }

  Path folder() {
    return folder.get();
  }

  /** In memory where possible: a full disk then holds up nothing, and nothing outlasts a boot. */
  private Path findFolder() {
    Path data = server.layout().dataDirectory();
    return hasUnit()
        ? server.machine().at(RUN).resolve(name())
        : data.resolveSibling(data.getFileName() + ".pooler");
  }

  Path path(String name) {
    return folder().resolve(name);
  }

  boolean exists(String name) {
    return Files.exists(path(name));
  }

  /** Empty if there is no such file. */
  String read(String name) {
    return OwnedFiles.readVerbatim(path(name));
  }

  void write(String name, String text) {
    synchronized (ENTRIES) {
      if (!Files.isDirectory(folder())) {
        server.files().createDirectory(folder());
      }
    }
    server.files().write(path(name), text);
  }

  /** Writes a file that PgBouncer has to read, if it differs. */
  void update(String name, String text) {
    if (!exists(name) || !read(name).equals(text)) {
      write(UNREAD, "");
      write(name, text);
    }
  }

  void delete(String name) {
    OwnedFiles.deleteTree(path(name));
  }

  private List<String> databases() {
    return ENTRY.matcher(read(DATABASES)).results().map(entry -> entry.group(1)).toList();
  }

  /** Changes the names of the entries, once they have an address. */
  void serve(Collection<String> databases) {
    synchronized (ENTRIES) {
      address().ifPresent(address -> update(DATABASES, entries(databases, address)));
    }
  }

  /** PgBouncer does not start without a file that it includes. */
  void provideForeignTls() {
    synchronized (ENTRIES) {
      if (!exists(FOREIGN_TLS)) {
        write(FOREIGN_TLS, "");
      }
    }
  }

  /** Changes the address of the entries and the TLS for it, and returns whether either differed. */
  boolean pointAt(Member primary, String foreignTls) {
    synchronized (ENTRIES) {
      if (leadsTo(primary) && read(FOREIGN_TLS).equals(foreignTls)) {
        return false;
      }
      write(FOREIGN_TLS, foreignTls);
      write(DATABASES, entries(databases(), address(primary)));
      return true;
    }
  }

  boolean leadsTo(Member primary) {
    return address().equals(Optional.of(address(primary)));
  }

  /** When the entries were last changed. */
  Instant changed() {
    return Instant.ofEpochMilli(path(DATABASES).toFile().lastModified());
  }

  private Optional<String> address() {
    return ENTRY.matcher(read(DATABASES)).results().map(entry -> entry.group(2)).findFirst();
  }

  private static String address(Member primary) {
    return "host=" + primary.host() + " port=" + primary.port();
  }

  /**
   * There is always one entry, which shows at the console where all of them lead. Despite their
   * documentation, 1.18 and 1.24 take no name in quotes. The fallback serves such a database.
   */
  private static String entries(Collection<String> databases, String address) {
    return Stream.concat(Stream.of(ServerConnection.DATABASE), databases.stream())
        .map(name -> (name.matches("[\\w.-]+") ? name : "*") + " = " + address + "\n")
        .distinct()
        .collect(Collectors.joining());
  }
}
