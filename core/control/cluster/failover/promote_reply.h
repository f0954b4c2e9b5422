// Encodes the control request `promote`, and interprets an instance's reply to it.
#pragma once

#include <string>

#include "core/base/ids.h"
#include "core/base/status.h"

namespace sixfold::control {

/// Returns the request to replace the writer of `newest`, the highest epoch that the sender knows.
std::string PromoteRequest(Epoch newest);

/// Returns the epoch in a reply to `promote`, or the reason why the promotion failed.
StatusOr<Epoch> PromotedEpoch(const StatusOr<std::string>& reply);

}  // namespace sixfold::control
