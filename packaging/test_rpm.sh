#!/bin/sh
# Usage: test_rpm.sh DIRECTORY
#
# Tests the RPM packages in DIRECTORY. Installs them and runs the packaged cluster, then reinstalls and removes them.
# The test system is a fresh Debian with an RPM database. A stub package provides the capabilities of RHEL 9
# (rpm/rhel-9.txt), so rpm checks the dependencies as usual.
set -eu
packages="$(realpath "$1")"
here="$(dirname "$(realpath "$0")")"
. "$here/test_root.sh"
new_debian
apt_install default-mysql-client libcurl4 libmariadb3 libssl3

on_rpm() {
  rpm --force-debian --root "$root" --dbpath /var/lib/rpm "$@"
}

{
  printf 'Name: rhel-9\nVersion: 9\nRelease: 1\nSummary: What RHEL 9 provides\nLicense: none\nBuildArch: noarch\n'
  sed -n '/^#/d; /^rpmlib/d; s/^/Provides: /p' "$here/rpm/rhel-9.txt"
  printf '%%description\nFor a test.\n%%files\n'
} >"$root/packages/rhel-9.spec"
rpmbuild -bb --quiet --define "_topdir $root/packages" "$root/packages/rhel-9.spec" || fail "rpmbuild"
on_rpm -i "$root"/packages/RPMS/noarch/rhel-9-*.rpm

on_rpm -i "$packages"/sixfold-server-*.rpm "$packages"/sixfold-client-*.rpm || fail "installing"
[ "$(inside stat -c '%a %U:%G' /var/lib/sixfold)" = "700 sixfold:sixfold" ] || fail "the data directory must have mode 700 and owner sixfold:sixfold"
echo "# changed here" >>"$root/etc/sixfold/sixfold.yaml"
start
query "CREATE DATABASE kept; CREATE TABLE kept.t (id INT PRIMARY KEY); INSERT INTO kept.t VALUES (42)"
[ "$(inside stat -c '%a %U' /var/lib/sixfold/master_password)" = "600 sixfold" ] || fail "the password file must have mode 600 and owner sixfold"
stop

refuses_newer_data on_rpm -U --replacepkgs "$packages"/sixfold-server-*.rpm
on_rpm -U --replacepkgs "$packages"/sixfold-server-*.rpm "$packages"/sixfold-client-*.rpm || fail "reinstalling"
grep -q "changed here" "$root/etc/sixfold/sixfold.yaml" || fail "an upgrade replaced the configuration"
start
[ "$(query 'SELECT id FROM kept.t')" = 42 ] || fail "rows are missing after an upgrade"
restores_a_table
stop

on_rpm -e sixfold-server sixfold-client || fail "removing"
[ ! -e "$root/usr/sbin/sixfoldd" ] || fail "removing the packages left the programs"
[ -d "$root/var/lib/sixfold/az-a" ] || fail "removing the packages removed the data"
[ -e "$root/etc/sixfold/sixfold.yaml.rpmsave" ] || fail "removing the packages removed the changed configuration"
echo "installed, upgraded and removed: OK"
