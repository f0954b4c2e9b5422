#include "core/control/cluster/pause/pause_record.h"

#include "core/base/log.h"
#include "core/control/store/state/control_state.h"

namespace sixfold::control {

namespace {

constexpr std::string_view kPauseRecordKey = "pause";

}  // namespace

std::optional<PauseRecord> LoadPauseRecord(const ControlState& state) {
  const auto stored = state.Get(kPauseRecordKey);
  if (!stored.ok() || !stored->has_value()) return std::nullopt;
  auto record = ParseStruct<PauseRecord>(**stored, "the record of a pause");
  if (record.ok()) return *std::move(record);
  log::Warning("{} and is ignored", MessageOf(record.status()));
  return std::nullopt;
}

Status StorePauseRecord(ControlState& state, const PauseRecord& record) {
  return state.Put(kPauseRecordKey, EncodeStruct(record));
}

void DeletePauseRecord(ControlState& state) { state.PutLater(kPauseRecordKey, std::nullopt); }

}  // namespace sixfold::control
