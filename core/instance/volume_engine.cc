#include "core/instance/volume_engine.h"

#include <absl/strings/numbers.h>

#include "storage/log/system_keys.h"

namespace sixfold::instance {
namespace {

constexpr std::string_view kFirstEngineDataKey = "\1";

Status OtherEngineError(std::string_view found, const EngineTraits& engine) {
  return InvalidArgument(
      "the volume holds data of the engine {0}, but the cluster has the engine {1}. Set `engine` "
      "to {0}, or create a new cluster; the data is unchanged",
      found, engine.name);
}

StatusOr<bool> HasEngineData(storage::ReadView& view) {
  const auto cursor = view.NewCursor(kFirstEngineDataKey, "");
  RETURN_IF_ERROR(cursor->SeekForward(kFirstEngineDataKey));
  return cursor->Valid();
}

/// Checks a volume without the row, which is empty or belongs to MySQL.
Status CheckUnmarkedVolume(storage::ReadView& view, const EngineTraits& engine) {
  if (!engine.has_major_versions()) return OkStatus();
  ASSIGN_OR_RETURN(const bool has_data, HasEngineData(view));
  RETURN_IF_ERROR(view.Verify());
  return has_data ? OtherEngineError(kDefaultEngine.name, engine) : OkStatus();
}

}  // namespace

std::string EncodeVolumeEngine(const EngineTraits& engine, uint32_t major_version) {
  return fmt::format("{} {}", engine.name, major_version);
}

StatusOr<uint32_t> CheckVolumeEngine(storage::ReadView& view, const EngineTraits& engine,
                                     uint32_t major_version) {
  storage::RowView row;
  ASSIGN_OR_RETURN(const bool is_marked, view.Get(storage::kEngineKey, &row));
  if (!is_marked) {
    RETURN_IF_ERROR(CheckUnmarkedVolume(view, engine));
    return 0;
  }
  const std::string text(row.value);
  RETURN_IF_ERROR(view.Verify());
  const size_t space = text.find(' ');
  uint32_t recorded = 0;
  if (space == text.npos || !absl::SimpleAtoi(text.substr(space + 1), &recorded))
    return Corrupt("the row that names the engine of the volume is malformed");
  if (FindEngine(text.substr(0, space)) != &engine)
    return OtherEngineError(text.substr(0, space), engine);
  if (major_version == 0 || major_version == recorded) return recorded;
  return InvalidArgument(
      "the volume holds data of {0} {1}, but engine_version is {2}. Set it to {1}; to change the "
      "major version, dump the data and load it into a new cluster",
      engine.title, recorded, major_version);
}

}  // namespace sixfold::instance
