#!/bin/sh
# Usage: install_toolchain.sh
#
# Installs conda-forge's GCC 16, CMake 4.4 and Node.js 26 in /opt/sixfold-toolchain, and makes them the defaults of this
# system through /usr/local/bin. Debian's own versions are too old. Needs root and micromamba.
set -eu
prefix=/opt/sixfold-toolchain
if [ "$(id -u)" -ne 0 ] || ! command -v micromamba >/dev/null; then
  echo "Run this script as root, with micromamba on PATH." >&2
  exit 1
fi
machine="$(uname -m)"
platform="linux-$(echo "$machine" | sed 's/x86_64/64/')"

# Usage: create NAME PACKAGE
#
# Each tool gets its own directory, so that the compiler does not find the libraries of the others before Debian's.
create() {
  micromamba create --quiet --yes --prefix "$prefix/$1" --override-channels --channel conda-forge "$2"
}
create gcc "gxx_impl_$platform=16"
create cmake cmake=4.4
create node nodejs=26

# Debian's zlib and zstd must not be hidden, and the packages must not refer to this directory.
rm -f "$prefix"/gcc/lib/libz.so* "$prefix"/gcc/lib/libzstd.*
sed -i 's/%{!static:-rpath [^}]*}//' "$prefix"/gcc/lib/gcc/*/*/specs

cd /usr/local/bin
tools="$prefix/gcc/bin/$machine-conda-linux-gnu"
for name in cc c++ gcc g++; do
  rm -f "$name"
  # The programs are built against the headers and libraries of this system.
  printf '#!/bin/sh\nexec %s --sysroot=/ "$@"\n' "$tools-$name" >"$name"
  chmod 755 "$name"
done
for name in gcc-ar gcc-nm gcc-ranlib; do ln -sf "$tools-$name" "$name"; done
ln -sf "$prefix"/cmake/bin/cmake "$prefix"/cmake/bin/ctest "$prefix"/node/bin/node "$prefix"/node/bin/npm .

# The runtime libraries of a newer GCC also serve the programs that an older one has built.
echo "$prefix/gcc/lib" >/etc/ld.so.conf.d/00-sixfold-toolchain.conf
ldconfig
