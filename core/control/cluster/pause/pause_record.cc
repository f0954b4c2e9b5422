#include "core/control/cluster/pause/pause_record.h"

#include <nlohmann/json.hpp>

#include "core/base/json_text.h"
#include "core/base/log.h"
#include "core/control/store/state/control_state.h"

namespace sixfold::control {
namespace {

constexpr std::string_view kPauseRecordKey = "pause";

}  // namespace

std::optional<PauseRecord> LoadPauseRecord(const ControlState& state) {
  const auto stored = state.Get(kPauseRecordKey);
  if (!stored.ok() || !stored->has_value()) return std::nullopt;
  try {
    const auto json = ParseJsonText(**stored);
    return PauseRecord{json.at("paused_us"), json.at("resume_at_us"),
                       json.at("storage").get<std::vector<std::string>>()};
  } catch (const nlohmann::json::exception& error) {
    log::Warning("ignoring the malformed record of a pause: {}", error.what());
    return std::nullopt;
  }
}

Status StorePauseRecord(ControlState& state, const PauseRecord& record) {
  const nlohmann::json json{{"paused_us", record.paused_us},
                            {"resume_at_us", record.resume_at_us},
                            {"storage", record.storage_replies}};
  return state.Put(kPauseRecordKey, FormatJsonLossy(json));
}

Status DeletePauseRecord(ControlState& state) { return state.Delete(kPauseRecordKey); }

}  // namespace sixfold::control
