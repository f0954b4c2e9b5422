// Implements the administrative commands of an instance as statements of an AdminSession. A
// function that returns a string returns the reply for the control socket.
#pragma once

#include <string>

#include "core/cluster/config/cluster_config.h"
#include "core/postgres/postmaster/admin_session.h"

namespace sixfold::postgres {

/// Creates the master user, the initial database and Aurora's functions in a new cluster.
/// `directory` is that of AdminSession::Open().
Status InitializeDatabases(const ClientChannel& channel, const std::string& directory,
                           const ClusterConfig& cluster);
/// Makes the master user a superuser that can log in with this password, whatever was done to it.
StatusOr<std::string> ResetMasterPassword(AdminSession& session, const std::string& user,
                                          const std::string& password);

/// Lists one page of the client sessions whose process IDs are above `after`.
StatusOr<std::string> ListSessions(AdminSession& session, uint64_t after);
StatusOr<std::string> KillSession(AdminSession& session, uint64_t id, bool query_only);
StatusOr<bool> HasOpenTransactions(AdminSession& session);
/// Returns a JSON object with PostgreSQL's share of the answer to the command `counters`.
StatusOr<std::string> ReadCounters(AdminSession& session);

/// Lists all settings. `sources` maps the names of the configured ones to "cluster" or "instance".
StatusOr<std::string> ListSettings(AdminSession& session, const TextMap& sources,
                                   const std::vector<std::string>& pending);

}  // namespace sixfold::postgres
