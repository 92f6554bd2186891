package io.ec2cluster.redis.internal.server;

import com.google.common.base.CharMatcher;
import com.google.common.base.Splitter;
import com.google.common.collect.ImmutableList;
import com.google.common.primitives.Ints;
import io.ec2cluster.config.SharedKey;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * What the cluster's configuration may say about Redis. A setting is left out if it names a program
 * or a file, unlocks commands that do, belongs to a role, or would hide data.
 */
public final class RedisSharedKeys {
  /** Marked {@code IMMUTABLE_CONFIG} in the server's config.c. */
  private static final String AT_START =
      """
      always-show-logo disable-thp io-threads io-threads-do-reads rdbchecksum set-proc-title
      syslog-enabled syslog-facility syslog-ident tcp-backlog
      """;

  private static final String AT_RELOAD =
      """
      acl-pubsub-default acllog-max-len active-defrag-* active-expire-effort activedefrag
      activerehashing aof-load-truncated aof-rewrite-incremental-fsync aof-timestamp-enabled
      aof-use-rdb-preamble appendfsync appendonly auto-aof-rewrite-* busy-reply-threshold
      client-output-buffer-limit crash-log-enabled crash-memcheck-enabled dynamic-hz hash-max-*
      hide-user-data-from-log hll-sparse-max-bytes hz jemalloc-bg-thread latency-* lazyfree-* lfu-*
      list-compress-depth list-max-* loglevel lua-time-limit max-new-* maxclients maxmemory-*
      no-appendfsync-on-rewrite notify-keyspace-events oom-score-adj oom-score-adj-values
      rdb-save-incremental-fsync rdbcompression repl-backlog-ttl repl-disable-tcp-nodelay
      repl-diskless-sync repl-diskless-sync-delay repl-diskless-sync-max-replicas
      repl-ping-replica-period repl-timeout replica-lazy-flush replica-serve-stale-data
      sanitize-dump-payload save set-max-* shutdown-timeout slowlog-* stop-writes-on-bgsave-error
      stream-node-max-* tcp-keepalive timeout tls-ciphers tls-ciphersuites tls-prefer-server-ciphers
      tls-protocols tls-session-* tracking-table-max-keys zset-max-*
      """;

  private static final String SIZES =
      "auto-aof-rewrite-min-size client-query-buffer-limit maxmemory maxmemory-clients proto-max-bulk-len repl-backlog-size";

  /** The note on units in redis.conf, or a share. */
  private static final Pattern SIZE = Pattern.compile("(?i)[0-9]+[kmg]?b?|.*%");

  private static final int USUAL_DATABASES = 16;

  private static final ImmutableList<SharedKey> ALL =
      Stream.of(
              Stream.of(
                  SharedKey.of("password"),
                  SharedKey.of("replicas-expected"),
                  SharedKey.of("min-replicas-max-lag"),
                  SharedKey.of("users", "*", "password"),
                  SharedKey.of("users", "*", "admin"),
                  SharedKey.of("users", "*", "rules")),
              settings(AT_START).map(SharedKey::withRestart),
              settings("databases")
                  .map(key -> key.withRestart().withObjection(RedisSharedKeys::ofDatabases)),
              settings(SIZES).map(key -> key.withObjection(RedisSharedKeys::ofSize)),
              settings(AT_RELOAD))
          .flatMap(keys -> keys)
          .collect(ImmutableList.toImmutableList());

  private RedisSharedKeys() {}

  public static List<SharedKey> all() {
    return ALL;
  }

  /** What a version that is stored already may hold besides. */
  public static List<SharedKey> former() {
    return settings(SIZES).toList();
  }

  private static Optional<String> ofSize(String value) {
    return SIZE.matcher(value.strip()).matches()
        ? Optional.empty()
        : Optional.of("a whole number, alone or with one of the units k, kb, m, mb, g and gb");
  }

  private static Optional<String> ofDatabases(String value) {
    Integer count = Ints.tryParse(value.strip());
    return count != null && count >= USUAL_DATABASES
        ? Optional.empty()
        : Optional.of(USUAL_DATABASES + " or more, because each of those may hold data");
  }

  private static Stream<SharedKey> settings(String names) {
    return Splitter.on(CharMatcher.whitespace())
        .omitEmptyStrings()
        .splitToStream(names)
        .map(name -> SharedKey.of("settings", name).ignoringCase());
  }
}
