// Authenticates the accounts that use AWSAuthenticationPlugin. The settings and the keys come from
// the files that sixfoldd publishes (core/cluster/topology/access_files.h). They are read for every
// login, so a revoked key stops working at once, and logins continue while sixfoldd is down.
#pragma once

#include "core/base/clock.h"
#include "core/cluster/config/cluster_config.h"
#include "core/protocol/server_auth.h"

namespace sixfold::server {

class Session;

/// Returns the function that checks the token of a client who logs in to an IAM account. Returns an
/// empty function if the connection does not use TLS. The reason for every refusal goes to the
/// error log. The arguments must outlive the result.
protocol::TokenCheck MakeIamTokenCheck(const ClusterConfig& cluster, const Clock& clock,
                                       Session& session);

}  // namespace sixfold::server
