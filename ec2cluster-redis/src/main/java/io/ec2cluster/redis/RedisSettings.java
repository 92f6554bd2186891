package io.ec2cluster.redis;

import com.google.common.base.CharMatcher;
import com.google.common.base.Splitter;
import com.google.common.collect.ImmutableMap;
import com.google.common.collect.ImmutableSet;
import com.google.common.net.HostAndPort;
import com.google.common.net.InetAddresses;
import io.ec2cluster.config.InvalidSettingException;
import io.ec2cluster.config.PasswordReference;
import io.ec2cluster.config.Setting;
import io.ec2cluster.redis.internal.format.MemorySettings;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * The {@code redis} section of the configuration. Defaults come from the layout of the machine
 * where possible. The constructor throws an {@link IllegalArgumentException} that holds the
 * offending value.
 */
public record RedisSettings(
    @Setting(
            "the server's configuration file; by default that of the distribution's package, or one"
                + " beside data-directory")
        Optional<Path> configFile,
    @Setting(
            "the file of ec2cluster's own settings, which config-file includes; by default beside"
                + " it")
        Optional<Path> includeFile,
    @Setting("the server's working directory (dir); by default what config-file says")
        Optional<Path> dataDirectory,
    @Setting(
            value =
                "the server's program; by default redis-server or valkey-server of the PATH,"
                    + " whichever config-file belongs to",
            program = true)
        Optional<Path> program,
    @Setting("the port, the same on every node; by default that of config-file, else 6379")
        Optional<Integer> port,
    @Setting(
            "the user as whom the server runs; by default the data directory's owner, else redis or"
                + " valkey for root, else the own user")
        Optional<String> user,
    @Setting("argument vector that starts the server; by default systemctl, or the program itself")
        List<String> start,
    @Setting("argument vector that stops the server; by default systemctl, or SHUTDOWN")
        List<String> stop,
    @Setting(
            value = "the ACL user as whom ec2cluster asks and changes servers",
            defaultValue = "default")
        String adminUser,
    @Setting(
            "file with the password of admin-user, the same on every node; by default"
                + " /etc/ec2cluster/redis.password where it exists")
        Optional<Path> passwordFile,
    @Setting("the ACL user as whom replicas connect (masteruser); by default admin-user")
        Optional<String> replicationUser,
    @Setting("file with the password of replication-user; by default that of admin-user")
        Optional<Path> replicationPasswordFile,
    @Setting(
            key = "tls",
            value =
                "whether the port, replication included, uses TLS with your own certificates. Without certificates, a new cluster beyond loopback has to say true or false")
        Optional<Boolean> tlsChoice,
    @Setting("PEM file of the authorities that servers' certificates are checked by")
        Optional<Path> tlsCaFile,
    @Setting("PEM file of this node's certificate; by default what config-file says")
        Optional<Path> tlsCertFile,
    @Setting("PEM file of its private key; by default what config-file says")
        Optional<Path> tlsKeyFile,
    @Setting(value = "how long an answer of a server is waited for", defaultValue = "4s")
        Duration connectTimeout,
    @Setting(
            value =
                "how long a start (the data are loaded), a stop and the proof of a role may take",
            defaultValue = "5m")
        Duration startTimeout,
    @Setting(
            value = "how long the first synchronisation of a replica may take",
            defaultValue = "24h")
        Duration syncTimeout,
    @Setting(
            value =
                "how long an orderly stop of a primary holds back writes and waits for its replicas"
                    + " to have everything",
            defaultValue = "10s")
        Duration drainTimeout,
    @Setting(
            value = "how long a member of the replica pool may hear nothing from its primary",
            defaultValue = "30s")
        Duration maxLag,
    @Setting(
            value = "the server's replica-priority; one with 0 is never promoted",
            defaultValue = "100")
        int replicaPriority,
    @Setting("replica-announce-ip; by default the node's local address")
        Optional<String> announceIp,
    @Setting("replica-announce-port; by default the port") Optional<Integer> announcePort,
    @Setting(
            "how many replicas the cluster has in normal times; from 2 on a primary without any"
                + " refuses writes")
        Optional<Integer> replicasExpected,
    @Setting(
            value = "min-replicas-max-lag: how long a replica may be silent to count as connected",
            defaultValue = "10s")
        Duration minReplicasMaxLag,
    @Setting("addresses to listen at; by default the node's local address and loopback")
        List<String> listenAddresses,
    @Setting(
            "the server's log file; by default that of config-file, else beside the data directory")
        Optional<Path> logFile,
    @Setting("further server settings; maxmemory and repl-backlog-size also as a share such as 60%")
        Map<String, String> settings,
    @Setting("the ACL users of applications, by name") Map<String, User> users,
    @Setting("lets the agent tell Sentinel's clients where the primary is; by default off")
        Optional<Sentinel> sentinel,
    @Setting(
            "instead of password-file: where the members' password is kept; a change there is followed")
        Optional<PasswordReference> password) {
  private static final Pattern SETTING_NAME = Pattern.compile("[a-z][a-z0-9-]*");
  private static final Pattern USER_NAME = Pattern.compile("[A-Za-z0-9_.@-]+");
  private static final Pattern ADDRESS = Pattern.compile("[A-Za-z0-9_.:*-]+");

  /** Server settings that follow from the role or have their own key here. */
  private static final Set<String> OWNED =
      ImmutableSet.of(
          "bind",
          "port",
          "tls-port",
          "tls-replication",
          "replicaof",
          "slaveof",
          "masteruser",
          "masterauth",
          "requirepass",
          "replica-announce-ip",
          "replica-announce-port",
          "replica-priority",
          "min-replicas-to-write",
          "min-replicas-max-lag",
          "dir",
          "include",
          "cluster-enabled",
          "user",
          "aclfile");

  /** Copies and validates. */
  public RedisSettings {
    start = List.copyOf(start);
    stop = List.copyOf(stop);
    listenAddresses = List.copyOf(listenAddresses);
    settings = ImmutableMap.copyOf(settings);
    port.ifPresent(number -> requirePort("port", number));
    announcePort.ifPresent(number -> requirePort("announce-port", number));
    requireUser("admin-user", adminUser);
    replicationUser.ifPresent(name -> requireUser("replication-user", name));
    requireAtLeast(Duration.ofMillis(100), connectTimeout);
    for (Duration time : List.of(startTimeout, syncTimeout, maxLag, minReplicasMaxLag)) {
      requireAtLeast(Duration.ofSeconds(1), time);
    }
    require(!drainTimeout.isNegative(), drainTimeout + " is no time to wait: expected 0s or more");
    require(replicaPriority >= 0, replicaPriority + " is no replica-priority: expected 0 or more");
    replicasExpected.ifPresent(
        count -> require(count >= 0, count + " replicas-expected: expected 0 or more"));
    listenAddresses.forEach(address ->
        require(
            ADDRESS.matcher(address).matches(),
            "listen-addresses '" + address + "' should be an address or *"));
    announceIp.ifPresent(address ->
        require(
            ADDRESS.matcher(address).matches(),
            "announce-ip '" + address + "' should be an address or a host name"));
    settings.keySet().forEach(RedisSettings::requireFree);
    settings.forEach(MemorySettings::require);
    if (password.isPresent() && (passwordFile.isPresent() || replicationPasswordFile.isPresent())) {
      throw new InvalidSettingException(
          "password",
          "found both password and %s, expected one of them"
              .formatted(passwordFile.isPresent() ? "password-file" : "replication-password-file"));
    }
    users = ImmutableMap.copyOf(users);
    for (String name : users.keySet()) {
      requireApplication(name, List.of("default", adminUser, replicationUser.orElse(adminUser)));
    }
  }

  /** Whether {@code tls} is set to true. */
  public boolean tls() {
    return tlsChoice.orElse(false);
  }

  private static void requireApplication(String name, List<String> taken) {
    if (taken.contains(name)) {
      throw new InvalidSettingException(
          "users",
          "'"
              + name
              + "' is the default user, admin-user or replication-user: expected another name");
    }
    if (!USER_NAME.matcher(name).matches()) {
      throw new InvalidSettingException(
          "users", "'" + name + "' is no name for a user: expected letters, digits and _ . @ -");
    }
  }

  private static void requireFree(String name) {
    require(
        SETTING_NAME.matcher(name).matches() && !OWNED.contains(name),
        "settings: '"
            + name
            + (OWNED.contains(name)
                ? "' is set by ec2cluster or has a key of its own"
                : "' is no name of a Redis setting"));
  }

  private static void requirePort(String key, int number) {
    require(number > 0 && number < 65536, key + " " + number + " is no port: expected 1 to 65535");
  }

  private static void requireUser(String key, String name) {
    require(
        !name.isBlank() && name.chars().noneMatch(c -> Character.isISOControl(c) || c == ' '),
        key + " '" + name + "' should hold printable characters and no space");
  }

  private static void requireAtLeast(Duration least, Duration time) {
    require(
        time.compareTo(least) >= 0,
        time + " is too short: expected " + least.toMillis() + " ms or more");
  }

  private static void require(boolean holds, String problem) {
    if (!holds) {
      throw new IllegalArgumentException(problem);
    }
  }

  /**
   * An application's ACL user: an entry of {@code redis.users}. The constructor throws an {@link
   * IllegalArgumentException} for a rule that is none, or that concerns passwords.
   */
  public record User(
      @Setting(
              key = "password-file",
              value = "file with the user's password, the same on every node")
          Optional<Path> file,
      @Setting(
              value =
                  "its ACL rules, such as '~cache:* +@read'; by default all keys and channels, and"
                      + " all commands but the administrative ones",
              single = true)
          List<String> rules,
      @Setting(
              "instead of password-file: where the user's password is kept; a change there is followed")
          Optional<PasswordReference> password,
      @Setting(
              value = "instead of rules: it may also watch the server and end connections",
              defaultValue = "false")
          boolean admin) {
    /** Redis documentation, ACL, "ACL rules". Parentheses enclose a selector. */
    private static final Pattern RULE =
        Pattern.compile(
            "\\(?((~|%(R|W|RW|WR)~|&)[\\p{Graph}&&[^\"'\\\\]]+|[+-]@?[\\w.|-]+"
                + "|(all|reset)(keys|channels)|(all|no)commands|clearselectors)\\)?",
            Pattern.CASE_INSENSITIVE);

    private static final Pattern LOGIN =
        Pattern.compile("\\(?([<>#!].*|nopass|resetpass|reset|on|off)", Pattern.CASE_INSENSITIVE);

    /** Splits the rules into words, and validates them. */
    public User {
      rules =
          Splitter.on(CharMatcher.whitespace())
              .omitEmptyStrings()
              .splitToList(String.join(" ", rules));
      rules.forEach(User::requireRule);
      if (file.isEmpty() && password.isEmpty()) {
        throw new InvalidSettingException(
            "password-file",
            "found nothing, expected a file with the user's password, or the key password");
      }
      if (file.isPresent() && password.isPresent()) {
        throw new InvalidSettingException(
            "password", "found both password and password-file, expected one of them");
      }
      if (admin && !rules.isEmpty()) {
        throw new InvalidSettingException(
            "admin", "found both admin and rules, expected one of them");
      }
    }

    /** A user whose password is in a file. */
    public User(Path passwordFile, List<String> rules) {
      this(Optional.of(passwordFile), rules, Optional.empty(), false);
    }

    /** A user with the default rules. */
    public User(Path passwordFile) {
      this(passwordFile, List.of());
    }

    /**
     * The file with the password.
     *
     * @throws java.util.NoSuchElementException if the user has a password by reference
     */
    public Path passwordFile() {
      return file.orElseThrow();
    }

    private static void requireRule(String rule) {
      if (LOGIN.matcher(rule).matches()) {
        // The rule is not shown: it may hold a password.
        throw new InvalidSettingException(
            "rules",
            "a rule concerns the login (on, off, reset, nopass, a password): expected keys, channels"
                + " and commands only; the password comes from password-file");
      }
      if (!RULE.matcher(rule).matches()) {
        throw new InvalidSettingException(
            "rules",
            "'"
                + rule
                + "' is no ACL rule: expected one like ~key:*, &channel, +get or -@dangerous");
      }
    }
  }

  /**
   * The section {@code redis.sentinel}. The constructor throws an {@link IllegalArgumentException}
   * for an invalid address or name.
   */
  public record Sentinel(
      @Setting("address and port to listen at, such as 0.0.0.0:26379") String listen,
      @Setting("the master's name that clients ask for; by default the cluster's")
          Optional<String> name,
      @Setting("file with the password that clients have to give; by default none is needed")
          Optional<Path> passwordFile,
      @Setting(
              value = "refuses clients without TLS; those with it are shown redis.tls-cert-file",
              defaultValue = "false")
          boolean tls) {
    /** Validates. */
    public Sentinel {
      var _ = parse(listen);
      if (name.isPresent() && !name.get().matches("\\p{Graph}{1,200}")) {
        throw new InvalidSettingException(
            "name",
            "found '%s', expected up to 200 ASCII characters without a space, such as mymaster"
                .formatted(name.get()));
      }
    }

    /** The address and port to listen at. */
    public InetSocketAddress address() {
      return parse(listen);
    }

    private static InetSocketAddress parse(String listen) {
      try {
        HostAndPort parts = HostAndPort.fromString(listen);
        requirePort("listen", parts.getPortOrDefault(0));
        return new InetSocketAddress(InetAddresses.forString(parts.getHost()), parts.getPort());
      } catch (IllegalArgumentException malformed) {
        throw new InvalidSettingException(
            "listen",
            "found '%s', expected an IP address and a port from 1 to 65535, such as 0.0.0.0:26379"
                .formatted(listen));
      }
    }
  }
}
