#!/bin/sh
# Has lintian look the Debian packages of a directory over, installs them into a fresh Debian, runs the cluster they bring,
# installs them again, removes and purges them: test_deb.sh DIRECTORY. What lintian finds and does not hold here stands,
# with its reason, in debian/*.lintian-overrides.
set -eu
packages="$(realpath "$1")"
. "$(dirname "$0")/test_root.sh"
# lintian looks for misspellings in every byte of a program, and finds some in optimized machine code, different ones in each
# build. Its spelling checker reads the string literals of the sources instead.
lintian --allow-root --display-info --fail-on error,warning,info --suppress-tags spelling-error-in-binary "$packages"/*.deb ||
  fail "lintian"
misspelled="$(cd "$(dirname "$0")/.." && grep -rohE --include='*.cc' --include='*.h' --exclude='*_test.cc' '"([^"\\]|\\.)*"' \
  cmd core proxy storage | tr '"' ' ' | spellintian | sed '/(duplicate word)/d')"
[ -z "$misspelled" ] || fail "misspelled words in string literals: $misspelled"
new_debian
cp "$packages"/sixfold-server_*.deb "$packages"/sixfold-client_*.deb "$root/packages"

begun="$(date +%s)"
apt_install $(cd "$root" && printf '/%s ' packages/*.deb) default-mysql-client logrotate
start
query "CREATE DATABASE kept; CREATE TABLE kept.t (id INT PRIMARY KEY); INSERT INTO kept.t VALUES (42)"
echo "from apt-get install to the first rows: $(($(date +%s) - begun)) s"
[ "$(inside stat -c '%a %U' /var/lib/sixfold/master_password)" = "600 sixfold" ] || fail "others can read the password"
logs="$root/var/log/sixfold"
chroot --userspec=sixfold:sixfold "$root" sh -c 'echo "a line" | tee /var/log/sixfold/db-1-slow.log >/var/log/sixfold/db-1-audit.log'
inside logrotate --force /etc/logrotate.d/sixfold-server || fail "logrotate"
[ -s "$logs/proxy.log.1" ] && [ -s "$logs/db-1-slow.log.1" ] || fail "logs are not rotated"
[ ! -e "$logs/db-1-audit.log.1" ] || fail "the audit log is rotated twice: instances do it"
stop

refuses_newer_data inside sh -c 'dpkg -i /packages/sixfold-server*.deb'
inside sh -c 'dpkg -i /packages/*.deb' >/dev/null || fail "installing again"
start
[ "$(query 'SELECT id FROM kept.t')" = 42 ] || fail "the rows are gone after an upgrade"
stop

inside apt-get remove -y -qq sixfold-server >/dev/null
[ -d "$root/var/lib/sixfold/az-a" ] || fail "removing the package removed the data"
[ -e "$root/etc/sixfold/sixfold.yaml" ] || fail "removing the package removed its configuration"
inside apt-get purge -y -qq sixfold-server >/dev/null
[ -d "$root/var/lib/sixfold/az-a" ] || fail "purging removed the data without being told to"
[ ! -e "$root/etc/sixfold/sixfold.yaml" ] || fail "purging left the configuration"

inside sh -c 'dpkg -i /packages/sixfold-server*.deb' >/dev/null
echo yes | inside env DEBIAN_FRONTEND=teletype dpkg --purge sixfold-server >"$root/tmp/asked.log" 2>&1 || fail "purging"
grep -q "Remove all Sixfold databases" "$root/tmp/asked.log" || { cat "$root/tmp/asked.log"; fail "purging asked nothing"; }
[ ! -e "$root/var/lib/sixfold" ] || fail "purging left the data although it was told to remove it"
echo "installed, upgraded, removed and purged: fine"
