#include "core/engine/catalog/versioned_privileges.h"

#include "core/base/versions/version_differences.h"

namespace sixfold::catalog {

std::set<std::string> DynamicPrivilegesIn(EngineVersion version) {
  std::set<std::string> names(DynamicPrivileges().begin(), DynamicPrivileges().end());
  for (const VersionDifference& row : VersionDifferences(DifferenceKind::kPrivilege)) {
    if (row.ExistsIn(version)) {
      names.emplace(row.name);
    } else {
      names.erase(std::string(row.name));
    }
  }
  return names;
}

std::string_view PrivilegeIn(EngineVersion version, std::string_view privilege) {
  const VersionDifference* const row = FindDifference(DifferenceKind::kPrivilege, privilege);
  return row == nullptr || row->ExistsIn(version) ? privilege : row->related;
}

std::vector<std::string> EquivalentPrivileges(EngineVersion version, std::string_view privilege) {
  std::vector<std::string> names;
  for (const VersionDifference& row : VersionDifferences(DifferenceKind::kPrivilege))
    if (row.ExistsIn(version) && row.related == privilege) names.emplace_back(row.name);
  return names;
}

bool UpgradePrivileges(EngineVersion version, Account* account) {
  const Account before = *account;
  for (const VersionDifference& row : VersionDifferences(DifferenceKind::kPrivilege)) {
    const std::string name(row.name), origin(row.related);
    if (!row.ExistsIn(version)) {
      account->dynamic.erase(name);
      account->dynamic_with_grant.erase(name);
    } else if (!row.ExistsIn(kOriginalEngineVersion)) {
      const std::optional<Privilege> global = FindPrivilege(origin);
      if (!(global ? before.global.Has(*global) : before.dynamic.contains(origin))) continue;
      account->dynamic.insert(name);
      if (global ? before.global.Has(Privilege::kGrantOption)
                 : before.dynamic_with_grant.contains(origin))
        account->dynamic_with_grant.insert(name);
    }
  }
  return account->dynamic != before.dynamic;
}

}  // namespace sixfold::catalog
