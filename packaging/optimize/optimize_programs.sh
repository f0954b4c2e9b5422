#!/bin/sh
# Usage: optimize_programs.sh BUILD OUT JOBS [CMAKE OPTION ...]
#
# Copies the programs of the build directory BUILD to OUT/bin, and replaces the two that run statements and commits by
# builds with profile-guided and link-time optimization. BUILD must have been configured with the same options.
#
# The profile is kept in build/profile, and recorded again when these programs change in build/release.
set -eu
build="$(realpath "$1")"
out="$(realpath -m "$2")"
jobs="$3"
shift 3
cd "$(dirname "$0")/../.."
programs="sixfold-compute sixfold-storage"
profile=build/profile
objects=build/profile-objects
exec 9>build/profile.lock
flock 9

# Usage: compile FLAGS [CMAKE OPTION ...]
#
# GCC identifies a local function in a profile by the path of its source file. All paths are made relative, so that a
# profile also fits a checkout in another directory.
#
# The link step omits a warning that GCC gives for impossible paths through std::string.
compile() {
  flags="$1"
  shift
  rm -f $objects/CMakeCache.txt
  cmake -S . -B $objects -G Ninja -DCMAKE_BUILD_TYPE=Release -DSIXFOLD_UNITY=ON -DSIXFOLD_TESTS=OFF -DCCACHE=OFF \
    -DCMAKE_CXX_COMPILER_LAUNCHER="$PWD/packaging/optimize/relative_paths.sh" -DCMAKE_CXX_FLAGS="$flags" \
    -DCMAKE_EXE_LINKER_FLAGS="-Wno-stringop-overread" \
    -DCMAKE_AR="$(command -v gcc-ar)" -DCMAKE_RANLIB="$(command -v gcc-ranlib)" -DMOLD=OFF "$@" --log-level=WARNING >/dev/null
  find $objects -name 'unity_*.cxx' -exec sed -i "s|\"$PWD/|\"|" {} \; -exec touch -d @1 {} \;
  # shellcheck disable=SC2086
  ninja -C $objects -j"$jobs" $programs
}

# Usage: combine BUILD DIRECTORY
combine() {
  rm -rf "${2:?}/bin"
  mkdir -p "$2/bin"
  for source in cmd/*/; do
    program="$1/bin/$(basename "$source")"
    [ ! -e "$program" ] || cp "$program" "$2/bin"  # A portable build lacks sixfold-postgres.
  done
  for program in $programs; do cp "$objects/bin/$program" "$2/bin"; done
}

record_profile() {
  echo "Recording a profile and optimizing with it. This takes as long as two builds; OPTIMIZE=0 skips it."
  rm -rf $objects $profile
  compile "-fprofile-generate"
  combine build/release $objects/training
  /usr/bin/python3 test/bench/bench.py run --bin $objects/training/bin --out $objects/training --strict --peers "" \
    --profile training --sections oltp,contention,bulk,tpch,tpcc,application,checkpoints >$objects/training.log 2>&1 || {
    echo "The workloads for the profile have failed. See $objects/training.log." >&2
    exit 1
  }
  for program in $programs; do
    find "$objects/CMakeFiles/$program.dir" -name '*.gcda' | grep -q . || { echo "$program has recorded no profile." >&2; exit 1; }
  done
  mkdir -p $profile
  (cd $objects && find . -name '*.gcda' | tar -c --files-from -) >$profile/counts.tar
  # shellcheck disable=SC2086
  (cd build/release/bin && sha256sum $programs) >$profile/programs.sha256
  rm -rf $objects
}

(cd build/release/bin && sha256sum --check --status ../../../$profile/programs.sha256) 2>/dev/null || record_profile
cmp -s $profile/counts.tar $objects/counts.tar || rm -rf $objects
mkdir -p $objects
cp $profile/counts.tar $objects
tar -x -f $objects/counts.tar -C $objects
# Functions that the workloads have not reached are optimized as usual, not for size.
compile "-fprofile-use -fprofile-correction -fprofile-partial-training -Wno-missing-profile -flto=auto" "$@"
combine "$build" "$out"
