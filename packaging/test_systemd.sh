#!/bin/sh
# Boots a Debian that has the Debian packages of a directory as a machine of its own: test_systemd.sh DIRECTORY. There systemd
# runs the cluster, the kernel deals out memory and processors, and systemd_checks.py looks at both. The kernel is User
# Mode Linux, an ordinary program: it needs no KVM, and other programs run in it at the processor's own speed.
set -eu
packages="$(realpath "$1")"
here="$(dirname "$(realpath "$0")")"
. "$here/test_root.sh"
patience_s=1200
new_debian
cp "$packages"/sixfold-server_*.deb "$packages"/sixfold-client_*.deb "$here/systemd_checks.py" "$root/packages"
apt_install $(cd "$root" && printf '/%s ' packages/*.deb) systemd-sysv python3-pymysql

cat >"$root/etc/systemd/system/checks.service" <<end
[Unit]
After=sixfold.service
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

timeout --foreground "$patience_s" linux.uml mem=2G ubd0="$machine/disk" root=/dev/ubda rw quiet loglevel=0 \
  systemd.show_status=false con=null con0=null,fd:1 </dev/null 2>&1 | tee "$machine/results"
grep -q "^all fine" "$machine/results" || fail "the checks inside the machine"
