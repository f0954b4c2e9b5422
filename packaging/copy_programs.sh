#!/bin/sh
# Usage: copy_programs.sh BUILD OUT
#
# Copies the programs of the build directory BUILD to the directory OUT. They lose their debug information, but keep the
# symbols that crash reports need. Only the Debian packages offer PostgreSQL, so its program is left out.
set -eu
umask 022
mkdir -p "$2"
for source in "$(dirname "$0")"/../cmd/*/main.cc; do
  program="$(basename "${source%/*}")"
  [ "$program" = sixfold-postgres ] || strip --strip-debug -o "$2/$program" "$1/bin/$program"
done
