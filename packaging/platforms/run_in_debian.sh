#!/bin/sh
# Usage: run_in_debian.sh CODENAME DIRECTORY COMMAND...
#
# Runs a command on these sources in another Debian system, which is created in DIRECTORY and kept for the next run.
# The system has git, make and the toolchain. The command has its own build and var directories, so it changes no package,
# build or cluster of this host. Needs root and micromamba.
set -eu
sources="$(cd "$(dirname "$0")/../.." && pwd)"
codename="$1" root="$(realpath -m "$2")"
shift 2
micromamba="$(command -v micromamba)" || { echo "micromamba is not installed. It is needed to download the toolchain." >&2; exit 1; }
if [ ! -d "$root/build" ]; then
  rm -rf --one-file-system "$root"
  mkdir -p "$root" "$sources/build"
  "$sources/packaging/bootstrap_debian.sh" "$codename" "$root" --include=ca-certificates,git,make
  mkdir -p "$root/usr/src/sixfold" "$root/build"
fi
# The system reaches the network as this host does.
cp /etc/hosts /etc/resolv.conf "$root/etc"
cp /etc/ssl/certs/ca-certificates.crt "$root/etc/ssl/certs"
cp "$micromamba" "$root/usr/local/bin"

# The namespaces end all processes and mounts when the command ends.
# shellcheck disable=SC2016
exec unshare --mount --pid --fork --kill-child sh -euc '
  mount --bind "$0" "$0"
  cd "$0"
  mount -t proc proc proc
  mount --rbind /dev dev
  mount --rbind /sys sys
  mount --bind "$1" usr/src/sixfold
  mount --bind build usr/src/sixfold/build
  mkdir -p build/var usr/src/sixfold/var
  mount --bind build/var usr/src/sixfold/var
  shift
  # After chroot, a test that enters a mount namespace would see the files of this host.
  mkdir -p mnt
  pivot_root . mnt
  [ -e /usr/local/bin/npm ] || /usr/src/sixfold/packaging/install_toolchain.sh
  env --chdir=/usr/src/sixfold --unset=CI LC_ALL=C.UTF-8 "$@"' "$root" "$sources" "$@"
