package io.ec2cluster.postgres;

import com.google.common.base.CharMatcher;
import com.google.common.collect.ImmutableMap;
import com.google.common.collect.ImmutableSet;
import io.ec2cluster.config.DataSize;
import io.ec2cluster.config.InvalidSettingException;
import io.ec2cluster.config.PasswordReference;
import io.ec2cluster.config.Setting;
import io.ec2cluster.internal.os.text.Durations;
import io.ec2cluster.internal.os.text.SafeText;
import io.ec2cluster.internal.settings.RepositoryLocation;
import io.ec2cluster.postgres.internal.format.MemorySettings;
import io.ec2cluster.postgres.internal.format.PredefinedRoles;
import io.ec2cluster.postgres.internal.format.SecondRole;
import io.ec2cluster.postgres.internal.hba.HbaLine;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * The {@code postgres} section of the configuration. Defaults come from the layout of the machine
 * where possible. The constructor throws an {@link IllegalArgumentException} that holds the
 * offending value.
 */
public record PostgresSettings(
    @Setting(
            "the data directory; by default that of the machine's only Debian cluster, or of a"
                + " package elsewhere")
        Optional<Path> dataDirectory,
    @Setting(
            "where initdb, pg_ctl and the others are; by default where the package of the data's"
                + " version puts them, else the PATH")
        Optional<Path> binDirectory,
    @Setting(
            "where postgresql.conf is; by default Debian's directory of the cluster, else the data"
                + " directory")
        Optional<Path> configDirectory,
    @Setting("the port; by default that of postgresql.conf, else 5432") Optional<Integer> port,
    @Setting(
            "the user as whom the server runs; by default the data directory's owner, else postgres"
                + " for root, else the own user")
        Optional<String> user,
    @Setting(
            "argument vector that starts the server, run as the user of this process; by default"
                + " systemctl, pg_ctlcluster or pg_ctl")
        List<String> start,
    @Setting("argument vector that stops the server; by default systemctl, pg_ctlcluster or pg_ctl")
        List<String> stop,
    @Setting(value = "the role as which replicas connect", defaultValue = "replicator")
        String replicationUser,
    @Setting(
            "file with the password of replication-user, the same on every node; by default"
                + " /etc/ec2cluster/postgres.password where it exists")
        Optional<Path> passwordFile,
    @Setting(
            "method of the pg_hba.conf lines for replication-user: scram-sha-256, md5, trust, or,"
                + " with manage: false, cert; by default scram-sha-256, or trust without a password"
                + " where the node's address is a loopback address")
        Optional<String> replicationAuth,
    @Setting("networks of those lines; by default loopback and the private networks")
        List<String> replicationFrom,
    @Setting(
            "libpq's sslmode of connections to the other members; by default verify-ca once they all have certificates, else prefer")
        Optional<String> sslmode,
    @Setting(value = "how long a connection to a server is tried", defaultValue = "20s")
        Duration connectTimeout,
    @Setting(
            value = "how long a start, a stop and the proof of a role may take",
            defaultValue = "5m")
        Duration startTimeout,
    @Setting(value = "how long the copy of the primary's data may take", defaultValue = "24h")
        Duration cloneTimeout,
    @Setting(
            value =
                "how long a new replica waits for DNS to spread the primary's name; after that it"
                    + " connects by address until the next init",
            defaultValue = "90s")
        Duration nameTimeout,
    @Setting(
            value =
                "whether ec2cluster writes settings, pg_hba.conf lines and the replication role, or"
                    + " only says what to write",
            defaultValue = "true")
        boolean manage,
    @Setting(
            value = "whether the untouched cluster that Debian's package made is moved aside",
            defaultValue = "false")
        boolean adoptPackageCluster,
    @Setting(
            value = "how far behind its primary a replica may be when it joins",
            defaultValue = "16MiB")
        DataSize maxLag,
    @Setting(value = "whether a founding primary may make an empty cluster", defaultValue = "true")
        boolean initdb,
    @Setting(
            "arguments of initdb; by default --encoding=UTF8 --locale=C.UTF-8. Checksums are on unless it has --no-data-checksums")
        List<String> initdbArgs,
    @Setting(
            "argument vector that fills an empty data directory from a backup, instead of initdb"
                + " and pg_basebackup; {directory} stands for where")
        List<String> bootstrapCommand,
    @Setting(
            value = "whether a replica streams from its primary; false: it replays an archive only",
            defaultValue = "true")
        boolean streaming,
    @Setting(
            value =
                "how a replica names its primary: name, or multi-host, which adds the replica pool's other"
                    + " members and target_session_attrs=read-write",
            defaultValue = "name")
        PrimaryConninfo primaryConninfo,
    @Setting("Postgres's restore_command: fetches a WAL file from the archive")
        Optional<String> restoreCommand,
    @Setting("template of the recovery settings with which a founding primary starts from a backup")
        Optional<Path> recoveryTemplatePrimary,
    @Setting("template of a replica's recovery settings, in the form of recovery.conf")
        Optional<Path> recoveryTemplateReplica,
    @Setting(
            "where recovery.conf stands: up to version 11 written there, from 12 on moved away; by"
                + " default in the data directory")
        Optional<Path> recoveryFilename,
    @Setting("addresses to listen at; by default the node's local address and localhost")
        List<String> listenAddresses,
    @Setting(
            "directory of the Unix socket; by default what postgresql.conf says, else one beside a"
                + " data directory that is not the package's")
        Optional<Path> socketDirectory,
    @Setting(
            "where pg_ctl sends the server's log; by default Debian's place, else beside the data"
                + " directory")
        Optional<Path> logFile,
    @Setting(
            "further server settings, sizes of memory also as a share such as 25%; unless set, wal_log_hints is on, wal_keep_size 1GB (before 13"
                + " wal_keep_segments 64) and max_slot_wal_keep_size 16GB (from 13 on)")
        Map<String, String> settings,
    @Setting(
            "lines of pg_hba.conf for applications, such as hostssl app app 10.0.0.0/8 scram-sha-256;"
                + " they stand behind those for replication and before hand-written ones")
        List<String> hba,
    @Setting("users by their names, which init creates on the primary if they are missing")
        Map<String, User> users,
    @Setting("databases by their names, which init creates on the primary if they are missing")
        Map<String, Database> databases,
    @Setting("PgBouncers by their names, which are paused for planned work and follow the primary")
        Map<String, PgBouncer> pgbouncer,
    @Setting(
            "instead of password-file: where the members' password is kept; a change there is followed")
        Optional<PasswordReference> password,
    @Setting(
            value =
                "whether the agents run a PgBouncer on every member, which leads to the primary",
            defaultValue = "false")
        boolean pooler,
    @Setting(value = "its port, the same on every member", defaultValue = "6432") int poolerPort,
    @Setting(
            value =
                "the most connections that it opens to the primary for one user in one database, while the primary has room",
            defaultValue = "20")
        int poolerSize,
    @Setting(
            value =
                "whether logical slots that were made with failover survive a change of primary; from version 17 on",
            defaultValue = "false")
        boolean failoverSlots,
    @Setting("makes a new cluster a read-only copy of another, until it is promoted or detached")
        Optional<Standby> standby,
    @Setting(
            "libpq's sslmode of connections to a standby's source, and to the cluster that the pooler forwards to; by default verify-ca with foreign-sslrootcert, else postgres.sslmode if that is set, else prefer")
        Optional<String> foreignSslmode,
    @Setting("PEM file of the authorities by which those servers are verified")
        Optional<Path> foreignSslrootcert) {

  private static final Set<String> AUTH_METHODS =
      ImmutableSet.of("scram-sha-256", "md5", "trust", "cert");
  private static final Set<String> SSL_MODES =
      ImmutableSet.of("disable", "allow", "prefer", "require", "verify-ca", "verify-full");
  private static final Pattern SETTING_NAME = Pattern.compile("[a-z_][a-z0-9_]*(\\.[a-z0-9_]+)?");
  private static final Pattern NETWORK = Pattern.compile("[A-Za-z0-9_.:-]+(/[0-9]{1,3})?");

  /** Server settings that follow from the role or have their own key here. */
  private static final Set<String> OWNED =
      ImmutableSet.of(
          "listen_addresses",
          "port",
          "unix_socket_directories",
          "primary_conninfo",
          "primary_slot_name",
          "restore_command",
          "standby_mode",
          "data_directory",
          "hba_file");

  /** Copies and validates. */
  public PostgresSettings {
    start = List.copyOf(start);
    stop = List.copyOf(stop);
    replicationFrom = List.copyOf(replicationFrom);
    initdbArgs = List.copyOf(initdbArgs);
    bootstrapCommand = List.copyOf(bootstrapCommand);
    listenAddresses = List.copyOf(listenAddresses);
    settings = ImmutableMap.copyOf(settings);
    hba = List.copyOf(hba);
    users = ImmutableMap.copyOf(users);
    databases = ImmutableMap.copyOf(databases);
    pgbouncer = ImmutableMap.copyOf(pgbouncer);
    port.ifPresent(number -> requirePort("port", number));
    require(
        "replication-user",
        !replicationUser.isBlank()
            && replicationUser.length() < 64
            && replicationUser.chars().noneMatch(Character::isISOControl),
        "replication-user '" + replicationUser + "' should hold 1 to 63 printable characters");
    replicationAuth.ifPresent(method -> requireOneOf("replication-auth", method, AUTH_METHODS));
    require(
        "replication-auth",
        !manage || !replicationAuth.equals(Optional.of("cert")),
        "replication-auth 'cert' needs certificates that ec2cluster does not hand out: use"
            + " scram-sha-256 with postgres.password-file, and sslmode for the encryption; or write"
            + " pg_hba.conf yourself, with postgres.manage: false");
    sslmode.ifPresent(mode -> requireOneOf("sslmode", mode, SSL_MODES));
    foreignSslmode.ifPresent(mode -> requireOneOf("foreign-sslmode", mode, SSL_MODES));
    require(
        "foreign-sslmode",
        foreignSslrootcert.isEmpty()
            || foreignSslmode.stream().allMatch(mode -> mode.startsWith("verify-")),
        "found %s beside foreign-sslrootcert, expected verify-ca, verify-full or nothing"
            .formatted(foreignSslmode.orElse("")));
    replicationFrom.forEach(network ->
        require(
            "replication-from",
            NETWORK.matcher(network).matches(),
            "replication-from '"
                + network
                + "' should be a network such as 10.0.0.0/8, or all, samehost, samenet"));
    listenAddresses.forEach(address ->
        require(
            "listen-addresses",
            address.equals("*") || NETWORK.matcher(address).matches(),
            "listen-addresses '" + address + "' should be an address, a host name or *"));
    socketDirectory.ifPresent(path ->
        require(
            "socket-directory",
            !path.toString().contains(","),
            "socket-directory '"
                + path
                + "' holds a comma, at which PostgreSQL's programs part lists: choose"
                + " another"));
    requireLong("connect-timeout", connectTimeout);
    requireLong("start-timeout", startTimeout);
    requireLong("clone-timeout", cloneTimeout);
    require(
        "name-timeout",
        !nameTimeout.isNegative(),
        nameTimeout + " is no time to wait: expected 0s or more");
    for (String name : settings.keySet()) {
      require(
          "settings",
          SETTING_NAME.matcher(name).matches() && !OWNED.contains(name),
          "settings: '"
              + name
              + (OWNED.contains(name)
                  ? "' is set by ec2cluster or has a key of its own"
                  : "' is no name of a PostgreSQL setting"));
    }
    MemorySettings.require(settings);
    requireOneSource(passwordFile, password);
    String second = SecondRole.of(replicationUser);
    require(
        "password",
        password.isEmpty()
            || (second.getBytes(StandardCharsets.UTF_8).length < 64 && !users.containsKey(second)),
        "a change of the password needs the role '"
            + second
            + "': expected a name of up to 63 bytes that is not among the users");
    new HbaAndUserNameValidator()
        .hba(hba, settings)
        .users(users.keySet(), user.orElse("postgres"), replicationUser)
        .databases(databases)
        .require();
    require(
        "standby",
        manage || standby.isEmpty(),
        "found manage: false, expected true: a standby cluster needs settings of its own");
    requirePort("pooler-port", poolerPort);
    require("pooler-size", poolerSize > 0, "found " + poolerSize + ", expected 1 or more");
    if (pooler) {
      require(
          "pooler",
          manage,
          "found manage: false, expected true: the pooler needs rights for the replication user");
      require(
          "pooler-port",
          poolerPort != port.orElse(5432)
              && pgbouncer.values().stream()
                  .noneMatch(other -> other.host().isEmpty() && other.port() == poolerPort),
          "found "
              + poolerPort
              + ", expected a port that neither the server nor an entry of postgres.pgbouncer has: choose another, or turn postgres.pooler off");
      for (String line : hba) {
        require(
            "hba",
            !HbaLine.parse(line).quotesKeyword(),
            "found a keyword or group in quotes in '%s', which the pooler cannot tell from one without: remove the quotes"
                .formatted(HbaLine.shown(line)));
      }
    }
  }

  /**
   * An application's user. It may log in, and has only the further rights that are declared.
   *
   * @param passwordFile read when the user is created, and by a reload if it has changed
   * @param password the user always gets this one; with neither it has no password
   */
  public record User(
      @Setting("file with its password, which a reload follows; by default it has none")
          Optional<Path> passwordFile,
      @Setting(
              "instead of password-file: where the user's password is kept; a change there is followed")
          Optional<PasswordReference> password,
      @Setting(
              value = "whether it is an administrator, who is no superuser",
              defaultValue = "false")
          boolean admin,
      @Setting(
              value = "whether it may use replication slots; it can then copy all data",
              defaultValue = "false")
          boolean replication,
      @Setting(value = "predefined roles that it gets, such as pg_monitor", single = true)
          List<String> roles) {
    /** Copies and validates. */
    public User {
      roles = List.copyOf(roles);
      for (String role : roles) {
        require(
            "roles",
            PredefinedRoles.SINCE.containsKey(role),
            "found '%s', expected a predefined role that leads to no file or program: %s"
                .formatted(
                    CharMatcher.javaIsoControl().replaceFrom(role, '?'),
                    String.join(", ", PredefinedRoles.SINCE.keySet())));
      }
      requireOneSource(passwordFile, password);
      require(
          "replication",
          !(admin && replication),
          "found it together with admin, who could pass the right on: declare two users");
    }
  }

  /**
   * An application's database.
   *
   * @param owner a user that exists or is created
   */
  public record Database(
      @Setting("its owner; by default the entry of users with the same name, else the superuser")
          Optional<String> owner,
      @Setting(
              value =
                  "extensions that are created in it, with those that they need; none is ever dropped",
              single = true)
          List<String> extensions) {
    /** Copies and validates. */
    public Database {
      extensions = List.copyOf(extensions);
      for (String name : extensions) {
        require(
            "extensions",
            name.matches("\\w[\\w-]{0,62}"),
            "found '%s', expected the name of an extension, such as pg_trgm"
                .formatted(CharMatcher.javaIsoControl().replaceFrom(name, '?')));
      }
    }
  }

  /** A PgBouncer in transaction mode. It has either an included file or a command. */
  public record PgBouncer(
      @Setting("its address; by default there is one on every member") Optional<String> host,
      @Setting(value = "its port", defaultValue = "6432") int port,
      @Setting(value = "one of its admin_users", defaultValue = "pgbouncer") String user,
      @Setting("file with that user's password") Optional<Path> passwordFile,
      @Setting("the names in its [databases] that lead to the primary") List<String> databases,
      @Setting("on a member: the file with these entries, which its [databases] includes")
          Optional<Path> includeFile,
      @Setting("elsewhere: argument vector that writes {address} and {port} into these entries")
          List<String> repointCommand,
      @Setting(value = "how long a pause waits for running transactions", defaultValue = "10s")
          Duration drainTimeout,
      @Setting(value = "after how long the agent ends a pause", defaultValue = "1m")
          Duration maxPause) {
    /** Copies and validates. */
    public PgBouncer {
      databases = List.copyOf(databases);
      repointCommand = List.copyOf(repointCommand);
      require(
          "host",
          host.stream().allMatch(name -> name.matches("[A-Za-z0-9_:][A-Za-z0-9_.:-]*")),
          "found '" + host.orElse("") + "', expected an address or a host name");
      requirePort("port", port);
      require(
          "databases",
          !databases.isEmpty()
              && !databases.contains("pgbouncer")
              && databases.stream().allMatch(name -> name.matches("\\w{1,63}")),
          "found "
              + databases
              + ", expected the application's databases, named with letters, digits and '_'");
      require(
          "include-file",
          includeFile.isPresent() == repointCommand.isEmpty(),
          "expected either include-file, for a PgBouncer on a member, or repoint-command");
      require(
          "host",
          host.isPresent() || repointCommand.isEmpty(),
          "found none, expected the address of the PgBouncer that repoint-command changes");
      requireLong("drain-timeout", drainTimeout);
      require(
          "max-pause",
          maxPause.compareTo(drainTimeout) > 0,
          "found " + maxPause + ", expected more than drain-timeout");
    }
  }

  /** The source of a standby cluster. */
  public record Standby(
      @Setting("the source's backup.to") String from,
      @Setting("the region of that bucket; by default this cluster's") Optional<String> region,
      @Setting(
              value =
                  "the source's primary name, or its members, as HOST or HOST:PORT; the standby then also streams, with this cluster's members' password",
              single = true)
          List<String> stream,
      @Setting(value = "how long a commit waits until it is applied", defaultValue = "0s")
          Duration delay,
      @Setting(
              value = "how long archived WAL may wait beyond that, before status has a problem",
              defaultValue = "5m")
          Duration maxLag) {

    /** The server counts the delay's milliseconds in 31 bits. */
    private static final Duration LONGEST_DELAY = Duration.ofDays(24);

    /** Copies and validates. */
    public Standby {
      from = RepositoryLocation.require("from", from);
      stream = List.copyOf(stream);
      region.ifPresent(name ->
          require(
              "region",
              name.matches("[a-z]+(-[a-z]+){1,4}-[0-9]+"),
              "found " + SafeText.of(name) + ", expected a region such as eu-west-1"));
      for (String host : stream) {
        require(
            "stream",
            host.matches("\\w[\\w.-]*(:[0-9]{1,5})?"),
            "found " + SafeText.of(host) + ", expected HOST or HOST:PORT");
        if (host.contains(":")) {
          requirePort("stream", Integer.parseInt(host.substring(host.indexOf(':') + 1)));
        }
      }
      require(
          "delay",
          !delay.isNegative() && delay.compareTo(LONGEST_DELAY) <= 0,
          "found " + Durations.text(delay) + ", expected 0s to 24d");
      requireLong("max-lag", maxLag);
    }
  }

  /** How {@code primary_conninfo} names the primary. */
  public enum PrimaryConninfo {
    /** By its name, or its address until the name is safe to resolve. */
    NAME,
    /** By a list of hosts; the replica follows the one that takes writes. */
    MULTI_HOST
  }

  private static void requireOneSource(Optional<Path> file, Optional<PasswordReference> reference) {
    require(
        "password",
        file.isEmpty() || reference.isEmpty(),
        "found both password and password-file, expected one of them");
  }

  private static void requirePort(String key, int port) {
    require(key, port > 0 && port < 65536, port + " is no port: expected 1 to 65535");
  }

  private static void requireOneOf(String key, String value, Set<String> allowed) {
    require(key, allowed.contains(value), key + " '" + value + "' should be one of " + allowed);
  }

  private static void requireLong(String key, Duration time) {
    require(
        key,
        time.compareTo(Duration.ofSeconds(1)) >= 0,
        time + " is too short: expected 1s or more");
  }

  private static void require(String key, boolean holds, String problem) {
    if (!holds) {
      throw new InvalidSettingException(key, problem);
    }
  }
}
