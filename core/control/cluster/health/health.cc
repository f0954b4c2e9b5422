#include "core/control/cluster/health/health.h"

#include <algorithm>
#include <nlohmann/json.hpp>

#include "core/base/json_text.h"

namespace sixfold::control {

void Health::Add(HealthReason reason) {
  const auto place = std::ranges::upper_bound(reasons, reason.kind, {}, &HealthReason::kind);
  reasons.insert(place, std::move(reason));
}

void Health::AddMissing(HealthReason reason) {
  missing.push_back(reason.text);
  Add(std::move(reason));
}

std::string Health::ToJson() const {
  std::vector<std::string> texts;
  for (const HealthReason& reason : reasons) texts.push_back(reason.text);
  const nlohmann::ordered_json json{
      {"ok", !degraded()},    {"state", degraded() ? "degraded" : "ok"},
      {"writable", writable}, {"reasons", texts},
      {"missing", missing},   {"warnings", warnings},
      {"paused", paused},     {"secondary", secondary}};
  return FormatJsonLossy(json);
}

}  // namespace sixfold::control
