#!/bin/sh
# Usage: install_packages.sh GROUP...
#
# Installs the missing packages of the given groups (such as build, run or test) in packaging/debian-packages.txt, and
# prints their names. Needs root or sudo only if a package is missing.
set -eu
list="$(dirname "$0")/debian-packages.txt"
missing=""
for use in "$@"; do
  for package in $(sed 's/#.*//' "$list" | awk -v use="$use" '$2 == use { print $1 }'); do
    dpkg-query -W -f='${Status}' "$package" 2>/dev/null | grep -q '^install ok installed' || missing="$missing $package"
  done
done
[ -n "$missing" ] || exit 0
if ! command -v apt-get >/dev/null; then
  echo "These Debian packages are missing, and apt-get is not available to install them:$missing" >&2
  exit 1
fi
as_root=""
if [ "$(id -u)" -ne 0 ]; then
  if ! command -v sudo >/dev/null; then
    echo "These packages are missing:$missing" >&2
    echo "Run as root, or install sudo, or install them yourself: apt-get install$missing" >&2
    exit 1
  fi
  as_root="sudo"
fi
echo "Installing Debian packages:$missing"
$as_root apt-get update -qq
# Prevent the packages from starting services. For example, `make bench` starts its own MariaDB server for comparison.
policy=/usr/sbin/policy-rc.d
placed=""
if [ ! -e "$policy" ]; then
  printf '#!/bin/sh\nexit 101\n' | $as_root tee "$policy" >/dev/null
  $as_root chmod 755 "$policy"
  placed=yes
fi
status=0
$as_root env DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends $missing >/dev/null || status=$?
[ -z "$placed" ] || $as_root rm -f "$policy"
exit $status
