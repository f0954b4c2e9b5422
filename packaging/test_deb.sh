#!/bin/sh
# Usage: test_deb.sh DIRECTORY
#
# Tests the Debian packages in DIRECTORY. Checks them with lintian, installs them in a fresh Debian system and runs the
# packaged cluster. Then reinstalls, removes and purges them. debian/*.lintian-overrides lists the lintian findings that
# do not apply, with the reasons.
set -eu
packages="$(realpath "$1")"
. "$(dirname "$0")/test_root.sh"
# lintian looks for misspellings in every byte of a program, and finds some in optimized machine code, different ones in each
# build. Its spelling checker reads the string literals of the sources instead.
lintian --allow-root --display-info --fail-on error,warning,info --suppress-tags spelling-error-in-binary "$packages"/*.deb ||
  fail "lintian"
misspelled="$(cd "$(dirname "$0")/.." && grep -rohE --include='*.cc' --include='*.h' --exclude='*_test.cc' '"([^"\\]|\\.)*"' \
  cmd core proxy storage | tr '"' ' ' | spellintian | sed '/(duplicate word)/d; /^runnning /d')"  # MySQL's message 3083 has this misspelling.
[ -z "$misspelled" ] || fail "misspelled words in string literals: $misspelled"
dpkg-deb --contents "$packages"/sixfold-server-dbgsym_*.deb | grep -q '/\.build-id/.*\.debug$' || fail "the debug symbols are missing"
new_debian
cp "$packages"/sixfold-server_*.deb "$packages"/sixfold-client_*.deb "$root/packages"

begun="$(date +%s)"
apt_install $(cd "$root" && printf '/%s ' packages/*.deb) default-mysql-client logrotate
start
query "CREATE DATABASE kept; CREATE TABLE kept.t (id INT PRIMARY KEY); INSERT INTO kept.t VALUES (42)"
echo "time from apt-get install to the first INSERT: $(($(date +%s) - begun)) s"
[ "$(inside stat -c '%a %U' /var/lib/sixfold/master_password)" = "600 sixfold" ] || fail "the password file must have mode 600 and owner sixfold"
logs="$root/var/log/sixfold"
chroot --userspec=sixfold:sixfold "$root" sh -c 'echo "a line" | tee /var/log/sixfold/db-1-slow.log >/var/log/sixfold/db-1-audit.log'
# Some distributions set dateext for all logs.
printf 'dateext\ninclude /etc/logrotate.d/sixfold-server\n' >"$root/etc/logrotate-dated.conf"
inside logrotate --force /etc/logrotate-dated.conf || fail "logrotate"
[ -s "$logs/proxy.log.1" ] && [ -s "$logs/db-1-slow.log.1" ] || fail "logs are not rotated"
[ ! -e "$logs/db-1-audit.log.1" ] || fail "logrotate rotated the audit log, which the instances rotate themselves"
stop

refuses_newer_data inside sh -c 'dpkg -i /packages/sixfold-server*.deb'
inside sh -c 'dpkg -i /packages/*.deb' >/dev/null || fail "reinstalling"
start
[ "$(query 'SELECT id FROM kept.t')" = 42 ] || fail "rows are missing after an upgrade"
# This system has no systemd, so the package cannot announce the new programs to the running cluster.
inside sh -c 'dpkg -i /packages/*.deb' >/dev/null || fail "reinstalling while the cluster runs"
inside sixfoldctl upgrade show | grep -q '^state: pending' || fail "the new programs are not reported"
inside sixfoldctl upgrade start || fail "upgrading the running cluster"
[ "$(query 'SELECT id FROM kept.t')" = 42 ] || fail "rows are missing after an upgrade of the running cluster"
restores_a_table
stop

inside apt-get remove -y -qq sixfold-server >/dev/null
[ -d "$root/var/lib/sixfold/az-a" ] || fail "removing the package removed the data"
[ -e "$root/etc/sixfold/sixfold.yaml" ] || fail "removing the package removed its configuration"
inside apt-get purge -y -qq sixfold-server >/dev/null
[ -d "$root/var/lib/sixfold/az-a" ] || fail "purging removed the data without confirmation"
[ ! -e "$root/etc/sixfold/sixfold.yaml" ] || fail "purging left the configuration"

inside sh -c 'dpkg -i /packages/sixfold-server*.deb' >/dev/null
echo yes | inside env DEBIAN_FRONTEND=teletype dpkg --purge sixfold-server >"$root/tmp/asked.log" 2>&1 || fail "purging"
grep -q "Remove all Sixfold databases" "$root/tmp/asked.log" || { cat "$root/tmp/asked.log"; fail "purging did not ask whether to remove the data"; }
[ ! -e "$root/var/lib/sixfold" ] || fail "purging left the data although its removal was confirmed"
echo "installed, upgraded, removed and purged: OK"
