#!/bin/sh
# Usage: copy_runtime.sh PREFIX
#
# Copies the compiler's runtime libraries to PREFIX/lib/sixfold, where the programs in PREFIX/bin and PREFIX/sbin look first.
# Those of Debian are too old for the programs. Linking them statically would put two C++ runtimes into each process, because
# Debian's C++ libraries load the shared one.
set -eu
umask 022
mkdir -p "$1/lib/sixfold"
for library in libstdc++.so.6 libgcc_s.so.1; do
  strip --strip-unneeded --remove-section=.comment -o "$1/lib/sixfold/$library" "$(c++ -print-file-name=$library)"
  chmod 644 "$1/lib/sixfold/$library"
done
