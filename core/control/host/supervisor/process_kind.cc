#include "core/control/host/supervisor/process_kind.h"

#include <iterator>

namespace sixfold::control {

const ProcessTraits& TraitsOf(ProcessKind kind) {
  // clang-format off
  static constexpr ProcessTraits kTraits[] = {
      // program              name_prefix           subject_option  outlives_daemon  is_auxiliary
      {"sixfold-storage",     "storage-",           "--az",         true,            false},
      {"sixfold-storage",     "storage-",           "--node",       true,            false},
      {"sixfold-read-server", "read-server-",       "--node",       true,            false},
      {"sixfold-backup",      "sixfold-backup",     "",             true,            true},
      {"sixfold-replicator",  "sixfold-replicator", "",             true,            false},
      {"sixfold-compute",     "",                   "--instance",   true,            false},
      {"sixfold-proxy",       "proxy",              "",             true,            false},
      {"sixfold-rds-api",     "sixfold-rds-api",    "",             false,           false},
      {"sixfold-publisher",   "sixfold-publisher",  "",             false,           true},
  };
  // clang-format on
  static_assert(std::size(kTraits) == static_cast<size_t>(ProcessKind::kPublisher) + 1);
  return kTraits[static_cast<size_t>(kind)];
}

std::string ProcessName(ProcessKind kind, std::string_view subject) {
  return std::string(TraitsOf(kind).name_prefix).append(subject);
}

}  // namespace sixfold::control
