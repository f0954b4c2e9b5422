#include "core/control/fleet/credentials/credential_metrics.h"

#include <algorithm>

#include "core/control/fleet/credentials/access_keys.h"
#include "core/control/fleet/credentials/secrets.h"
#include "core/control/monitoring/load/metrics_text.h"

namespace sixfold::control {

std::string CredentialMetrics(const std::string& cluster, const AccessKeys* keys,
                              const Secrets* secrets) {
  if (keys == nullptr || secrets == nullptr) return "";
  const auto all_keys = keys->List();
  const auto all_secrets = secrets->List("");
  if (!all_keys.ok() || !all_secrets.ok()) return "";
  MetricsText text(cluster);
  text.Begin("sixfold_access_keys", "Valid access keys.");
  for (const std::string_view role : {"viewer", "operator", "admin"}) {
    const auto counts = [role](const auto& entry) {
      return !entry.revoked && entry.key.role == role;
    };
    text.Add({{"role", role}}, static_cast<double>(std::ranges::count_if(*all_keys, counts)));
  }
  text.Begin("sixfold_secrets", "Secrets, including those that are scheduled for deletion.");
  text.Add({}, static_cast<double>(all_secrets->size()));
  return text.text();
}

}  // namespace sixfold::control
