# Prometheus alerting rules for Postgres, Redis and script clusters. Name this file in rule_files, and
# scrape /metrics of every node's agent. To test a change: promtool test rules rules-test.yaml
groups:
- name: ec2cluster
  rules:
  - alert: Ec2clusterNoPrimary
    expr: sum by (cluster, engine) (ec2cluster_serves_writers) == 0
    for: 2m
    labels: {severity: critical}
    annotations:
      summary: "{{ $labels.cluster }} has no primary that accepts writes"
      runbook: /usr/share/doc/ec2cluster/manual/troubleshooting.md#no-primary

  - alert: Ec2clusterTwoPrimaries
    # An outdated primary serves no writers through the agent, but its server may still accept them.
    expr: sum by (cluster, engine) (ec2cluster_engine_primary) > 1
    for: 2m
    labels: {severity: critical}
    annotations:
      summary: "{{ $labels.cluster }} has more than one server that runs as primary"
      runbook: /usr/share/doc/ec2cluster/manual/troubleshooting.md#two-primaries

  - alert: Ec2clusterAllNodesGone
    # Without any series the rules above are silent.
    expr: |
      group by (cluster, engine) (last_over_time(ec2cluster_serves_writers[7d]))
      unless group by (cluster, engine) (ec2cluster_serves_writers)
    for: 2m
    labels: {severity: critical}
    annotations:
      summary: "No agent of {{ $labels.cluster }} answers"
      runbook: /usr/share/doc/ec2cluster/manual/troubleshooting.md#all-nodes-gone

  - alert: Ec2clusterNeverScraped
    expr: absent_over_time(ec2cluster_serves_writers[7d])
    for: 10m
    labels: {severity: warning}
    annotations:
      summary: "Prometheus has no metrics of any agent"
      runbook: /usr/share/doc/ec2cluster/manual/troubleshooting.md#all-nodes-gone

  - alert: Ec2clusterNobodyToTakeOver
    # With automatic failover the primary counts its candidates. Without it, any healthy replica counts.
    expr: |
      (
        max by (cluster, engine) (ec2cluster_failover_candidates)
        or sum by (cluster, engine) (ec2cluster_serves_readers)
      ) == 0
      and sum by (cluster, engine) (ec2cluster_serves_writers) > 0
    for: 5m
    labels: {severity: warning}
    annotations:
      summary: "No replica of {{ $labels.cluster }} could take over"
      runbook: /usr/share/doc/ec2cluster/manual/troubleshooting.md#nobody-to-take-over

  - alert: Ec2clusterReplicaLag
    # The default of failover-lag.
    expr: ec2cluster_replication_lag_bytes > 16 * 1024 * 1024
    for: 5m
    labels: {severity: warning}
    annotations:
      summary: "{{ $labels.instance }} of {{ $labels.cluster }} is more than 16 MB behind"
      runbook: /usr/share/doc/ec2cluster/manual/troubleshooting.md#lag

  - alert: Ec2clusterReplicaUnhealthy
    # The lag of a replica that is not connected is unknown.
    expr: ec2cluster_engine_replica == 1 and ec2cluster_serves_readers == 0
    for: 10m
    labels: {severity: warning}
    annotations:
      summary: "{{ $labels.instance }} of {{ $labels.cluster }} is a replica that serves no readers"
      runbook: /usr/share/doc/ec2cluster/manual/troubleshooting.md#lag

  - alert: Ec2clusterBackupOld
    # Six hours overdue, as for 'ec2cluster status'.
    expr: |
      time() - max by (cluster, engine) (ec2cluster_backup_last_timestamp_seconds)
      > max by (cluster, engine) (ec2cluster_backup_interval_seconds) + 6 * 3600
    for: 10m
    labels: {severity: warning}
    annotations:
      summary: "The newest backup of {{ $labels.cluster }} is overdue"
      runbook: /usr/share/doc/ec2cluster/manual/troubleshooting.md#old-backup

  - alert: Ec2clusterBackupMissing
    expr: |
      group by (cluster, engine) (ec2cluster_backup_interval_seconds)
      unless group by (cluster, engine) (ec2cluster_backup_last_timestamp_seconds)
    for: 6h
    labels: {severity: warning}
    annotations:
      summary: "{{ $labels.cluster }} has no backup, or its repository cannot be read"
      runbook: /usr/share/doc/ec2cluster/manual/troubleshooting.md#old-backup

  - alert: Ec2clusterBackupUnsound
    expr: max by (cluster, engine) (ec2cluster_backup_unsound) == 1
    for: 30m
    labels: {severity: warning}
    annotations:
      summary: "The backups of {{ $labels.cluster }} may not restore"
      runbook: /usr/share/doc/ec2cluster/manual/troubleshooting.md#unsound-backups

  - alert: Ec2clusterArchiveFailing
    expr: ec2cluster_archive_failing == 1
    for: 5m
    labels: {severity: critical}
    annotations:
      summary: "{{ $labels.instance }} of {{ $labels.cluster }} cannot archive its WAL"
      runbook: /usr/share/doc/ec2cluster/manual/troubleshooting.md#failing-archive

  - alert: Ec2clusterDiskFilling
    # Nearly full as for 'ec2cluster status', or half full and full in 4 hours at the last hour's pace.
    expr: |
      ec2cluster_disk_low == 1
      or (
        ec2cluster_disk_free_bytes < ec2cluster_disk_size_bytes / 2
        and predict_linear(ec2cluster_disk_free_bytes[1h], 4 * 3600) < 0
      )
    for: 10m
    labels: {severity: warning}
    annotations:
      summary: "A disk of {{ $labels.instance }} of {{ $labels.cluster }} is filling up"
      runbook: /usr/share/doc/ec2cluster/manual/troubleshooting.md#full-disk

  - alert: Ec2clusterDiskFull
    expr: ec2cluster_disk_unwritable == 1
    for: 1m
    labels: {severity: critical}
    annotations:
      summary: "A disk of {{ $labels.instance }} of {{ $labels.cluster }} is full or read-only"
      runbook: /usr/share/doc/ec2cluster/manual/troubleshooting.md#full-disk

  - alert: Ec2clusterWritesFailing
    expr: ec2cluster_writes_failing == 1
    for: 2m
    labels: {severity: critical}
    annotations:
      summary: "The primary of {{ $labels.cluster }} runs, and cannot write"
      runbook: /usr/share/doc/ec2cluster/manual/troubleshooting.md#failing-writes

  - alert: Ec2clusterRoleRecordUnreadable
    expr: |
      ec2cluster_role_record_age_seconds > 300
      or (ec2cluster_role_record_readings_total > 0 unless ignoring (outcome) ec2cluster_role_record_age_seconds)
    for: 2m
    labels: {severity: warning}
    annotations:
      summary: "{{ $labels.instance }} of {{ $labels.cluster }} cannot read the role record"
      runbook: /usr/share/doc/ec2cluster/manual/troubleshooting.md#role-record-unreadable

  - alert: Ec2clusterConfigurationOutdated
    expr: ec2cluster_config_outdated == 1
    for: 10m
    labels: {severity: warning}
    annotations:
      summary: "{{ $labels.instance }} of {{ $labels.cluster }} does not run with the cluster's current configuration"
      runbook: /usr/share/doc/ec2cluster/manual/troubleshooting.md#outdated-configuration

  - alert: Ec2clusterRecovered
    expr: |
      increase(ec2cluster_takeovers_total[15m]) > 0
      or increase(ec2cluster_demotions_total[15m]) > 0
      or increase(ec2cluster_restarts_total[15m]) > 0
    labels: {severity: info}
    annotations:
      summary: "{{ $labels.instance }} of {{ $labels.cluster }} has taken over, or its agent has stopped or restarted the server"
      runbook: /usr/share/doc/ec2cluster/manual/troubleshooting.md#recovered
