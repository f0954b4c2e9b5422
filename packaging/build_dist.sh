#!/bin/sh
# Usage: build_dist.sh BUILD OUT
#
# Builds the relocatable archive from the portable programs in the directory BUILD, and writes it to the directory OUT.
set -eu
build="$(realpath "$1")"
out="$(mkdir -p "$2" && realpath "$2")"
cd "$(dirname "$0")/.."
. packaging/release.sh
name="sixfold-$version-linux-$(uname -m)"

rm -rf "$out"/sixfold*
packaging/copy_programs.sh "$build" "$out/$name/bin"
cp -r README.md CHANGELOG.md LICENSE conf docs packaging/load-balancers packaging/man packaging/monitoring "$out/$name"
cp packaging/debian/copyright "$out/$name"
tar --create --gzip --file "$out/$name.tar.gz" --directory "$out" --remove-files \
  --sort=name --owner=0 --group=0 --mtime="@$SOURCE_DATE_EPOCH" "$name"
ls -l "$out/$name.tar.gz"
