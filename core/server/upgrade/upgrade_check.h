// The check that precedes an upgrade of the engine version. It reads the catalog and no rows.
//
// An error is something that would stop working, or that could no longer be dumped and restored.
// A warning is something that keeps working, but may need a change in an application.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "core/base/versions/engine_version.h"
#include "core/cluster/messages/instance_commands.h"

namespace sixfold::txn {
class CatalogReader;
}

namespace sixfold::server {

/// Returns the findings, each of which names an object and a remedy. Long lists are shortened.
/// `parameters` holds the names of the cluster's parameters, and `init_connect` the value of that
/// variable. Throws SqlError if the catalog cannot be read.
messages::UpgradeFindings CheckUpgrade(txn::CatalogReader& catalog, EngineVersion target,
                                       const std::vector<std::string>& parameters,
                                       std::string_view init_connect);

}  // namespace sixfold::server
