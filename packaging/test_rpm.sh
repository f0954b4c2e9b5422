#!/bin/sh
# Installs the rpm packages of a directory, runs the cluster they bring, installs them again and removes them:
# test_rpm.sh DIRECTORY. The system is a fresh Debian with an rpm database; what the packages require is looked for
# in a package that provides what RHEL 9 does (rpm/rhel-9.txt), so nothing is forced.
set -eu
packages="$(realpath "$1")"
here="$(dirname "$(realpath "$0")")"
. "$here/test_root.sh"
new_debian
apt_install default-mysql-client libssl3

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
[ "$(inside stat -c '%a %U:%G' /var/lib/sixfold)" = "700 sixfold:sixfold" ] || fail "the directory of the data is another's"
echo "# changed here" >>"$root/etc/sixfold/sixfold.yaml"
start
query "CREATE DATABASE kept; CREATE TABLE kept.t (id INT PRIMARY KEY); INSERT INTO kept.t VALUES (42)"
[ "$(inside stat -c '%a %U' /var/lib/sixfold/master_password)" = "600 sixfold" ] || fail "others can read the password"
stop

refuses_newer_data on_rpm -U --replacepkgs "$packages"/sixfold-server-*.rpm
on_rpm -U --replacepkgs "$packages"/sixfold-server-*.rpm "$packages"/sixfold-client-*.rpm || fail "installing again"
grep -q "changed here" "$root/etc/sixfold/sixfold.yaml" || fail "an upgrade replaced the configuration"
start
[ "$(query 'SELECT id FROM kept.t')" = 42 ] || fail "the rows are gone after an upgrade"
stop

on_rpm -e sixfold-server sixfold-client || fail "removing"
[ ! -e "$root/usr/sbin/sixfoldd" ] || fail "removing the packages left the programs"
[ -d "$root/var/lib/sixfold/az-a" ] || fail "removing the packages removed the data"
[ -e "$root/etc/sixfold/sixfold.yaml.rpmsave" ] || fail "removing the packages removed the changed configuration"
echo "installed, upgraded and removed: fine"
