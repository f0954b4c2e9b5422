#!/bin/sh
# Usage: check_toolchain.sh TOOL...
#
# Fails, and names the remedy, unless each of the tools (c++, cmake or node) is installed in a sufficient version.
set -eu

# Usage: version_after PATTERN
#
# Prints the version that follows the pattern in CMakeLists.txt.
version_after() {
  grep -oP "$1 \K[0-9.]+" "${0%/*}/../CMakeLists.txt"
}

status=0
for tool in "$@"; do
  case "$tool" in
    c++) title=GCC required="$(version_after 'set\(minimum_GNU')" option=-dumpversion ;;
    cmake) title=CMake required="$(version_after 'cmake_minimum_required\(VERSION')" option=--version ;;
    node) title=Node.js required=26 option=--version ;;
  esac
  found="$("$tool" "$option" 2>/dev/null | grep -oE '[0-9]+(\.[0-9]+)*' | head -1)"
  if ! printf '%s\n' "$required" "$found" | sort --version-sort --check=quiet; then
    echo "Sixfold needs $title $required or later, but \`$tool\` is ${found:+version }${found:-not installed}." >&2
    status=1
  fi
done
[ $status = 0 ] || echo "Install the tools yourself, or run packaging/install_toolchain.sh as root." >&2
exit $status
