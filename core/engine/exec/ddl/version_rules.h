// Provides the rules for definitions that depend on the engine version.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "core/base/versions/engine_version.h"
#include "core/engine/catalog/definitions.h"

namespace sixfold::plan {
class SessionContext;
}

namespace sixfold::exec {

EngineVersion EngineVersionOf(plan::SessionContext& session);

/// Returns true if the session repeats the statements of another server, as replication and
/// migration do. It may then use whatever any engine version accepts.
bool AcceptsAllVersions(plan::SessionContext& session);

/// Returns true if a primary or unique key of `parent` consists of exactly these columns.
bool IsUniqueKey(const catalog::TableDef& parent, const std::vector<std::string>& columns);

/// Returns true if the column has AUTO_INCREMENT and a type for which `version` does not allow it.
bool HasRemovedAutoIncrement(EngineVersion version, const catalog::ColumnDef& column);

/// Returns the plugin that a value of `authentication_policy` selects for new accounts, or an empty
/// string if it leaves the choice to the server.
std::string_view PluginOfPolicy(std::string_view policy);

/// Returns the plugin of an account that is created without one. The arguments are the values of
/// `authentication_policy` and of `default_authentication_plugin`.
std::string DefaultAuthenticationPlugin(EngineVersion version, std::string_view policy,
                                        std::string_view default_plugin);

}  // namespace sixfold::exec
