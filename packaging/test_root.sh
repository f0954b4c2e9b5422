# Functions for the package tests. They create a fresh Debian system in a temporary directory and run the packaged
# cluster in it. They need root, debootstrap and the Debian mirror that this host is configured to use.
# shellcheck shell=sh
root="$(mktemp -d)"
chmod 755 "$root"
started=""

finish() {
  if [ -n "$started" ]; then
    kill "$started" 2>/dev/null || true
    wait "$started" || true
  fi
  umount "$root/dev/shm" "$root/proc" 2>/dev/null || true
  rm -rf --one-file-system "$root"
}
trap finish EXIT

fail() {
  echo "FAILED: $*" >&2
  exit 1
}

inside() {
  env -i PATH=/usr/sbin:/usr/bin:/sbin:/bin DEBIAN_FRONTEND=noninteractive HOME=/root chroot "$root" "$@"
}

new_debian() {
  mirror="$(apt-get indextargets --format '$(SITE) $(CODENAME) $(COMPONENT)' 'Created-By: Packages' |
    awk '$2 == "bookworm" && $3 == "main" { print $1; exit }')"
  [ -n "$mirror" ] || fail "this host's apt configuration has no Debian 12 mirror"
  debootstrap --variant=minbase bookworm "$root" "$mirror" >"$root.log" 2>&1 || { tail "$root.log"; fail "debootstrap"; }
  rm -f "$root.log"
  mount -t proc proc "$root/proc"
  mkdir -p "$root/dev/shm"
  mount -t tmpfs tmpfs "$root/dev/shm"
  mkdir "$root/packages"
  echo 'Dpkg::Use-Pty "0";' >"$root/etc/apt/apt.conf.d/no-terminal"
}

# Usage: apt_install PACKAGE...
apt_install() {
  inside apt-get install -y -qq --no-install-recommends "$@" >"$root/tmp/apt.log" 2>&1 ||
    { tail -20 "$root/tmp/apt.log"; fail "apt-get install"; }
}

start() {
  (exec chroot --userspec=sixfold:sixfold "$root" /usr/sbin/sixfoldd) >"$root/tmp/sixfoldd.log" 2>&1 &
  started="$!"
  inside sixfoldctl wait --timeout 60 || { cat "$root/tmp/sixfoldd.log"; fail "the cluster did not start"; }
}

stop() {
  kill "$started"
  wait "$started" || fail "sixfoldd did not shut down cleanly"
  started=""
}

query() {
  inside mysql -h 127.0.0.1 -u admin -p"$(cat "$root/var/lib/sixfold/master_password")" -N -e "$1"
}

# Checks that sixfoldd finds sixfold-migrate, which the client package installs in another directory.
restores_a_table() {
  inside sixfoldctl snapshot create kept >/dev/null || fail "creating a snapshot"
  inside sixfoldctl table restore kept.t --snapshot kept --as kept.restored >/dev/null || fail "restoring a table"
  [ "$(query 'SELECT id FROM kept.restored')" = 42 ] || fail "rows are missing in a restored table"
}

# Usage: refuses_newer_data COMMAND...
# Checks that COMMAND, which installs the server package, fails if the existing data has a newer format.
refuses_newer_data() {
  mv "$root/var/lib/sixfold/format" "$root/tmp/format"
  echo "999 9.9.9" >"$root/var/lib/sixfold/format"
  if "$@" >"$root/tmp/refused.log" 2>&1; then fail "the package was installed over data in a newer format"; fi
  grep -q "Install 9.9.9 or later" "$root/tmp/refused.log" || { cat "$root/tmp/refused.log"; fail "the error does not name the required release"; }
  mv "$root/tmp/format" "$root/var/lib/sixfold/format"
}
