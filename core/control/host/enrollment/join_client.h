// The side of the join protocol (join_protocol.h) that runs on the new host.
#pragma once

#include <string>

#include "core/control/host/enrollment/join_protocol.h"

namespace sixfold::control {

/// Exchanges the token for a certificate of `public_key`, and blocks until that is done. The secret
/// is sent only to a peer with a certificate of the token's CA for the token's issuer.
StatusOr<JoinReply> RequestToJoin(const JoinToken& token, const std::string& public_key);

}  // namespace sixfold::control
