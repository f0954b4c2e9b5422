#!/bin/sh
# Usage: relative_paths.sh COMPILER [ARGUMENT ...]
#
# Runs the compiler in a directory two levels below the checkout, with relative paths for the source file and the
# checkout's headers. The source file is the last argument. It also seeds the names that GCC would choose at random.
set -eu
checkout="${0%/packaging/optimize/*}"
for argument; do
  shift
  case "$argument" in
    "-I$checkout") argument=-I../.. ;;
    "$checkout"/*.cc | "$checkout"/*.cxx) argument="../..${argument#"$checkout"}" ;;
  esac
  set -- "$@" "$argument"
done
exec "$@" -frandom-seed="$argument"
