#include "core/control/cluster/encryption/encryption_status.h"

#include <nlohmann/json.hpp>

#include "core/base/json_text.h"
#include "core/control/monitoring/load/metrics_text.h"

namespace sixfold::control {

std::string EncryptionJson(const EncryptionStatus& status) {
  nlohmann::ordered_json json{{"enabled", status.enabled}};
  if (status.enabled) {
    json["data_key_id"] = status.data_key_id;
    json["uses_owner_key"] = status.uses_owner_key;
    json["master_key_id"] = status.master_key_id;
    json["wrapped_us"] = status.wrapped_us;
    json["key_copies"] = status.key_copies;
    json["problem"] = status.problem;
    json["warnings"] = status.warnings;
  }
  return FormatJsonLossy(json);
}

void AddEncryptionMetrics(const EncryptionStatus& status, MetricsText* text) {
  text->Begin("sixfold_encrypted", "1 if the cluster is encrypted at rest, otherwise 0.");
  text->Add({}, status.enabled ? 1 : 0);
  text->Begin("sixfold_encryption_problem",
              "1 if a key is unusable or cannot be stored, or a rotation is incomplete.");
  text->Add({}, status.problem.empty() ? 0 : 1);
  text->Begin("sixfold_encryption_key_wrapped_timestamp_seconds",
              "Unix time at which the data key was last wrapped, or 0.");
  const int64_t wrapped_s = status.wrapped_us / 1'000'000;
  text->Add({}, static_cast<double>(wrapped_s));
}

}  // namespace sixfold::control
