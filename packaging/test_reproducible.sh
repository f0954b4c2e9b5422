#!/bin/sh
# Usage: test_reproducible.sh DEB RPM
#
# Checks that the packages are reproducible. DEB and RPM are the directories of the packages built from this checkout.
# Builds the packages again in another directory, with an empty compiler cache and a different umask, time zone and
# locale. The recorded profile is an input like the sources. Lists the files that differ.
set -eu
deb="$(realpath "$1")"
rpm="$(realpath "$2")"
cd "$(dirname "$0")/.."
. packaging/release.sh
work="$(mktemp -d)"
trap 'rm -rf "$work"' EXIT
copy="$work/another/place/with_a_longer_name"
mkdir -p "$copy"
git ls-files -co --exclude-standard -z | tar -c --null --files-from - | tar -x -C "$copy"
[ ! -d build/profile ] || cp -r --parents build/profile "$copy"
(
  umask 027
  export TZ=Asia/Tokyo LC_ALL=C CCACHE_DIR="$work/ccache"
  make -C "$copy" deb rpm >"$work/log" 2>&1
) || { tail -40 "$work/log"; exit 1; }

# Usage: unpack PACKAGE DIRECTORY
unpack() {
  mkdir -p "$2"
  case "$1" in
    *.deb) dpkg-deb --raw-extract "$1" "$2" ;;
    *) (cd "$2" && rpm2cpio "$1" | cpio -idm --quiet) && rpm --dbpath "$work/db" -qp --xml "$1" >"$2/header" ;;
  esac
}

different=0 compared=0
for here in "$deb"/*.deb "$rpm"/*.rpm; do
  kind="${here##*.}"
  there="$copy/build/$kind/${here##*/}"
  compared=$((compared + 1))
  cmp -s "$here" "$there" && continue
  different=$((different + 1))
  echo "${here##*/} differs:"
  unpack "$here" "$work/here-$different"
  unpack "$there" "$work/there-$different"
  diff -rq --no-dereference "$work/here-$different" "$work/there-$different" | sed "s|$work/||g; s/^/  /"
done
[ "$different" = 0 ] || exit 1
echo "$compared packages are identical in both builds"
