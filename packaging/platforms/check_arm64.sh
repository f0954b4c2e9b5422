#!/bin/sh
# Usage: check_arm64.sh JOBS
#
# Cross-compiles the programs for arm64, and runs the unit tests of storage under qemu-user. It replaces the
# development libraries of the system, so run it through run_in_debian.sh.
set -eu
dpkg --add-architecture arm64
apt-get update -qq
# The libraries that consist of headers only are the same for every architecture.
packages="$(awk '!/^#/ && $2 == "build" { print $1 ($1 ~ /-dev$/ && $1 !~ /cli11|json/ ? ":arm64" : "") }' \
  packaging/debian-packages.txt)"
# shellcheck disable=SC2086
DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends binutils-aarch64-linux-gnu clang-22 qemu-user $packages >/dev/null

# Debian's cross-compiler is too old, so Clang compiles the code, with the standard library of a native GCC.
gcc=/opt/gcc-arm64
[ -d $gcc ] || micromamba create --quiet --yes --prefix $gcc --platform linux-aarch64 --override-channels --channel conda-forge gxx_impl_linux-aarch64=16
export QEMU_SET_ENV=LD_LIBRARY_PATH=$gcc/lib

export PKG_CONFIG_LIBDIR=/usr/lib/aarch64-linux-gnu/pkgconfig:/usr/share/pkgconfig
cmake -S . -B build/release -G Ninja --log-level=WARNING -DCMAKE_BUILD_TYPE=Release -DSIXFOLD_UNITY=ON -DMOLD=OFF \
  -DCMAKE_SYSTEM_NAME=Linux -DCMAKE_SYSTEM_PROCESSOR=aarch64 -DCMAKE_CXX_COMPILER=clang++-22 \
  -DCMAKE_CXX_COMPILER_TARGET=aarch64-linux-gnu -DCMAKE_CXX_FLAGS="--gcc-install-dir=$(echo $gcc/lib/gcc/*/16.*)" \
  -DCMAKE_CROSSCOMPILING_EMULATOR=qemu-aarch64 >/dev/null
cd build/release
ninja -t targets all | sed -n 's/^\(storage_[a-z]*_test\): phony/\1/p' | xargs ninja -j"$1"
GTEST_FILTER='-*Slow*' GTEST_BRIEF=1 ctest -R '^storage_' -j"$1" --no-tests=error --output-on-failure
ninja -j"$1" programs
