#include "core/postgres/postmaster/installation.h"

#include <unistd.h>

#include "core/cluster/config/engine_traits.h"

namespace sixfold::postgres {
namespace {

constexpr uint32_t kHighestMajorVersion = 99;

bool IsInstalled(const Installation& installation) {
  return ::access(installation.PathOf("postgres").c_str(), X_OK) == 0;
}

}  // namespace

std::vector<Installation> Installation::All() {
  std::vector<Installation> all;
  for (uint32_t major = kPostgresqlEngine.oldest_major_version; major <= kHighestMajorVersion;
       ++major)
    if (IsInstalled({major})) all.push_back({major});
  return all;
}

StatusOr<Installation> Installation::Find(uint32_t major_version) {
  if (const Installation wanted{major_version}; major_version != 0) {
    if (IsInstalled(wanted)) return wanted;
    return InvalidArgument(
        "PostgreSQL {0} is not installed: {1} is missing. Install the package postgresql-{0}",
        major_version, wanted.PathOf("postgres"));
  }
  if (const std::vector<Installation> all = All(); !all.empty()) return all.back();
  return InvalidArgument(
      "PostgreSQL {} or later is not installed in /usr/lib/postgresql. Install the package "
      "postgresql",
      kPostgresqlEngine.oldest_major_version);
}

std::string Installation::PathOf(std::string_view program) const {
  return fmt::format("/usr/lib/postgresql/{}/bin/{}", major_version, program);
}

}  // namespace sixfold::postgres
