#!/bin/sh
# Usage: test_dist.sh DIRECTORY
#
# Unpacks the archive in DIRECTORY on fresh systems with Debian 12 and 13, and runs a cluster there as an ordinary user.
set -eu
root="$(mktemp -d)"
trap 'rm -rf --one-file-system "$root"' EXIT

for codename in bookworm trixie; do
  "$(dirname "$0")/bootstrap_debian.sh" "$codename" "$root/$codename" --include=curl,libmariadb3,mariadb-client-core
  tar -xf "$1"/sixfold-*.tar.gz -C "$root/$codename/opt" --strip-components=1
  # The namespaces end all processes and mounts when the script ends.
  # shellcheck disable=SC2016
  unshare --net --pid --fork --mount-proc="$root/$codename/proc" \
    sh -c 'ip link set lo up && exec chroot --userspec=nobody "$0" sh -eu' "$root/$codename" <<'END'
cd /tmp
export PATH=/opt/bin:/usr/bin HOME=/tmp SIXFOLD_CONFIG=sixfold-dev/sixfold.yaml
for program in /opt/bin/*; do "$program" --version >/dev/null; done
sixfoldd --dev >log 2>&1 &
timeout 60 sh -c 'until sixfoldctl wait 2>/dev/null; do sleep 0.1; done' || { cat log; exit 1; }
row="$(sixfoldctl sql -e "CREATE DATABASE d; CREATE TABLE d.t AS SELECT 6 AS n; SELECT n FROM d.t" -- -N </dev/null)"
[ "$row" = 6 ]
kill $!
wait $!
END
  echo "$codename: OK"
done
