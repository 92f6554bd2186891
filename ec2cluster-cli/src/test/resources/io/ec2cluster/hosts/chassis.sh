# chassis.sh IMAGE NAME ADDRESS RESOLVER SETTING...: what outlasts a host's boots, its disk and its
# network. Runs in a mount and a network namespace of its own, which go when its input is closed.
image=$1 name=$2 address=$3 resolver=$4
shift 4
mount -t tmpfs -o mode=755 disk /mnt
cd /mnt
mkdir upper work root
mount -t overlay -o "lowerdir=$image,upperdir=upper,workdir=work" overlay root
ip link set lo up

cd root
echo "$name" >etc/hostname
tr -d - </proc/sys/kernel/random/uuid >etc/machine-id
printf '127.0.0.1 localhost\n%s %s\n' "$address" "$name" >etc/hosts
echo "nameserver $resolver" >etc/resolv.conf

# A hardened unit gets a /proc of its own, with the kernel's boot id instead of the host's.
mkdir -p etc/systemd/system/ec2cluster-.service.d
printf '[Service]\nBindReadOnlyPaths=/proc/sys/kernel/random/boot_id\n' >etc/systemd/system/ec2cluster-.service.d/boot-id.conf

# Units, logins and sudo all find the stand-ins of AWS.
mkdir -p etc/systemd/system.conf.d
printf '[Manager]\nDefaultEnvironment=%s\n' "$*" >etc/systemd/system.conf.d/aws.conf
printf '%s\n' "$@" >etc/environment
echo "Defaults env_keep += \"$(cut -d= -f1 etc/environment | xargs) DEBIAN_FRONTEND\"" >etc/sudoers.d/aws
# Debian 12's AWS CLI does not know the one variable, and wants a final slash in the other.
cat >usr/local/bin/aws <<'END'
#!/bin/sh
AWS_EC2_METADATA_SERVICE_ENDPOINT=$AWS_ENDPOINT_URL/ exec /usr/bin/aws --endpoint-url "$AWS_ENDPOINT_URL" "$@"
END
chmod 755 usr/local/bin/aws

echo ready
exec cat
