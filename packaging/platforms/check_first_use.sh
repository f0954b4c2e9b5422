#!/bin/sh
# Usage: check_first_use.sh
#
# Runs the commands with which the README begins: `make run`, a query and `make test`. They install packages, so run this
# script through run_in_debian.sh.
set -eu
setsid make run &
group=$!
tries=0
until build/release/bin/sixfoldctl --config conf/sixfold.yaml wait --timeout 1 2>/dev/null; do
  kill -0 "$group" 2>/dev/null || { echo "make run has ended before the cluster was ready." >&2; exit 1; }
  [ $((tries += 1)) -lt 3600 ] || { echo "The cluster has not become ready in time." >&2; exit 1; }
  sleep 1
done
zone="$(mysql -h 127.0.0.1 -u admin -psixfold -Ne "SELECT CONVERT_TZ('2024-01-01 12:00', 'UTC', 'Asia/Tokyo')")"
[ "$zone" = "2024-01-01 21:00:00" ] || { echo "The cluster does not know the named time zones." >&2; exit 1; }
kill -TERM "-$group"
timeout 90 sh -c 'while build/release/bin/sixfoldctl --config conf/sixfold.yaml status >/dev/null 2>&1; do sleep 0.2; done'
wait "$group" || true  # make reports the signal as a failure.
echo "make run: OK"

make test
