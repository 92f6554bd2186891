# boot.sh COMMAND...: what a kernel and its initrd would do, by systemd's "Container Interface". Runs
# as the first process of new namespaces, and becomes COMMAND.
cat /proc/sys/kernel/random/uuid >/mnt/boot_id
mount --rbind /mnt/root /mnt/root
cd /mnt/root
mount -t proc proc proc
# The kernel is this machine's, so a host may not change it.
for part in proc/sys proc/sysrq-trigger proc/irq proc/bus; do
  [ ! -e $part ] || mount --bind -o ro $part $part
done
mount --bind -o ro /mnt/boot_id proc/sys/kernel/random/boot_id
mount -t sysfs -o ro sysfs sys
mount -t cgroup2 cgroup2 sys/fs/cgroup
mount -t tmpfs -o mode=755 run run
mount -t tmpfs -o mode=755 dev dev
cp -a /dev/null /dev/zero /dev/full /dev/random /dev/urandom /dev/tty dev
mkdir dev/pts
mount -t devpts -o newinstance,ptmxmode=666,mode=620,gid=5 devpts dev/pts
ln -s pts/ptmx dev/ptmx
pivot_root . mnt
cd /
umount -l /mnt
mount --make-rshared /
exec "$@"
