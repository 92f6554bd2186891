# shellcheck shell=sh disable=SC2154
# Sets a node up as docs/start/getting-started.md does. The user data loads these functions from /usr/lib/ec2cluster, runs them
# with 'set -e', and provides those of install.sh. A node of a group also has those of launch.sh and logs.sh, and these parameters:
#   every engine       GROUP AWS_DEFAULT_REGION engine stack url_suffix ssm_agent table authority zone zone_id
#   Postgres, Redis    cluster bucket password_parameter application_secret admin_secret certificate_names
#                      member_label extra_packages failover restore_from restore_to
#   Postgres           postgres_version pooler standby_of standby_region standby_stream standby_delay
#   Redis              replicas_expected
#   etcd               etcd_source etcd_version etcd_architecture etcd_checksum regions snapshots record_name
#                      client_certificates plain_across_regions cluster_config
# Environment, for tests: DNS_SPREAD and DNS_PATIENCE, in seconds.
lib=/usr/lib/ec2cluster
etc=/etc/ec2cluster
pgdg=/usr/share/postgresql-common/pgdg/apt.postgresql.org.sh

set_up_postgres() {
  prepare_machine
  configure_database
  upgraded=$(upgraded_version)
  [ -z "$upgraded" ] || extra_packages=$(echo "$extra_packages" | sed "s/postgresql-[0-9][0-9]-/postgresql-$upgraded-/g")
  install_postgres "${upgraded:-$postgres_version}" "$upgraded"
  # Also without the pooler, because the stored configuration may turn it on. The agent runs its own, on the same port.
  apt_get install pgbouncer
  systemctl disable --now pgbouncer.service
  set_up_database /var/lib/postgresql
}

set_up_redis() {
  prepare_machine
  install_redis
  set_up_database /var/lib/redis
}

# set_up_database FOLDER
set_up_database() {
  watch_disks "$1"
  # shellcheck disable=SC2086 # a list
  [ -z "$extra_packages" ] || apt_get install $extra_packages
  aws ssm get-parameter --name "$password_parameter" --with-decryption >/dev/null
  configure_database
  ec2cluster config check
  require_same_settings
  domain=$cluster.$zone
  {
    printf 'GROUP=%s\nHOOK=%s-departure\n' "$GROUP" "$GROUP"
    ! group_is_younger 7200 || printf 'STACK=%s\nZONE_ID=%s\nDOMAIN=%s\n' "$stack" "$zone_id" "$domain"
  } >/etc/default/ec2cluster-departure
  check_zone_if_first
  restores=no
  # Only in a new group: after a later loss of all nodes, RestoreTo would be the wrong time.
  if [ -n "$restore_from" ] && group_is_younger 86400; then
    begin_restore
  fi
  start_database
}

set_up_etcd() {
  prepare_machine
  install_etcd
  watch_disks /var/lib/etcd
  [ -z "$authority" ] || prepare_etcd_certificates
  configure_etcd
  start_etcd
}

start_etcd() {
  domain=${record_name:-$GROUP}.$zone first=no
  if [ -n "$zone" ] && group_is_younger 1800; then
    first=yes
    require_visible_zone
  fi
  systemctl enable --now --no-block ec2cluster-etcd.service
  # The service completes the hook itself, once its member votes.
  "$lib/ec2cluster-arrival" ec2cluster-etcd.service
  trap - EXIT
  # An update must not fail for DNS alone. A cluster over several regions may have no quorum before the other stacks exist.
  if [ "$first" = no ] || [ -n "$regions" ] || connects_by "$domain" "$lib/ec2cluster-health" "$domain"; then
    signal SUCCESS
  else
    # It may be in service already, so it lets the creation time out.
    send_log set-up <"$output"
  fi
}

prepare_machine() {
  printf 'GROUP=%s\nAWS_DEFAULT_REGION=%s\n' "$GROUP" "$AWS_DEFAULT_REGION" >/etc/default/ec2cluster-logs
  systemctl enable --now --no-block ec2cluster-logs.service
  group_made=$(seconds_of autoscaling describe-auto-scaling-groups --auto-scaling-group-names "$GROUP" \
    --query 'AutoScalingGroups[0].CreatedTime')
  # Amazon Linux has the agent already. A cluster needs its node more than a shell on it.
  if [ "$ssm_agent" = install ] && ! command -v dnf >/dev/null; then
    install_ssm_agent || echo 'the SSM Agent is not installed, see above: this node has no shell' >&2
  fi
  "$lib/ec2cluster-grow" new 0 || echo 'this volume may be smaller or slower than those of the other nodes' >&2
}

install_ssm_agent() {
  s3=${AWS_ENDPOINT_URL:-https://s3.$AWS_DEFAULT_REGION.$url_suffix}
  work=$(mktemp -d) &&
    curl -fsS --retry 5 --max-time 120 --output "$work/agent.deb" \
      "$s3/amazon-ssm-$AWS_DEFAULT_REGION/latest/debian_$(dpkg --print-architecture)/amazon-ssm-agent.deb" &&
    apt_get install "$work/agent.deb" && rm -r "$work"
}

# watch_disks FOLDER
watch_disks() {
  printf 'FOLDER=%s\nGROUP=%s\nAWS_DEFAULT_REGION=%s\n' "$1" "$GROUP" "$AWS_DEFAULT_REGION" >/etc/default/ec2cluster-disks
  systemctl enable --now ec2cluster-disks.timer
}

# hold_back PREFIX: an upgrade of the server's package would restart it without a handover.
hold_back() {
  echo "Unattended-Upgrade::Package-Blacklist { \"$1\"; };" >/etc/apt/apt.conf.d/52ec2cluster
}

# After 'upgrade-major' the role record has the version. If it cannot be read, init refuses a node with the wrong one.
upgraded_version() {
  # The node takes no copy of the cluster's configuration yet.
  sed '/^cluster-config/d' "$etc/config.yaml" >"$etc/asking.yaml"
  answer=0
  version=$(ec2cluster --config "$etc/asking.yaml" node major-version) || answer=$?
  rm "$etc/asking.yaml"
  case $answer in
    0) echo "$version" ;;
    10) ;;
    *) echo 'whether the cluster was upgraded is not known, see above' >&2 ;;
  esac
}

# install_postgres VERSION [EXACTLY]: takes from the PostgreSQL project what the distribution lacks.
install_postgres() {
  hold_back postgres
  "$lib/ec2cluster-volume" /dev/sdf /var/lib/postgresql
  server=postgresql-$1
  offered=$(apt-cache madison "$server")
  if [ -z "$offered" ] && [ -z "${2:-}" ] && { [ "$1" = 15 ] || [ "$1" = 17 ]; }; then
    # These two are defaults, so clusters on other images have data of their distribution's version.
    echo "this image has no $server: installing the version of its distribution" >&2
    server=postgresql
  elif [ -z "$offered" ]; then
    # The distribution's package has that repository's key.
    apt_get install postgresql-common
    "$pgdg" -y || apt_update
  fi
  apt_get install "$server" pgbackrest
  # The package of a later version, for an upgrade, is not to bring a second cluster.
  pg_conftool /etc/postgresql-common/createcluster.conf set create_main_cluster false
}

install_redis() {
  hold_back redis
  "$lib/ec2cluster-volume" /dev/sdf /var/lib/redis
  apt_get install redis-server
  # The package leaves a folder that is there already, as the volume's is, to root.
  chown -R redis: /var/lib/redis
  chmod 750 /var/lib/redis
}

install_etcd() {
  work=$(mktemp -d)
  archive=etcd-v$etcd_version-linux-$etcd_architecture
  fetch "$etcd_source/v$etcd_version/$archive.tar.gz" "$etcd_checksum" "$work/etcd.tar.gz"
  tar --extract --gzip --no-same-owner --file "$work/etcd.tar.gz" --directory "$work"
  # etcd, etcdctl, and from 3.5 on etcdutl, which tests and restores snapshots.
  install --mode=0755 "$work/$archive/etcd"* /usr/bin/
  rm -r "$work"
  "$lib/ec2cluster-volume" /dev/sdf /var/lib/etcd
  getent passwd etcd >/dev/null || useradd --system --no-create-home --shell /sbin/nologin etcd
}

# Writes the node's own file, and version 0 of the cluster's configuration, which counts until the store has one.
configure_database() {
  from=''
  [ -z "$restore_from" ] || from="from: '$restore_from', "
  cat >"$etc/config.yaml" <<END
cluster: $cluster
engine: $engine
cloud: aws
aws: {region: $AWS_DEFAULT_REGION, tag-role: true}
cluster-config: s3://$bucket/_config/$cluster
cluster-config-initial: $etc/initial.yaml
agent: {listen: "0.0.0.0:8008", open-to-network: true, retention: 7d}
coordination: {table: $table}
backup: {${from}to: "s3://$bucket/$cluster"}
dns:
  zone-id: $zone_id
  primary-name: primary.$cluster.$zone
  replica-name: replica.$cluster.$zone
  member-name: '$member_label{{n}}.$cluster.$zone'
  primary-ttl: 5s
  target: local-ipv4
$engine:
  password: ssm:$password_parameter
END
  cat >"$etc/initial.yaml" <<END
failover: $failover
backup:
  verify-every: 7d
$engine:
  users:
    app: {password: "secretsmanager:$application_secret"}
    admin: {password: "secretsmanager:$admin_secret", admin: true}
END
  "configure_$engine"
  [ -z "$authority" ] ||
    echo "certificates: {authority: 'secretsmanager:$authority', names: [$certificate_names]}" >>"$etc/config.yaml"
}

configure_postgres() {
  cat >>"$etc/config.yaml" <<'END'
  # The package makes a cluster of its own, which is moved aside while it is untouched.
  adopt-package-cluster: true
END
  # Every stack has TLS: with its authority, by which the members verify each other, or with the package's certificate.
  echo "  ${authority:+foreign-}sslmode: require" >>"$etc/config.yaml"
  if [ -n "${standby_of:-}" ]; then
    echo "  standby: {from: '$standby_of', region: ${standby_region:-$AWS_DEFAULT_REGION}, stream: [$standby_stream], delay: $standby_delay}" >>"$etc/config.yaml"
  fi
  # The security group says from where.
  cat >>"$etc/initial.yaml" <<'END'
  databases: {app: {owner: app, extensions: [pg_stat_statements]}}
  settings: {shared_buffers: 25%, effective_cache_size: 75%, maintenance_work_mem: 5%, shared_preload_libraries: pg_stat_statements, log_min_duration_statement: 1s, log_parameter_max_length: "0"}
  hba: ["hostssl app +app 0.0.0.0/0 scram-sha-256", "hostssl all +admin 0.0.0.0/0 scram-sha-256"]
END
  [ "$pooler" = no ] || echo '  pooler: true' >>"$etc/initial.yaml"
}

configure_redis() {
  echo '  sentinel: {listen: "0.0.0.0:26379"}' >>"$etc/config.yaml"
  [ -n "$authority" ] || echo '  tls: false' >>"$etc/config.yaml"
  echo '  settings: {maxmemory: 60%}' >>"$etc/initial.yaml"
  echo "  replicas-expected: $replicas_expected" >>"$etc/initial.yaml"
}

configure_etcd() {
  name=${record_name:-$GROUP}
  # Route 53 compares the policy with names in lower case, and CloudFormation cannot convert one.
  [ -z "$zone" ] || [ "$name" = "$(echo "$name" | tr '[:upper:]' '[:lower:]')" ] ||
    refuse "the stack's name $GROUP has capitals: set the parameter RecordName to the same name in lower case"
  {
    cat <<END
cluster: $GROUP
cloud: aws
coordination: {provider: dynamodb, table: $table}
etcd:
  group: {auto-scaling-group: $GROUP}
  binary: /usr/bin/etcd
  data-directory: /var/lib/etcd/main
  checks-port: 2382
  snapshots: {to: '$snapshots'}
END
    [ -z "$zone" ] || printf '  zone: %s\n  name: "%s"\n' "$zone" "$name"
    [ -z "$regions" ] || echo "  regions: [$regions]"
    [ "$plain_across_regions" = no ] || echo '  plain-across-regions: true'
    if [ -z "$authority" ] || [ "$client_certificates" = no ]; then
      echo '  client-cert-auth: false'
    elif [ "$client_certificates" = yes ]; then
      echo '  client-cert-auth: true'
    fi
    # Another VPC may have a zone of the same name.
    [ -z "$zone" ] || [ -z "$zone_id" ] || echo "dns: {zone-id: $zone_id}"
    [ -z "$authority" ] || echo "certificates: {authority: 'secretsmanager:$authority'}"
    # The stacks of several regions would each have their own store.
    [ -n "$regions" ] || printf "engine: etcd\ncluster-config: '%s'\n" "$cluster_config"
  } >"$etc/config.yaml"
}

prepare_etcd_certificates() {
  # The members of a group that is older than its secret speak plain HTTP. This failure rolls the update back.
  authority_made=$(seconds_of secretsmanager describe-secret --secret-id "$authority" --query CreatedDate)
  [ "$authority_made" -le "$group_made" ] || refuse 'Certificates cannot be turned on in an existing stack: see docs/operate/security.md'
  command -v openssl >/dev/null || dnf_install openssl
  # All regions use the secret of the first.
  [ -z "$regions" ] || authority=$(aws secretsmanager describe-secret --region "${regions%%,*}" \
    --secret-id "ec2cluster/$GROUP/authority" --query ARN --output text)
}

# A node with other settings than the cluster's might lock clients out once it serves them.
require_same_settings() {
  compared=0
  ec2cluster config compare >&2 || compared=$?
  [ "$compared" != 10 ] || refuse_settings 'its nodes have other settings than this one would get'
  if [ "$compared" != 0 ]; then
    versions=$(aws autoscaling describe-auto-scaling-groups --auto-scaling-group-names "$GROUP" --output text \
      --query 'AutoScalingGroups[0].Instances[].[LaunchTemplate.Version]')
    [ "$(echo "$versions" | sort -u | wc -l)" = 1 ] ||
      refuse_settings 'its settings are not known, see above, and its nodes come from other user data'
  fi
}

refuse_settings() {
  refuse "this node does not join the cluster $cluster, because $1. Store them first, on one of those nodes and with an" \
    "operator's permissions: ec2cluster config get >cluster.yaml && ec2cluster config apply cluster.yaml"
}

# Ends the set-up of a node that has no data yet.
refuse() {
  echo "$*" >&2
  state=empty
  exit 1
}

begin_restore() {
  state=empty
  "$lib/ec2cluster-restore" check "$restore_to" "$group_made"
  state=new restores=yes
  printf 'GROUP=%s\nAWS_DEFAULT_REGION=%s\nTIME=%s\nSINCE=%s\n' "$GROUP" "$AWS_DEFAULT_REGION" "$restore_to" "$group_made" \
    >/etc/default/ec2cluster-restore
  systemctl enable --now ec2cluster-restore.service
}

# The first nodes are those that begin before any node of the group has had the role. All others join a cluster that has served.
check_zone_if_first() {
  due=0
  ec2cluster node restore-due --since "$group_made" >/dev/null || due=$?
  first=no
  if [ "$due" = 0 ] || { [ "$due" != 10 ] && group_is_younger 1800; }; then
    first=yes
  fi
  # Before the cluster is founded, so that this failure leaves nothing behind.
  [ "$first" = no ] || require_visible_zone
}

start_database() {
  systemctl enable --now --no-block ec2cluster-init.service ec2cluster-agent.service ec2cluster-departure.service
  arrive
  if [ "$restores" = yes ] && group_is_younger 1800 && [ "$state" != up ] && [ "$has_source" = yes ]; then
    # A restore's first nodes cannot wait for their data: the creation of their group would time out.
    [ "$first" = yes ] || require_visible_zone
    signal SUCCESS
  else
    # In service is who has the data.
    while [ "$state" = working ]; do
      prolong_arrival
      arrive
    done
    prolong_arrival
    judge_arrival
  fi
  trap - EXIT
  complete_hook arrival CONTINUE || echo 'the group holds no launch of this instance' >&2
}

# 11 means that the cluster has neither a primary nor a backup.
arrive() {
  has_source=yes
  state=$("$lib/ec2cluster-arrival" ec2cluster-init.service) || { [ $? = 11 ] || exit 1; has_source=no; }
}

prolong_arrival() {
  aws autoscaling record-lifecycle-action-heartbeat --auto-scaling-group-name "$GROUP" --instance-id "$instance" \
    --lifecycle-hook-name "$GROUP-arrival" || true
}

# A later node stays without a signal: another one would find the same DNS, and no primary either.
judge_arrival() {
  if [ "$state" = up ] && connects_by "primary.$domain" ec2cluster node connect; then
    signal SUCCESS
  elif [ "$first" = no ]; then
    echo 'this node goes into service all the same' >&2
  elif [ "$state" = up ]; then
    exit 1
  elif [ "$has_source" = yes ]; then
    # It waits for a person to restore the backups.
    signal SUCCESS
  else
    echo "the new cluster has no primary, see above. If an earlier one has left its records below $domain, delete them" >&2
    exit 1
  fi
}

# connects_by NAME COMMAND...
connects_by() {
  host=$1
  shift
  # A resolver that is asked before Route 53 has spread a name remembers its absence for 15 minutes.
  if [ "$first" = yes ] || group_is_younger 1800; then
    within "${DNS_PATIENCE:-900}" is_in_zone "$host" && probe_zone after "${DNS_SPREAD:-60}"
  fi && within "${DNS_PATIENCE:-120}" "$@" && return
  echo "this node cannot connect to $host" >&2
  return 1
}

is_in_zone() {
  [ "$(aws route53 list-resource-record-sets --hosted-zone-id "$zone_id" --start-record-name "$1" --max-items 1 --output json \
    --query "ResourceRecordSets[0].Name == '$1.'")" = true ]
}

require_visible_zone() {
  probe_zone before 0 && return
  [ $? = 1 ] || refuse "this node cannot write a record below $domain to the hosted zone $zone_id, see above"
  refuse "this node cannot resolve the names below $domain in the hosted zone $zone_id. A private zone has to be associated" \
    'with the VPC, which needs enableDnsSupport and enableDnsHostnames. A public zone has to be delegated'
}

# probe_zone LABEL SECONDS: whether a new record reaches this node's resolver, which is asked from that time on. The record is
# a wildcard, so that each try has a name whose absence nobody remembers.
probe_zone() {
  probe=$1-$instance.probe.$domain tries=0 seen=0
  address=$("$lib/ec2cluster-metadata" local-ipv4) && change_probe CREATE || return 5
  sleep "$2"
  within "${DNS_PATIENCE:-240}" resolves_probe || seen=$?
  change_probe DELETE || echo "the record *.$probe is left" >&2
  return "$seen"
}

change_probe() {
  aws route53 change-resource-record-sets --hosted-zone-id "$zone_id" --change-batch "{\"Changes\": [{\"Action\": \"$1\",
    \"ResourceRecordSet\": {\"Name\": \"*.$probe\", \"Type\": \"A\", \"TTL\": 5, \"ResourceRecords\": [{\"Value\": \"$address\"}]}}]}" >/dev/null
}

resolves_probe() {
  tries=$((tries + 1))
  case $(getent ahostsv4 "$$-$tries.$probe.") in "$address "*) ;; *) return 1 ;; esac
}

# within SECONDS COMMAND...: repeats it until it succeeds.
within() {
  end=$(($(date +%s) + $1))
  shift
  until "$@"; do
    [ "$(date +%s)" -lt "$end" ] || return
    sleep 2
  done
}

group_is_younger() {
  [ $(($(date +%s) - group_made)) -le "$1" ]
}

# seconds_of ARGUMENT...: the time that the AWS CLI prints, since 1970.
seconds_of() {
  time=$(aws "$@" --output text) && date -d "$time" +%s
}
