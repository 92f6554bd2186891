package io.ec2cluster.doctor;

import io.ec2cluster.internal.os.text.KebabCase;
import java.util.Optional;

/** The health checks of a cluster. Their ids are stable, and more may be added. */
public enum HealthCheck {
  /** No node is the primary. */
  NO_PRIMARY(
      Severity.PROBLEM,
      "run 'ec2cluster promote' on a replica, or 'ec2cluster init' on the last primary"),
  /** A server runs as a primary, although the role record does not allow it. */
  UNEXPECTED_PRIMARY(Severity.PROBLEM, "stop that server, then run 'ec2cluster rejoin' there"),
  /** The primary name is missing, or points at another node. */
  PRIMARY_NAME_WRONG(Severity.PROBLEM, "run 'ec2cluster init' on the primary"),
  /** A member's server does not answer. */
  SERVER_DOWN(
      Severity.PROBLEM, "read its log, and start it with 'ec2cluster init' or replace the node"),
  /** A member's server does not let ec2cluster in. */
  LOGIN_REFUSED(Severity.PROBLEM, "check its password, its certificate and its free connections"),
  /** The primary runs, and refuses writes. */
  WRITES_REFUSED(Severity.PROBLEM, "remove the cause on the primary"),
  /** The primary will soon refuse writes, or one of its databases does. */
  WRITES_AT_RISK(Severity.WARNING, "remove the cause on the primary"),
  /** The primary has no connection left for clients. */
  CONNECTIONS_FULL(Severity.PROBLEM, "close idle connections, use a pooler, or raise the limit"),
  /** 90 % of the connections of the primary, a database or a user are taken. */
  CONNECTIONS_LOW(Severity.WARNING, "close idle connections, use a pooler, or raise the limit"),
  /** A prepared transaction has held its locks for 15 minutes. */
  TRANSACTION_ABANDONED(
      Severity.PROBLEM,
      "find it in pg_prepared_xacts, and run COMMIT PREPARED or ROLLBACK PREPARED in its database"),
  /** A prepared transaction is older than a minute, or than the server's start. */
  TRANSACTION_WAITING(
      Severity.WARNING,
      "unless its transaction manager ends it, run COMMIT PREPARED or ROLLBACK PREPARED in its database"),
  /** A member's pooler does not serve, turns clients away, or has kept some waiting for 15 s. */
  POOLER_FAILING(
      Severity.PROBLEM, "end long transactions or idle clients, or read the logs on that node"),
  /** A pooler refuses some users, makes clients wait for a second, or is nearly full. */
  POOLER_LIMITED(
      Severity.WARNING,
      "correct postgres.hba, shorten transactions, or raise postgres.pooler-size or max_connections"),
  /** A disk is full or read-only. */
  DISK_FULL(Severity.PROBLEM, "make room or enlarge it, and see dmesg for errors"),
  /** A disk is nearly full. */
  DISK_LOW(Severity.WARNING, "make room or enlarge it"),
  /** A server's certificate has expired, is not trusted, or is not being renewed. */
  CERTIFICATE_INVALID(
      Severity.PROBLEM,
      "renew it, then run 'ec2cluster reload' there; Redis needs a restart for your own files"),
  /** A certificate of your own ends within 14 days. */
  CERTIFICATE_EXPIRING(
      Severity.WARNING,
      "renew it, then run 'ec2cluster reload' there; Redis needs a restart for your own files"),
  /** A server speaks plain text although nobody has chosen that, or does not verify the members. */
  TLS_MISSING(
      Severity.WARNING, "give all nodes the setting 'certificates', and follow the message"),
  /** A replica does not follow the primary. */
  REPLICA_DETACHED(Severity.PROBLEM, "run 'ec2cluster pool check' or 'ec2cluster rejoin' there"),
  /** A replica does not apply changes, or would not work as the primary. */
  REPLICA_UNFIT(Severity.PROBLEM, "remove the cause on that replica"),
  /** A replica is more than failover-lag behind. */
  REPLICA_LAGGING(Severity.WARNING, "check its disk, its network and its long queries"),
  /** A replica is not in the replica pool, or the pool is empty. */
  REPLICA_UNUSED(Severity.WARNING, "add a replica, or run 'ec2cluster pool join' on one"),
  /** A replica stays stopped as the way back of a major upgrade. */
  REPLICA_KEPT(
      Severity.WARNING,
      "when the new version has proven itself, run 'ec2cluster postgres upgrade-major --finish'"),
  /** An RDS replica has used over 90 % of its CPU for minutes. */
  REPLICA_OVERLOADED(Severity.PROBLEM, "add replicas or enlarge them, and see that 'rds run' runs"),
  /** Another RDS replica is needed, and its creation has failed. */
  SCALING_FAILED(Severity.PROBLEM, "read the log of 'rds run', which has RDS's answer"),
  /** More RDS replicas are needed than there may be. */
  SCALING_LIMITED(Severity.WARNING, "allow more replicas, or give them a larger class"),
  /** A Redis replica's copy starts again and again. */
  REPLICA_COPY_FAILING(
      Severity.PROBLEM,
      "raise client-output-buffer-limit for replicas in redis.settings, and run 'ec2cluster reload' on the primary"),
  /** Postgres has no slot or WAL sender left for a new node. */
  REPLICATION_FULL(
      Severity.PROBLEM, "drop unused slots, or raise max_replication_slots and max_wal_senders"),
  /**
   * A Postgres replica has another processor architecture or collation version than the primary.
   */
  PLATFORM_DIFFERS(
      Severity.PROBLEM,
      "replace it by a node with the primary's image, or use 'ec2cluster migrate' to change the platform"),
  /** A database's indexes were built with another collation version. */
  COLLATION_CHANGED(
      Severity.PROBLEM,
      "run REINDEX DATABASE and then ALTER DATABASE with REFRESH COLLATION VERSION"),
  /** A logical replication slot has lost its WAL. */
  SLOT_LOST(
      Severity.PROBLEM,
      "drop it with pg_drop_replication_slot, and let its reader start again from a new copy"),
  /**
   * A slot keeps half of the WAL that it may, or 1 GB without a reader, or was left on a replica.
   */
  SLOT_BEHIND(Severity.WARNING, "start its reader, or drop it with pg_drop_replication_slot"),
  /** Failover is automatic, and no replica would take over. */
  FAILOVER_UNAVAILABLE(Severity.PROBLEM, "run 'ec2cluster failover', which says why"),
  /** The DNS names are behind the role record. */
  DNS_OUTDATED(Severity.PROBLEM, "start the agents, and run 'ec2cluster doctor'"),
  /** A node may not change the cluster's DNS names. */
  DNS_DENIED(Severity.PROBLEM, "let the nodes' IAM role change these names in this zone"),
  /** The primary cannot write the members' names, so clients that list them wait for DNS. */
  MEMBER_NAMES_OUTDATED(Severity.WARNING, "give the nodes' IAM role the policy member-names.json"),
  /** Failover is automatic, and does not arm because the role record is in Route 53. */
  ROLE_IN_ZONE(Severity.PROBLEM, "run 'ec2cluster lease move --to table'"),
  /** A password's secret is deleted, invalid, or may not be read. */
  SECRET_UNUSABLE(
      Severity.PROBLEM,
      "restore the secret and the permission to read it, or remove it from the configuration"),
  /** A node cannot take the cluster's configuration, or lets other clients in than the rest. */
  CONFIG_CONFLICT(Severity.PROBLEM, "correct the configuration, and run 'ec2cluster reload' there"),
  /** A restart or reload is pending, or the nodes' settings or versions differ. */
  CONFIG_DRIFT(
      Severity.WARNING, "make the nodes agree, with 'ec2cluster reload' or 'ec2cluster restart'"),
  /** A server setting puts commits or a takeover at risk. */
  SETTING_UNSAFE(Severity.WARNING, "correct it, then run 'ec2cluster reload'"),
  /** The primary cannot archive its WAL, or a file has waited for 10 minutes. */
  ARCHIVE_FAILING(
      Severity.PROBLEM,
      "read the server's log, and run 'ec2cluster doctor' there to test the repository"),
  /** 64 WAL files wait to be archived. */
  ARCHIVE_BEHIND(Severity.WARNING, "if that lasts, check the repository and the network to it"),
  /** The last backup has failed, or the repository cannot be read. */
  BACKUP_FAILED(
      Severity.PROBLEM, "run 'ec2cluster backup now' on the primary, and fix what it reports"),
  /** The next backup is 6 hours late. */
  BACKUP_OVERDUE(
      Severity.PROBLEM, "run 'ec2cluster backup now' on the primary, and see that its agent runs"),
  /** The backups may not restore. */
  BACKUP_UNSOUND(
      Severity.PROBLEM,
      "run 'ec2cluster backup now' on the primary, then 'ec2cluster backup verify' on a replica"),
  /** Some earlier times cannot be restored. */
  BACKUP_GAP(Severity.WARNING, "see 'ec2cluster backup list'"),
  /** A restore cannot run beside the present data, for lack of room or because of tablespaces. */
  RESTORE_LIMITED(Severity.WARNING, "remove that cause, or plan to restore on a node without data"),
  /** A standby cluster has been promoted in this one's place. */
  CLUSTER_REPLACED(Severity.PROBLEM, "keep its clients away, and run 'ec2cluster standby start'"),

  /** A standby cluster lags by more than it may, or cannot follow its source. */
  STANDBY_BEHIND(Severity.PROBLEM, "read its server's log, and run 'ec2cluster standby start'"),

  /** A standby cluster should stream, and only reads its source's archive. */
  STANDBY_NOT_STREAMING(
      Severity.WARNING,
      "if that lasts, check the network and that both clusters have the same password"),

  /** The promotion of a standby cluster was cut off, or has left no mark at its source. */
  STANDBY_UNFINISHED(Severity.PROBLEM, "run the same 'ec2cluster standby' command again"),

  /** A load balancer has fewer instances in service than its floor. */
  BELOW_FLOOR(Severity.PROBLEM, "repair or add instances"),
  /** An instance fails its load balancer's check, or most of its requests. */
  INSTANCE_FAILING(Severity.PROBLEM, "read its service's log, then run 'ec2cluster elb restart'"),
  /** An instance is listed as out of its load balancer. */
  INSTANCE_OUT(
      Severity.WARNING, "unless a restart is running, run 'ec2cluster elb register' there"),
  /** A roll is running, or was interrupted. */
  ROLL_UNFINISHED(
      Severity.WARNING, "unless it is running, run 'ec2cluster elb roll' with --resume"),
  /** A roll has stopped at a failure, so two releases may serve. */
  ROLL_STOPPED(Severity.PROBLEM, "run 'ec2cluster elb roll' with --resume, --rollback or --anew"),
  /** No quorum of etcd's members answers, or the cluster is not founded yet. */
  NO_QUORUM(Severity.PROBLEM, "bring the members back, or run 'ec2cluster etcd recover'"),
  /** The voting members of etcd are not exactly the nodes of its group. */
  MEMBERS_INCOMPLETE(Severity.PROBLEM, "read the log of 'etcd run' on the node that is named"),
  /** Another etcd cluster answers at an address of the group, or owns its DNS records. */
  FOREIGN_CLUSTER(Severity.PROBLEM, "stop the other cluster, or give each its own names"),
  /** The members of etcd hold different data. */
  DATA_DIFFERS(Severity.PROBLEM, "unless the leader replaces a member, restore a snapshot"),
  /** The database of an etcd member takes 80 % of its quota. */
  QUOTA_LOW(Severity.PROBLEM, "delete keys, keep less history, or raise the quota"),
  /** The agent cannot run these checks, for example because it cannot read the role record. */
  STATE_UNKNOWN(Severity.PROBLEM, "run 'ec2cluster status' and 'ec2cluster doctor' on that node"),
  /** A server or an agent could not be asked for one of these checks. */
  NOT_CHECKED(
      Severity.WARNING,
      "start or upgrade that node's agent, and run 'ec2cluster status' there as root"),
  /** A plug-in reports a problem without a name. */
  OTHER_PROBLEM(Severity.PROBLEM, "follow the message"),
  /** A plug-in reports a warning without a name. */
  OTHER_WARNING(Severity.WARNING, "follow the message");

  /** How much a failed check matters. */
  public enum Severity {
    /** Trouble is drawing near. The exit code stays as it is. */
    WARNING,
    /** Writes, a takeover, a restore or a new node would fail. */
    PROBLEM
  }

  private final Severity severity;
  private final String remedy;

  HealthCheck(Severity severity, String remedy) {
    this.severity = severity;
    this.remedy = remedy;
  }

  /** The name in output and metrics, such as {@code disk-full}. */
  public String id() {
    return KebabCase.ofConstant(this);
  }

  /** The severity of all its findings. */
  public Severity severity() {
    return severity;
  }

  /** What usually helps. */
  public String remedy() {
    return remedy;
  }

  /** A finding whose message is this fact, followed by the usual remedy. */
  public HealthFinding found(String fact) {
    return saying(fact + ": " + remedy);
  }

  /** A finding whose message has its own advice. */
  public HealthFinding saying(String message) {
    return new HealthFinding(id(), severity, message, remedy, Optional.empty());
  }
}
