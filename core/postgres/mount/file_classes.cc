#include "core/postgres/mount/file_classes.h"

#include <absl/strings/ascii.h>

#include <algorithm>
#include <cstring>

#include "core/base/bytes.h"

namespace sixfold::postgres {
namespace {

using storage::files::FileKind;

/// PostgreSQL empties or rebuilds these directories whenever it starts.
constexpr std::string_view kRuntimeDirectories[] = {"pg_dynshmem",  "pg_notify",   "pg_serial",
                                                    "pg_snapshots", "pg_stat_tmp", "pg_subtrans"};
constexpr std::string_view kRelationDirectories[] = {"base", "global", "pg_tblspc"};
constexpr std::string_view kPagedDirectories[] = {"pg_commit_ts", "pg_multixact", "pg_xact"};

bool IsOneOf(std::span<const std::string_view> names, std::string_view name) {
  return std::ranges::contains(names, name);
}

bool StartsWithDigit(std::string_view name) {
  return !name.empty() && absl::ascii_isdigit(name.front());
}

/// Such a name has a file node, and optionally a fork and a segment number: "16384_vm.1".
bool IsRelationName(std::string_view name) {
  const auto skip_digits = [&name] {
    name.remove_prefix(std::min(name.find_first_not_of("0123456789"), name.size()));
  };
  if (!StartsWithDigit(name)) return false;
  skip_digits();
  for (const char* fork : {"_fsm", "_vm", "_init"})
    if (name.starts_with(fork)) name.remove_prefix(std::strlen(fork));
  if (name.starts_with('.')) {
    name.remove_prefix(1);
    skip_digits();
  }
  return name.empty();
}

storage::files::FileClass ClassifyInDatabase(std::string_view name) {
  if (IsRelationName(name)) return {FileKind::kTable};
  if (name == "pg_control") return {FileKind::kPages};
  const bool is_temporary_relation = name.starts_with('t') && StartsWithDigit(name.substr(1));
  return {.is_local = is_temporary_relation || name.starts_with("pgsql_tmp") ||
                      name.starts_with("pg_internal.init")};
}

}  // namespace

storage::files::FileClass ClassifyPath(std::string_view path) {
  const size_t slash = path.find('/');
  if (slash == path.npos)
    return {.is_local = path == "postmaster.pid" || path == "postmaster.opts",
            .is_forbidden = path == "promote"};
  const std::string_view top = path.substr(0, slash);
  if (IsOneOf(kRelationDirectories, top))
    return ClassifyInDatabase(path.substr(path.rfind('/') + 1));
  if (IsOneOf(kPagedDirectories, top)) return {FileKind::kPages};
  if (top == "pg_wal") return {.kind = FileKind::kLog, .is_forbidden = path.ends_with(".history")};
  return {.is_local = IsOneOf(kRuntimeDirectories, top)};
}

bool ArePagesEquivalent(std::string_view path, std::string_view one, std::string_view other) {
  const std::string_view name = path.substr(path.rfind('/') + 1);
  if (ClassifyPath(path).kind != FileKind::kTable || name.find('_') != name.npos) return false;
  // A page begins with its LSN. The build of a GiST index gives all pages the LSN 1.
  const bool has_lsn = LoadFixed<uint32_t>(one.data()) != 0 ||
                       LoadFixed<uint32_t>(one.data() + sizeof(uint32_t)) > 1;
  return has_lsn && one.substr(0, sizeof(uint64_t)) == other.substr(0, sizeof(uint64_t));
}

}  // namespace sixfold::postgres
