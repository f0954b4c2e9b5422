#!/bin/sh
# Usage: bootstrap_debian.sh CODENAME TARGET [OPTION...]
#
# Creates a minimal Debian system, such as bookworm or trixie, in the directory or tar file TARGET. The packages come
# from the mirrors that this host uses, including its mirror of security updates. The options are passed to mmdebstrap.
set -eu
codename="$1" target="$2"
shift 2
own="$(sed -n 's/^VERSION_CODENAME=//p' /etc/os-release)"
# shellcheck disable=SC2016
sources="$(apt-get indextargets --format 'deb $(SITE) $(CODENAME) main' 'Created-By: Packages' 'Component: main' |
  sed -En "s/ $own(-security)? main$/ $codename\1 main/p" | sort -u)"
if [ -z "$sources" ]; then
  echo "apt knows no Debian mirror; run apt-get update on a Debian host" >&2
  exit 1
fi
# A host that uses a snapshot of the archive has turned these checks off.
apt_options="$(apt-config dump Acquire::Check-Valid-Until Acquire::Check-Date)"
echo "$sources" | mmdebstrap --quiet --variant=apt --include=passwd ${apt_options:+"--aptopt=$apt_options"} \
  --dpkgopt='path-exclude=/usr/share/doc/*' --dpkgopt='path-include=/usr/share/doc/*/copyright' \
  --dpkgopt='path-exclude=/usr/share/info/*' --dpkgopt='path-exclude=/usr/share/locale/*' \
  --dpkgopt='path-exclude=/usr/share/man/*/*' --dpkgopt=force-unsafe-io "$@" "$codename" "$target" -
