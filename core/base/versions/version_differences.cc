#include "core/base/versions/version_differences.h"

#include <fmt/format.h>
#include <strings.h>

#include <algorithm>
#include <utility>

#include "core/base/check.h"
#include "core/base/version.h"

namespace sixfold {
namespace {
namespace version_table {

using enum DifferenceKind;
using Values = decltype(VersionDifference::values);
constexpr Values kRemoved = {"", nullptr};  // It exists in 8.0 only.
constexpr Values kAdded = {nullptr, ""};    // It exists in 8.4 only.

// clang-format off
constexpr VersionDifference kRows[] = {
    {kValue, "release",                     {"8.0.36", "8.4.7"}},
    {kValue, "RDS engine version",          {"8.0.mysql_aurora.3.06.0", "8.4.mysql_aurora.8.4.7"}},
    {kValue, "master_auth_plugin",          {"mysql_native_password", "caching_sha2_password"}},
    {kValue, "clause of a replicated event", {"DISABLE ON SLAVE", "DISABLE ON REPLICA"}},
    {kValue, "status of a replicated event", {"SLAVESIDE_DISABLED", "REPLICA_SIDE_DISABLED"}},

    // SHOW BINARY LOG STATUS and RESET BINARY LOGS AND GTIDS have no row. Version 8.0 accepts them
    // too, so that an application can be changed before its cluster is upgraded.
    {kSyntax, "CHANGE MASTER",                  kRemoved, "CHANGE REPLICATION SOURCE"},
    {kSyntax, "FLUSH HOSTS",                    kRemoved, "TRUNCATE TABLE performance_schema.host_cache"},
    {kSyntax, "MASTER options",                 kRemoved, "SOURCE options"},
    {kSyntax, "PURGE MASTER LOGS",              kRemoved, "PURGE BINARY LOGS"},
    {kSyntax, "RESET MASTER",                   kRemoved, "RESET BINARY LOGS AND GTIDS"},
    {kSyntax, "RESET SLAVE",                    kRemoved, "RESET REPLICA"},
    {kSyntax, "SHOW MASTER",                    kRemoved, "SHOW BINARY LOG STATUS or SHOW BINARY LOGS"},
    {kSyntax, "SHOW SLAVE",                     kRemoved, "SHOW REPLICA STATUS or SHOW REPLICAS"},
    {kSyntax, "START SLAVE",                    kRemoved, "START REPLICA"},
    {kSyntax, "STOP SLAVE",                     kRemoved, "STOP REPLICA"},
    {kSyntax, "LOW_PRIORITY WRITE",             kRemoved, "WRITE"},
    {kSyntax, "floating-point AUTO_INCREMENT",  kRemoved, "an integer type"},
    {kSyntax, "EXPLAIN FOR SCHEMA",             kAdded},
    {kSyntax, "EXPLAIN INTO",                   kAdded},
    {kSyntax, "histogram update mode",          kAdded},

    {kReservedWord, "MASTER_BIND",                   kRemoved},
    {kReservedWord, "MASTER_SSL_VERIFY_SERVER_CERT", kRemoved},
    {kReservedWord, "MANUAL",                        kAdded},
    {kReservedWord, "PARALLEL",                      kAdded},
    {kReservedWord, "QUALIFY",                       kAdded},
    {kReservedWord, "TABLESAMPLE",                   kAdded},

    {kPrivilege, "SET_USER_ID",               kRemoved, "SET_ANY_DEFINER"},
    {kPrivilege, "ALLOW_NONEXISTENT_DEFINER", kAdded, "SET_USER_ID"},
    {kPrivilege, "FLUSH_PRIVILEGES",          kAdded, "RELOAD"},
    {kPrivilege, "OPTIMIZE_LOCAL_TABLE",      kAdded, "SYSTEM_USER"},
    {kPrivilege, "SET_ANY_DEFINER",           kAdded, "SET_USER_ID"},
    {kPrivilege, "TRANSACTION_GTID_TAG",      kAdded, "BINLOG_ADMIN"},

    {kVariable, "avoid_temporal_upgrade",                 kRemoved},
    {kVariable, "binlog_transaction_dependency_tracking", kRemoved},
    {kVariable, "default_authentication_plugin",          kRemoved, "authentication_policy"},
    {kVariable, "expire_logs_days",                       kRemoved, "binlog_expire_logs_seconds"},
    {kVariable, "have_openssl",                           kRemoved},
    {kVariable, "have_ssl",                               kRemoved},
    {kVariable, "log_bin_use_v1_row_events",              kRemoved},
    {kVariable, "master_info_repository",                 kRemoved},
    {kVariable, "new",                                    kRemoved},
    {kVariable, "old",                                    kRemoved},
    {kVariable, "relay_log_info_file",                    kRemoved},
    {kVariable, "relay_log_info_repository",              kRemoved},
    {kVariable, "show_old_temporals",                     kRemoved},
    {kVariable, "transaction_write_set_extraction",       kRemoved},
    {kVariable, "explain_json_format_version",            kAdded},
    {kVariable, "performance_schema_max_meter_classes",   kAdded},
    {kVariable, "performance_schema_max_metric_classes",  kAdded},
    {kVariable, "restrict_fk_on_non_standard_key",        kAdded},
    {kVariable, "set_operations_buffer_size",             kAdded},
    {kVariable, "tls_certificates_enforced_validation",   kAdded},

    {kStatusVariable, "Com_change_master",          kRemoved},
    {kStatusVariable, "Com_show_master_status",     kRemoved},
    {kStatusVariable, "Com_show_slave_hosts",       kRemoved},
    {kStatusVariable, "Com_show_slave_status",      kRemoved},
    {kStatusVariable, "Com_slave_start",            kRemoved},
    {kStatusVariable, "Com_slave_stop",             kRemoved},
    {kStatusVariable, "Com_show_binary_log_status", kAdded},

    {kDefault, "aurora_version",                  {"3.06.0", "8.4.7"}},
    {kDefault, "group_replication_consistency",   {"EVENTUAL", "BEFORE_ON_PRIMARY_FAILOVER"}},
    {kDefault, "innodb_buffer_pool_in_core_file", {"ON", "OFF"}},
    {kDefault, "innodb_doublewrite_pages",        {"4", "128"}},
    {kDefault, "innodb_io_capacity",              {"200", "10000"}},
    {kDefault, "innodb_io_capacity_max",          {"2000", "20000"}},
    {kDefault, "innodb_log_buffer_size",          {"16777216", "67108864"}},
    {kDefault, "innodb_numa_interleave",          {"OFF", "ON"}},
    {kDefault, "innodb_use_fdatasync",            {"OFF", "ON"}},
    {kDefault, "temptable_max_mmap",              {"1073741824", "0"}},
    {kDefault, "temptable_use_mmap",              {"ON", "OFF"}},
};
// clang-format on
static_assert(std::ranges::is_sorted(kRows, {}, &VersionDifference::kind));

/// Holds the row "release" as numbers, because every query needs one.
constexpr auto kReleaseNumbers = [] {
  std::array<uint32_t, std::size(kEngineVersions)> numbers{};
  for (size_t i = 0; i < numbers.size(); ++i) {
    uint32_t part = 0;
    for (const char c : std::string_view(kRows[0].values[i]))
      if (c == '.') {
        numbers[i] = numbers[i] * 100 + std::exchange(part, 0);
      } else {
        part = part * 10 + static_cast<uint32_t>(c - '0');
      }
    numbers[i] = numbers[i] * 100 + part;
  }
  return numbers;
}();
static_assert(kRows[0].name == "release");

}  // namespace version_table
}  // namespace

std::span<const VersionDifference> VersionDifferences(DifferenceKind kind) {
  return {std::ranges::lower_bound(version_table::kRows, kind, {}, &VersionDifference::kind),
          std::ranges::upper_bound(version_table::kRows, kind, {}, &VersionDifference::kind)};
}

const VersionDifference* FindDifference(DifferenceKind kind, std::string_view name) {
  for (const VersionDifference& row : VersionDifferences(kind))
    if (row.name.size() == name.size() &&
        ::strncasecmp(row.name.data(), name.data(), name.size()) == 0)
      return &row;
  return nullptr;
}

bool ExistsIn(EngineVersion version, DifferenceKind kind, std::string_view name) {
  const VersionDifference* const row = FindDifference(kind, name);
  return row == nullptr || row->ExistsIn(version);
}

bool IsReservedOnlyIn(EngineVersion version, std::string_view word) {
  const VersionDifference* const row = FindDifference(DifferenceKind::kReservedWord, word);
  return row != nullptr && row->ExistsIn(version);
}

std::string_view ValueIn(EngineVersion version, std::string_view name) {
  const VersionDifference* const row = FindDifference(DifferenceKind::kValue, name);
  CHECK(row != nullptr, "{}", name);
  return row->ValueIn(version);
}

uint32_t MysqlVersionNumber(EngineVersion version) {
  return version_table::kReleaseNumbers[static_cast<size_t>(version)];
}

std::string ServerVersionText(EngineVersion version) {
  return fmt::format("{}-sixfold-{}", ValueIn(version, "release"), kVersion);
}

std::string DescribeMissingVariable(EngineVersion version, std::string_view name) {
  const VersionDifference* const row = FindDifference(DifferenceKind::kVariable, name);
  CHECK(row != nullptr, "{}", name);
  return fmt::format("engine version {} has no variable {}{}", ToString(version), row->name,
                     row->related.empty() ? "" : fmt::format(" (use {} instead)", row->related));
}

}  // namespace sixfold
