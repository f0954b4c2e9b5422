#!/bin/sh
# Usage: test_systemd.sh DIRECTORY
#
# Boots a Debian virtual machine with the packages in DIRECTORY installed, and runs systemd_checks.py in it. In the
# machine, systemd runs the cluster and the kernel enforces memory and CPU limits. The kernel is User Mode Linux, which
# runs as an ordinary process and needs no KVM. Its system calls are slow.
set -eu
packages="$(realpath "$1")"
here="$(dirname "$(realpath "$0")")"
. "$here/test_root.sh"
timeout_s=1200
new_debian
echo "127.0.0.1 localhost" >"$root/etc/hosts" # debootstrap omits this file, which Debian's own etcd.service needs.
cp "$packages"/sixfold-server_*.deb "$packages"/sixfold-client_*.deb "$packages"/sixfold-postgresql_*.deb "$here/systemd_checks.py" "$root/packages"
apt_install $(cd "$root" && printf '/%s ' packages/*.deb) systemd-sysv python3-pymysql python3-cryptography etcd-server kmod udev
inside systemctl --quiet disable postgresql
mkdir -p "$root/lib/modules"
cp -r /usr/lib/uml/modules/* "$root/lib/modules" # PostgreSQL needs the module fuse, whose device udev opens to all users.

cat >"$root/etc/systemd/system/checks.service" <<end
[Unit]
SuccessAction=poweroff
FailureAction=poweroff
[Service]
Type=oneshot
ExecStart=/usr/bin/python3 -u /packages/systemd_checks.py
StandardOutput=tty
StandardError=tty
TTYPath=/dev/console
[Install]
WantedBy=multi-user.target
end
inside systemctl --quiet enable checks

umount "$root/dev/shm" "$root/proc"
machine="$root.machine"
trap 'rm -rf "$machine"; finish' EXIT
mkdir "$machine"
truncate -s 8G "$machine/disk"
mkfs.ext4 -q -d "$root" "$machine/disk"

# Each system call in the machine switches between two processes of the host, which is four times as fast on a single CPU.
cpu="$(sed -n 's/^Cpus_allowed_list:\s*\([0-9]*\).*/\1/p' /proc/self/status)"
while :; do
  timeout --foreground "$timeout_s" taskset --cpu-list "$cpu" linux.uml mem=2G ubd0="$machine/disk" root=/dev/ubda rw quiet loglevel=0 \
    systemd.show_status=false con=null con0=null,fd:1 </dev/null 2>&1 | tee "$machine/results"
  grep -q "^reboot requested" "$machine/results" || break
done
grep -q "^all checks passed" "$machine/results" || fail "a check in the virtual machine did not pass"
