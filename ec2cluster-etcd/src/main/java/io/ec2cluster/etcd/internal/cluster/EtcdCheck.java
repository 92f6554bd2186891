package io.ec2cluster.etcd.internal.cluster;

import io.ec2cluster.doctor.HealthCheck;
import io.ec2cluster.doctor.HealthFinding;
import java.util.Optional;

/** The common health checks that an etcd cluster can fail, each with what helps here. */
public enum EtcdCheck {
  NO_QUORUM(HealthCheck.NO_QUORUM),
  FOREIGN(HealthCheck.FOREIGN_CLUSTER),
  INCOMPLETE(HealthCheck.MEMBERS_INCOMPLETE),
  DATA_DIFFERS(HealthCheck.DATA_DIFFERS),
  NEARLY_FULL(HealthCheck.QUOTA_LOW),
  DOWN(HealthCheck.SERVER_DOWN, "read 'journalctl -u ec2cluster-etcd' there, or replace the node"),
  REFUSES(HealthCheck.LOGIN_REFUSED, "check etcd.auth and the certificates"),
  ALARM(HealthCheck.WRITES_REFUSED, "remove the cause of etcd's alarm"),
  SNAPSHOTS(HealthCheck.BACKUP_FAILED, "run 'ec2cluster doctor etcd' on the leader"),
  LOCAL_SNAPSHOTS(HealthCheck.BACKUP_GAP, "set etcd.snapshots.to to a bucket"),
  CERTIFICATE(HealthCheck.CERTIFICATE_INVALID, "run 'ec2cluster etcd certificates renew' there"),
  RECORDS(HealthCheck.DNS_OUTDATED, "run 'ec2cluster doctor etcd' on the leader"),
  SETTINGS_REFUSED(HealthCheck.CONFIG_CONFLICT, "correct them with 'ec2cluster config apply'"),
  SETTINGS_DIFFER(HealthCheck.CONFIG_DRIFT, "give all members the same etcd.extra-args"),
  NOT_COMPARED(HealthCheck.NOT_CHECKED, "read the log of the leader's 'etcd run'"),
  UNKNOWN(HealthCheck.STATE_UNKNOWN, "run 'ec2cluster doctor etcd'");

  private final HealthCheck common;
  private final String remedy;

  EtcdCheck(HealthCheck common) {
    this(common, common.remedy());
  }

  EtcdCheck(HealthCheck common, String remedy) {
    this.common = common;
    this.remedy = remedy;
  }

  public HealthFinding saying(String message) {
    return new HealthFinding(common.id(), common.severity(), message, remedy, Optional.empty());
  }
}
