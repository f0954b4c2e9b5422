// Applies the differences between engine versions to dynamic privileges. DynamicPrivileges() and
// MasterAccount() in accounts.h describe the oldest version.
#pragma once

#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/versions/engine_version.h"
#include "core/engine/catalog/accounts.h"

namespace sixfold::catalog {

/// Returns the names of the dynamic privileges of a version, in upper case.
std::set<std::string> DynamicPrivilegesIn(EngineVersion version);

/// Returns `privilege` if the version has it, and otherwise the privilege that does its work there.
std::string_view PrivilegeIn(EngineVersion version, std::string_view privilege);

/// Returns the privileges of `version` that stand for a privilege of another version in a
/// replicated GRANT or REVOKE. The result is empty if there is no equivalent.
std::vector<std::string> EquivalentPrivileges(EngineVersion version, std::string_view privilege);

/// Grants an account of an older version the privileges that `version` has split off from those
/// that it holds, and revokes the privileges that `version` lacks. Returns true if it has changed.
bool UpgradePrivileges(EngineVersion version, Account* account);

}  // namespace sixfold::catalog
