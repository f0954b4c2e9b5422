#!/bin/sh
# Usage: build_deb.sh BUILD OUT
#
# Builds the Debian packages from the programs in the directory BUILD, and writes them to the directory OUT.
set -eu
build="$(realpath "$1")"
out="$(mkdir -p "$2" && realpath "$2")"
cd "$(dirname "$0")/.."
. packaging/release.sh
tree="$out/sixfold-$version"

rm -rf "$out"/sixfold*
mkdir -p "$tree/bin"
for program in sixfoldd sixfoldctl sixfold-backup sixfold-compute sixfold-migrate sixfold-postgres sixfold-proxy \
    sixfold-publisher sixfold-rds-api sixfold-read-server sixfold-replicator sixfold-storage; do
  cp "$build/bin/$program" "$tree/bin"
done
packaging/copy_runtime.sh "$tree"
cp -r README.md CHANGELOG.md docs packaging "$tree"
mv "$tree/packaging/debian" "$tree/debian"
cp packaging/sixfold.service "$tree/debian/sixfold-server.sixfold.service"
fill_in packaging/debian/changelog.in >"$tree/debian/changelog"
fill_in packaging/debian/sixfold-server.preinst >"$tree/debian/sixfold-server.preinst"
find "$tree" -exec touch -h -d "@$SOURCE_DATE_EPOCH" {} +

cd "$tree"
dpkg-buildpackage --build=binary --no-sign --no-check-builddeps >"$out/build.log" 2>&1 || {
  tail -40 "$out/build.log" >&2
  exit 1
}
cd "$out"
rm -rf "$tree"
ls -l ./*.deb
