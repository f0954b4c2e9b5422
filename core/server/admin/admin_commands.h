// Implements the control requests behind `sixfoldctl session list`, `kill` and `password set`
// (docs/internals/formats/control-api.md). They use no client connection and no worker thread, so
// they work at max_connections and while every worker is busy. The file permissions of the control
// socket are their only authentication.
//
// Each function returns the reply as one line of JSON.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "core/base/status.h"

namespace sixfold::server {

class ConnectionRegistry;
class Server;

/// Lists the sessions with ids greater than `after`, in ascending order. The reply fits into one
/// control line; its key "more" tells whether sessions were left out. Statements are truncated to
/// 1 KiB and their passwords are masked. Does not block.
std::string ListSessions(Server& server, uint64_t after);

/// Does the same as KILL CONNECTION or KILL QUERY. Returns NotFound for an unknown id. Does not
/// block.
StatusOr<std::string> KillSession(ConnectionRegistry& connections, uint64_t session,
                                  bool query_only);

/// Sets the password of the configured master account and removes whatever else keeps it from
/// administering the cluster (master_account.h). Blocks until the change is durable. Returns
/// InvalidArgument for an empty or overlong password, and Unavailable if it cannot be committed.
StatusOr<std::string> ResetMasterPassword(Server& server, std::string_view password);

}  // namespace sixfold::server
