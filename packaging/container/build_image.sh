#!/bin/sh
# Usage: build_image.sh BUILD OUT
#
# Builds the image `sixfold` for Podman from the programs in the directory BUILD, and writes OUT/sixfold.tar for
# `docker load`. The base is made from Debian's packages, so no registry is needed. It is renewed after a day.
set -eu
build="$(realpath "$1")"
out="$(mkdir -p "$2" && realpath "$2")"
cd "$(dirname "$0")/../.."
base=localhost/sixfold-base

if [ -z "$(find "$out" -name base.id -mtime -1)" ] || ! podman image exists "$base"; then
  packaging/bootstrap_debian.sh bookworm "$out/base.tar"
  podman import --quiet --change 'ENV PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin' "$out/base.tar" "$base" >"$out/base.id"
fi
rm -rf "$out/base.tar" "$out/programs" "$out/sixfold.tar"
packaging/copy_programs.sh "$build" "$out/programs/bin"
packaging/copy_runtime.sh "$out/programs"
# Only Docker's format stores the health check.
buildah build --format docker --layers --pull-never --isolation chroot --build-arg BASE="$base" \
  --build-context programs="$out/programs" --tag sixfold . >"$out/build.log" 2>&1 || {
  tail -40 "$out/build.log" >&2
  exit 1
}
buildah push --quiet sixfold "docker-archive:$out/sixfold.tar:sixfold:latest"
echo "Podman now has the image sixfold. For Docker, run: docker load -i $out/sixfold.tar"
