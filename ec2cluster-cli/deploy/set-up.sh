# shellcheck shell=bash
# The set-up of a node: the one source of all user data. After a change, run ./generate, which copies it into
# cloudformation/ and user-data/. The Terraform module reads it directly.
#
# A line "## TAG..." starts a part, which goes to the scripts that have all of these tags:
#   node                    every script
#   group                   a node whose Auto Scaling group has the lifecycle hooks; else it is plain sh
#   stack, terraform        what created that group
#   database                Postgres or Redis
#   postgres, redis, etcd   the engine
# A dollar sign with braces is a placeholder, never a shell variable.
## group
# Sets the node up as docs/getting-started.md does, and reports whether that has worked.
set -euo pipefail
export AWS_DEFAULT_REGION='${Region}' GROUP='${Group}' DEBIAN_FRONTEND=noninteractive
restore=none group_made=0 state=new
imds=$(printenv AWS_EC2_METADATA_SERVICE_ENDPOINT || echo http://169.254.169.254)
token=$(curl -fsS --retry 5 --noproxy '*' -X PUT -H 'X-aws-ec2-metadata-token-ttl-seconds: 60' "$imds/latest/api/token")
instance=$(curl -fsS --retry 5 --noproxy '*' -H "X-aws-ec2-metadata-token: $token" "$imds/latest/meta-data/instance-id")

# A hook begins a moment after its cause.
complete_hook() {
  for _ in 1 2 3 4 5 6; do
    aws autoscaling complete-lifecycle-action --auto-scaling-group-name '${Group}' --instance-id "$instance" \
      --lifecycle-hook-name "${Group}-$1" --lifecycle-action-result "$2" && return 0
    sleep 5
  done
  return 1
}
## stack
# Only a stack that waits for the instance accepts it.
signal() {
  aws cloudformation signal-resource --stack-name '${Group}' --logical-resource-id Group \
    --unique-id "$instance" --status "$1" || true
}
## terraform
# There is no stack to signal: Terraform waits until the instances are in service.
signal() { :; }
## group
# The group tries again and again, so a node that never got data takes its empty volume with it.
abandon() {
  echo 'the set-up has failed, see above: the launch is abandoned' >&2
  [[ -e /var/lib/ec2cluster && $restore != unchecked && $state != empty ]] || aws ec2 modify-instance-attribute --instance-id "$instance" \
    --block-device-mappings 'DeviceName=/dev/sdf,Ebs={DeleteOnTermination=true}' || true
  signal FAILURE
  complete_hook arrival ABANDON && complete_hook departure CONTINUE
}
## node
fetch() {
  case $1 in
    s3://*) aws s3 cp --only-show-errors "$1" "$3" ;;
    *) curl -fsS --location --retry 5 --output "$3" "$1" ;;
  esac
  echo "$2  $3" | sha256sum --check --quiet -
}
# The image's own updates may hold a lock, and a mirror may fail for a moment.
apt_get() {
  for pause in 5 30 0; do
    apt-get -qq -o DPkg::Lock::Timeout=300 "$@" && return
    sleep "$pause"
    apt_update
  done
  return 1
}
# Debian removes suites that its images name, such as backports. An installation fails if it needs one.
apt_update() { apt-get -qq update || true; }
## group
# Not where this is run again by hand: that node may hold data.
[ -e /var/lib/ec2cluster ] || trap abandon EXIT

## group database
apt_update
apt_get install awscli default-jre-headless unzip
## group etcd
if command -v dnf >/dev/null; then
  dnf -y -q install java-17-amazon-corretto-headless unzip
else
  apt_update
  apt_get install awscli default-jre-headless unzip
fi
## node
work=$(mktemp -d)
cd "$work"
fetch '${ProgramUrl}' '${ProgramChecksum}' ec2cluster
if [ "$(head -c 2 ec2cluster)" != PK ]; then
  mv ec2cluster ec2cluster.deb
  apt_get install ./ec2cluster.deb
elif unzip -q ec2cluster 'META-INF/ec2cluster/*'; then
  sh META-INF/ec2cluster/install ec2cluster
else
  echo '${ProgramUrl} lacks the launcher and the units: it is older than this user data; build it again' >&2
  exit 1
fi
## group
# Amazon Linux has the agent already. A cluster needs its node more than a shell on it.
if [ '${SsmAgent}' = install ] && ! command -v dnf >/dev/null; then
  s3=$(printenv AWS_ENDPOINT_URL || echo 'https://s3.${Region}.${UrlSuffix}')
  curl -fsS --retry 5 --max-time 120 --output agent.deb \
    "$s3/amazon-ssm-${Region}/latest/debian_$(dpkg --print-architecture)/amazon-ssm-agent.deb" &&
    apt_get install ./agent.deb || echo 'the SSM Agent is not installed, see above: this node has no shell' >&2
fi
/usr/lib/ec2cluster/ec2cluster-grow new 0 || echo 'this volume may be smaller than those of the other nodes' >&2
# watch_disks FOLDER
watch_disks() {
  printf 'FOLDER=%s\nGROUP=${Group}\nAWS_DEFAULT_REGION=${Region}\n' "$1" >/etc/default/ec2cluster-disks
  systemctl enable --now ec2cluster-disks.timer || echo '${ProgramUrl} is older than this user data: no alarm watches the disks' >&2
}
## group database
cd /
rm -r "$work"
## database
# An upgrade of the server's package restarts it without a handover. The pattern is the beginning of a name.
echo 'Unattended-Upgrade::Package-Blacklist { "${Engine}"; };' >/etc/apt/apt.conf.d/52ec2cluster
## postgres
/usr/lib/ec2cluster/ec2cluster-volume /dev/sdf /var/lib/postgresql
server=postgresql-${PostgresVersion}
offered=$(apt-cache madison "$server")
if [ -z "$offered" ]; then
  echo "this image has no $server: installing the version of its distribution" >&2
  server=postgresql
fi
apt_get install "$server" pgbackrest
## group postgres
watch_disks /var/lib/postgresql
origin=pooler
## redis
/usr/lib/ec2cluster/ec2cluster-volume /dev/sdf /var/lib/redis
apt_get install redis-server
# The package leaves a folder that is there already, as the volume's is, to root.
chown -R redis: /var/lib/redis
chmod 750 /var/lib/redis
## group redis
watch_disks /var/lib/redis
origin=origin
## group database
packages='${ExtraPackages}'
# shellcheck disable=SC2086 # a list
[ -z "$packages" ] || apt_get install $packages
aws ssm get-parameter --name '${PasswordParameter}' --with-decryption >/dev/null

# What has been deleted counts as old.
ask() {
  { said=$(aws "$@" --output text 2>&1 >&3); } 3>&1 || { echo "$said" >&2; [[ $said = *NotFound* ]] && echo @0; }
}
# A group that is older than both of these was made by an earlier template. Its new nodes accept what its old ones do.
group_made=$(aws autoscaling describe-auto-scaling-groups --auto-scaling-group-names '${Group}' \
  --query 'AutoScalingGroups[0].CreatedTime' --output text | date -f - +%s)
secret_made=$(ask secretsmanager describe-secret --secret-id '${AdminSecret}' --query CreatedDate | date -f - +%s)
first=$(ask ssm get-parameter --name "/ec2cluster/$GROUP/$origin:1" --query 'Parameter.[LastModifiedDate,Value]')
origin_made=$(echo "$first" | cut -f 1 | date -f - +%s)
earlier=$((group_made < secret_made && group_made < origin_made))

# Version 0 of the cluster's configuration: it counts until the store has one.
cat >/etc/ec2cluster/initial.yaml <<'END'
failover: ${Failover}
backup:
  verify-every: 7d
${Engine}:
END
## group postgres
# The security group says from where. An earlier cluster has its user already, perhaps with another password by now.
if [ "$earlier" = 1 ]; then
  cat >>/etc/ec2cluster/initial.yaml <<'END'
  hba: ["host app app 0.0.0.0/0 scram-sha-256"]
END
else
  # The parameter's first version tells what the cluster began with, unless the group is older.
  extensions='' statements=''
  if ((group_made >= origin_made)) && [[ $first = *statements || $first = @0 ]]; then
    extensions=', extensions: [pg_stat_statements]'
    statements=', shared_preload_libraries: pg_stat_statements, log_min_duration_statement: 1s, log_parameter_max_length: "0"'
  fi
  cat >>/etc/ec2cluster/initial.yaml <<END
  users:
    app: {password: "secretsmanager:${ApplicationSecret}"}
    admin: {password: "secretsmanager:${AdminSecret}", admin: true}
  databases: {app: {owner: app$extensions}}
  settings: {shared_buffers: 25%, effective_cache_size: 75%, maintenance_work_mem: 5%$statements}
END
  if ((group_made < origin_made)); then
    cat >>/etc/ec2cluster/initial.yaml <<'END'
  hba: ["hostssl app app 0.0.0.0/0 scram-sha-256", "hostssl all admin 0.0.0.0/0 scram-sha-256"]
END
  else
    cat >>/etc/ec2cluster/initial.yaml <<'END'
  hba: ["hostssl app +app 0.0.0.0/0 scram-sha-256", "hostssl all +admin 0.0.0.0/0 scram-sha-256"]
  pooler: true
END
    apt_get install pgbouncer
    # The agent runs its own, on the same port.
    systemctl disable --now pgbouncer.service
  fi
fi
## group redis
cat >>/etc/ec2cluster/initial.yaml <<'END'
  ${ReplicasSetting}
  users:
    app: {password: "secretsmanager:${ApplicationSecret}"}
END
if [ "$earlier" = 1 ]; then
  cat >>/etc/ec2cluster/initial.yaml <<'END'
  settings: {appendonly: "yes"}
END
else
  cat >>/etc/ec2cluster/initial.yaml <<'END'
    admin: {password: "secretsmanager:${AdminSecret}", admin: true}
  settings: {appendonly: "yes", maxmemory: 60%}
END
fi
## group database
cat >/etc/ec2cluster/config.yaml <<'END'
cluster: ${ClusterName}
engine: ${Engine}
cloud: aws
aws: {region: ${Region}, tag-role: true}
cluster-config: s3://${Bucket}/_config/${ClusterName}
cluster-config-initial: /etc/ec2cluster/initial.yaml
agent: {listen: "0.0.0.0:8008", open-to-network: true, retention: 7d}
coordination: {table: ${Table}}
backup: {to: "s3://${Bucket}/${ClusterName}"}
dns:
  zone-id: ${HostedZoneId}
  primary-name: primary.${ClusterName}.${HostedZone}
  replica-name: replica.${ClusterName}.${HostedZone}
  primary-ttl: 5s
  target: local-ipv4
${Engine}:
  password: ssm:${PasswordParameter}
## group postgres
  # The package makes a cluster of its own, which is moved aside while it is untouched.
  adopt-package-cluster: true
## group database
END
## group postgres
# With the certificate that Debian's package has made.
[ "$earlier" = 1 ] || echo '  sslmode: require' >>/etc/ec2cluster/config.yaml
## group database
authority='${Authority}'
## group redis
# The port speaks either TLS or plain text, and the nodes and clients of an older group speak plain text.
if [ -n "$authority" ]; then
  authority_made=$(aws secretsmanager describe-secret --secret-id "$authority" --query CreatedDate --output text | date -f - +%s)
  if ((group_made < authority_made)); then
    echo 'this cluster was created without certificates, and stays so: see docs/security.md' >&2
    authority=
  fi
fi
## group database
[ -z "$authority" ] ||
  echo "certificates: {authority: 'secretsmanager:$authority', names: [${CertificateNames}]}" >>/etc/ec2cluster/config.yaml
from='${RestoreFrom}'
[[ -z $from || $from = 's3://${Bucket}/${ClusterName}' ]] || sed -i "s|^backup: .|&from: '$from', |" /etc/ec2cluster/config.yaml
ec2cluster config check || { echo 'if ${ProgramUrl} is older than this user data, give the stack a newer one' >&2; exit 1; }
cat >/etc/default/ec2cluster-departure <<'END'
GROUP=${Group}
HOOK=${Group}-departure
END
# Only in a new group: after a later loss of all nodes, RestoreTo would be the wrong time.
if [ -n "$from" ] && (($(date +%s) - group_made < 86400)); then
  restore=unchecked
  /usr/lib/ec2cluster/ec2cluster-restore check '${RestoreTo}' "$group_made"
  restore=begun
  printf 'GROUP=${Group}\nAWS_DEFAULT_REGION=${Region}\nTIME=%s\nSINCE=%s\n' '${RestoreTo}' "$group_made" >/etc/default/ec2cluster-restore
  systemctl enable --now ec2cluster-restore.service
fi
systemctl enable --now --no-block ec2cluster-init.service ec2cluster-agent.service ec2cluster-departure.service

# Without a primary or a backup (11) a stack is not created, but the node stays and waits for one.
result=SUCCESS
arrive() {
  state=$(/usr/lib/ec2cluster/ec2cluster-arrival ec2cluster-init.service) || { [ $? = 11 ] || exit 1; result=FAILURE; }
}
arrive
# Route 53 needs a minute to spread a new cluster's names, and a resolver that is asked earlier remembers their absence.
young=$(($(date +%s) - group_made <= 1800))
((!young)) || sleep "$(printenv DNS_SPREAD || echo 60)"
signal "$result"
# In service is who has the data. A restore's first nodes cannot wait for that: the creation of their group would time out.
while [[ $state = working && ($restore = none || $young = 0) ]]; do
  aws autoscaling record-lifecycle-action-heartbeat --auto-scaling-group-name "$GROUP" --instance-id "$instance" \
    --lifecycle-hook-name "$GROUP-arrival" || true
  arrive
done
trap - EXIT
complete_hook arrival CONTINUE || echo 'the group holds no launch of this instance' >&2
