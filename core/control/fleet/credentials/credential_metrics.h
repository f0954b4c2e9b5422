// Exports the numbers of access keys and secrets as Prometheus metrics (docs/reference/metrics.md).
#pragma once

#include <string>

namespace sixfold::control {

class AccessKeys;
class Secrets;

/// Returns an empty string if an argument is null, or if the records have not been read yet.
std::string CredentialMetrics(const std::string& cluster, const AccessKeys* keys,
                              const Secrets* secrets);

}  // namespace sixfold::control
