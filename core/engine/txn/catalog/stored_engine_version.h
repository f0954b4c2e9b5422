// Stores the engine version as a property of the catalog. Clones, backups, backtracks and secondary
// clusters therefore always have the version that belongs to their data.
#pragma once

#include <optional>
#include <string_view>

#include "core/base/versions/engine_version.h"

namespace sixfold::txn {

class TransactionManager;

inline constexpr std::string_view kEngineVersionProperty = "engine_version";

/// Returns the version of the volume, or nullopt if its catalog has not been initialized. Throws
/// SqlError if the volume cannot be read, or has a version that this release does not know.
std::optional<EngineVersion> ReadEngineVersion(TransactionManager& manager);

/// Stores a newer version and converts the privileges of all accounts, in one transaction. The
/// change is durable when the call returns. Throws SqlError if it was refused or if its outcome is
/// unknown. It is safe to repeat the call.
void UpgradeEngineVersion(TransactionManager& manager, EngineVersion version);

}  // namespace sixfold::txn
