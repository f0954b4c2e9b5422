#include "core/server/upgrade/version_switch.h"

#include "core/base/log.h"
#include "core/cluster/topology/instance_status.h"
#include "core/engine/txn/catalog/catalog_store.h"
#include "core/engine/txn/catalog/stored_engine_version.h"
#include "core/engine/txn/transaction_manager.h"
#include "core/engine/types/error/sql_error.h"
#include "core/instance/server_state.h"
#include "core/server/connection_registry.h"
#include "core/server/instance.h"
#include "core/server/server.h"
#include "core/server/upgrade/upgrade_check.h"
#include "core/server/variables/server_variables.h"
#include "core/server/variables/variable_ids.h"
#include "core/server/variables/versioned_variables.h"

namespace sixfold::server {
namespace {

messages::UpgradeFindings CheckVolume(Server& server, EngineVersion target,
                                      const messages::UpgradeEngineCommand& command) {
  txn::TransactionManager& manager = *server.instance().transactions();
  if (!command.check_only && txn::ReadEngineVersion(manager) >= target) return {};
  const auto view = manager.catalog().OpenFreshView();
  txn::CatalogReader reader(*view, nullptr);
  return CheckUpgrade(reader, target, command.parameters,
                      server.globals().Get(vars::InitConnect()).text);
}

}  // namespace

Status FollowEngineVersion(Server& server) try {
  const auto version = txn::ReadEngineVersion(*server.instance().transactions());
  if (!version) return OkStatus();
  if (*version != EngineVersionOf(server.globals())) {
    log::Info("switching to engine version {}", ToString(*version));
    ApplyEngineVersion(*version, server.variables().parameters());
    server.connections().KillAllClients();
  }
  server.state().status_page().SetEngineVersion(*version);
  return OkStatus();
} catch (const SqlError& error) {
  // Any error is returned to the caller as a Status.
  return Unavailable("cannot read the engine version: {}", error.message());
}

StatusOr<std::string> UpgradeEngine(Server& server,
                                    const messages::UpgradeEngineCommand& command) try {
  const std::optional<EngineVersion> target = ParseEngineVersion(command.version);
  if (!target) return InvalidArgument("there is no engine version {}", command.version);
  const messages::UpgradeFindings findings = CheckVolume(server, *target, command);
  if (!command.check_only && findings.errors.empty()) {
    txn::UpgradeEngineVersion(*server.instance().transactions(), *target);
    RETURN_IF_ERROR(FollowEngineVersion(server));
  }
  return EncodeSuccess(findings);
} catch (const SqlError& error) {
  // Any error is returned to the caller as a Status.
  return Unavailable("{}", error.message());
}

}  // namespace sixfold::server
