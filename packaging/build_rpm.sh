#!/bin/sh
# Usage: build_rpm.sh BUILD OUT
#
# Builds the RPM packages for RHEL 9 and compatible systems, and writes them to the directory OUT. The programs in the
# directory BUILD must have been built with SIXFOLD_STATIC_DEPENDENCIES. Fails if the packages require anything that
# RHEL 9 does not provide.
set -eu
build="$(realpath "$1")"
out="$(mkdir -p "$2" && realpath "$2")"
cd "$(dirname "$0")/.."
. packaging/release.sh
linked_in="libabsl-dev libboost-dev libcli11-dev libevent-dev libfmt-dev libicu-dev liblmdb-dev libspdlog-dev \
libmysqlcppconn-dev libpugixml-dev liburing-dev libxxhash-dev libyaml-cpp-dev libzstd-dev nlohmann-json3-dev zlib1g-dev"

rm -rf "$out"/sixfold* "$out/work"
fill_in packaging/rpm/sixfold.spec.in | sed "s|@BUILD@|$build|; s|@LINKED_IN@|$linked_in|" >"$out/sixfold.spec"
rpmbuild -bb --quiet --define "_topdir $out/work" --define "_rpmdir $out" --define "_dbpath $out/work/db" \
  --define "_build_name_fmt %%{NAME}-%%{VERSION}-%%{RELEASE}.%%{ARCH}.rpm" "$out/sixfold.spec" >"$out/build.log" 2>&1 || {
  tail -40 "$out/build.log" >&2
  exit 1
}
ls -l "$out"/*.rpm

# The only dependency among the packages is on the client. The system must provide everything else.
required="$(rpm --dbpath "$out/work/db" -qp --requires "$out"/*.rpm)"
rm -rf "$out/work"
lacking="$(echo "$required" | sed 's/ [<>=].*//' | sort -u | grep -vxF -f packaging/rpm/rhel-9.txt |
  grep -vxE 'sixfold-client|config\(sixfold-server\)' || true)"
if [ -n "$lacking" ]; then
  echo "The packages cannot be installed on RHEL 9, which does not provide:" >&2
  echo "$lacking" | sed 's/^/  /' >&2
  echo "If a function from a newer library is the cause, define it in packaging/portable/older_systems.cc." >&2
  exit 1
fi
echo "RHEL 9 provides everything that the packages require."
rpmlint --config packaging/rpm/rpmlint.toml --strict "$out"/*.rpm
