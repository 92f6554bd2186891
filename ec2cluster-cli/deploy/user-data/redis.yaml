#cloud-config
# A Redis node on Debian 12 or 13: the primary or a replica of the cluster "maindb". Applications connect as the user app.
# The role needs redis.json, failover.json and certificates.json of deploy/iam, and ssm:GetParameter on two SecureStrings: PARAMETER, the members' password,
# and APPLICATION, that of app. Make the table once, by 'ec2cluster coordination create', and let only the nodes reach port 8008.
# Clients use TLS, and verify the servers by the output of 'ec2cluster certificates authority'.
# The data's volume is the one attached as /dev/sdf, formatted if it is empty. Launch with DeleteOnTermination=false for it.
# If a step fails, the later ones are left out, and 'cloud-init status' says "error".
# Replace URL (of the package or of ec2cluster.jar), SUM (its SHA-256), ZONE (the id), REGION, PARAMETER and APPLICATION.
package_update: true
packages: [curl, unzip]
write_files:
- path: /etc/ec2cluster/config.yaml
  content: |
    cluster: maindb
    engine: redis
    cloud: aws
    failover: automatic
    agent: {listen: "0.0.0.0:8008", open-to-network: true, retention: 7d}
    certificates: {authority: "secretsmanager:ec2cluster/maindb/authority"}
    dns:
      zone-id: ZONE
      primary-name: primary.maindb.example.org
      replica-name: replica.maindb.example.org
      primary-ttl: 5s
      target: local-ipv4
    redis:
      password-file: /etc/ec2cluster/redis.password
      replicas-expected: 2
      users: {app: {password-file: /etc/ec2cluster/app.password}}
runcmd:
- |
  set -e
  # Generated from deploy/install.sh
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
      DEBIAN_FRONTEND=noninteractive apt-get -qq -o DPkg::Lock::Timeout=300 "$@" && return
      sleep "$pause"
      apt_update
    done
    return 1
  }
  # On Amazon Linux the SSM Agent updates itself at the first boot, and dnf does not wait for rpm's lock.
  dnf_install() {
    for pause in 5 10 15 30 60 60 0; do
      dnf -y -q install "$@" && return
      sleep "$pause"
    done
    return 1
  }
  # Debian removes suites that its images name, such as backports. An installation fails if it needs one.
  apt_update() { apt-get -qq update || true; }
  # Amazon Linux has the AWS CLI already, and Ubuntu 24.04 has no package of it.
  install_aws_cli() {
    if command -v aws >/dev/null; then
      return
    elif [ -n "$(apt-cache madison awscli)" ]; then
      apt_get install awscli
    else
      work=$(mktemp -d)
      curl -fsS --retry 5 --output "$work/cli.zip" "https://awscli.amazonaws.com/awscli-exe-linux-$(uname -m).zip"
      unzip -q -d "$work" "$work/cli.zip"
      "$work/aws/install"
      rm -r "$work"
    fi
  }
  # An image's own Java 25 is kept. Debian 12 has none to offer, so it gets Amazon's.
  install_java() {
    if grep -qs '^JAVA_VERSION="25' /usr/lib/jvm/*/release; then
      return
    elif command -v dnf >/dev/null; then
      dnf_install java-25-amazon-corretto-headless
    elif grep -q '^12' /etc/debian_version; then
      curl -fsS --retry 5 --output /etc/apt/keyrings/corretto.asc https://apt.corretto.aws/corretto.key
      echo 'deb [signed-by=/etc/apt/keyrings/corretto.asc] https://apt.corretto.aws stable main' >/etc/apt/sources.list.d/corretto.list
      apt_update
      apt_get install java-25-amazon-corretto-jdk
    else
      apt_get install openjdk-25-jre-headless
    fi
  }
  # install_program URL SUM: installs Java and the package or the jar, and loads the functions of its set-up.sh.
  install_program() {
    install_java
    work=$(mktemp -d)
    cd "$work"
    fetch "$1" "$2" ec2cluster
    if [ "$(head -c 2 ec2cluster)" != PK ]; then
      mv ec2cluster ec2cluster.deb
      apt_get install ./ec2cluster.deb
    elif unzip -q ec2cluster 'META-INF/ec2cluster/*'; then
      sh META-INF/ec2cluster/install ec2cluster
    fi
    cd /
    rm -r "$work"
    [ -e /usr/lib/ec2cluster/set-up.sh ] || { echo "$1 is older than this user data: use the program of the same version" >&2; exit 1; }
    . /usr/lib/ec2cluster/set-up.sh
  }
  # End of the generated lines.
  install_aws_cli
  install_program 'URL' 'SUM'
  install_redis
  password=$(aws ssm get-parameter --region 'REGION' --name 'PARAMETER' --with-decryption --query Parameter.Value --output text)
  echo "$password" | install -m 600 -o redis /dev/stdin /etc/ec2cluster/redis.password
  password=$(aws ssm get-parameter --region 'REGION' --name 'APPLICATION' --with-decryption --query Parameter.Value --output text)
  echo "$password" | install -m 600 -o redis /dev/stdin /etc/ec2cluster/app.password
  systemctl enable --now --no-block ec2cluster-init.service ec2cluster-agent.service
  /usr/lib/ec2cluster/ec2cluster-arrival ec2cluster-init.service
