# Prometheus alerting rules for all engines. Name this file in rule_files, and scrape /metrics of every node's
# agent or etcd.checks-port, and of 'rds monitor' or 'elb monitor'. To test a change: promtool test rules rules-test.yaml
groups:
- name: ec2cluster
  rules:
  - alert: Ec2clusterProblem
    expr: max by (cluster, engine, check) (ec2cluster_check_failing{severity="problem"}) == 1
    for: 3m
    labels: {severity: critical}
    annotations:
      summary: "{{ $labels.cluster }} has the problem {{ $labels.check }}: run 'ec2cluster status'"
      runbook: /usr/share/doc/ec2cluster/manual/on-call/troubleshooting.md#health-checks

  - alert: Ec2clusterWarning
    expr: max by (cluster, engine, check) (ec2cluster_check_failing{severity="warning"}) == 1
    for: 15m
    labels: {severity: warning}
    annotations:
      summary: "{{ $labels.cluster }} has the warning {{ $labels.check }}: run 'ec2cluster status'"
      runbook: /usr/share/doc/ec2cluster/manual/on-call/troubleshooting.md#health-checks

  # The rest is what 'ec2cluster status' cannot see: the agents' answers, their silence, and trends.
  - alert: Ec2clusterNoPrimary
    expr: sum by (cluster, engine) (ec2cluster_serves_writers) == 0
    for: 2m
    labels: {severity: critical}
    annotations:
      summary: "{{ $labels.cluster }} has no primary that accepts writes"
      runbook: /usr/share/doc/ec2cluster/manual/on-call/troubleshooting.md#no-primary

  - alert: Ec2clusterAllNodesGone
    # Without any series the rules above are silent.
    expr: |
      group by (cluster, engine) (last_over_time(ec2cluster_serves_writers[7d]))
      unless group by (cluster, engine) (ec2cluster_serves_writers)
    for: 2m
    labels: {severity: critical}
    annotations:
      summary: "No agent of {{ $labels.cluster }} answers"
      runbook: /usr/share/doc/ec2cluster/manual/on-call/troubleshooting.md#all-nodes-gone

  - alert: Ec2clusterNeverScraped
    expr: absent_over_time(ec2cluster_serves_writers[7d])
    for: 10m
    labels: {severity: warning}
    annotations:
      summary: "Prometheus has no metrics of any agent"
      runbook: /usr/share/doc/ec2cluster/manual/on-call/troubleshooting.md#all-nodes-gone

  - alert: Ec2clusterDiskFilling
    # Half full, and full in 4 hours at the last hour's pace.
    expr: |
      ec2cluster_disk_free_bytes < ec2cluster_disk_size_bytes / 2
      and predict_linear(ec2cluster_disk_free_bytes[1h], 4 * 3600) < 0
    for: 10m
    labels: {severity: warning}
    annotations:
      summary: "A disk of {{ $labels.instance }} of {{ $labels.cluster }} is filling up"
      runbook: /usr/share/doc/ec2cluster/manual/on-call/troubleshooting.md#full-disk

  - alert: Ec2clusterRecovered
    expr: |
      increase(ec2cluster_takeovers_total[15m]) > 0
      or increase(ec2cluster_demotions_total[15m]) > 0
      or increase(ec2cluster_restarts_total[15m]) > 0
    labels: {severity: info}
    annotations:
      summary: "{{ $labels.instance }} of {{ $labels.cluster }} has taken over, or its agent has stopped or restarted the server"
      runbook: /usr/share/doc/ec2cluster/manual/on-call/troubleshooting.md#recovered
