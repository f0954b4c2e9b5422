#include "core/cluster/release/feature_level.h"

#include <algorithm>
#include <cerrno>
#include <fstream>

#include "core/base/disk/replace_file.h"

namespace sixfold {
namespace {

std::string FeatureLevelFile(const std::string& data_dir) { return data_dir + "/feature_level"; }

/// Level 2 has added only messages between processes, and every release that has stored level 1
/// also supports level 2. A release without level 1 therefore treats it as level 2.
uint32_t EffectiveLevel(uint32_t stored) {
  return std::max(stored, std::min(ThisRelease().min_level, feature_level::kSessionPreservation));
}

}  // namespace

StatusOr<uint32_t> ReadFeatureLevel(const std::string& data_dir) {
  const std::string path = FeatureLevelFile(data_dir);
  std::ifstream file(path);
  if (!file.is_open() && errno == ENOENT) return ThisRelease().min_level;
  if (!file.is_open()) return ErrnoStatus(errno, "open " + path);
  uint32_t level = 0;
  if (file >> level && level != 0) return EffectiveLevel(level);
  return FailedPrecondition(
      "{} is corrupt: it must contain the cluster's feature level. Write the highest level that "
      "the cluster's release supports to it; `sixfoldd --version` prints that level",
      path);
}

bool HasFeatureLevel(const std::string& data_dir) {
  return std::ifstream(FeatureLevelFile(data_dir)).is_open();
}

Status WriteFeatureLevel(const std::string& data_dir, uint32_t level) {
  return ReplaceFile(FeatureLevelFile(data_dir), fmt::format("{}\n", level));
}

Status CheckFeatureLevel(const std::string& program, const Release& release,
                         const std::string& cluster_id, uint32_t level) {
  if (release.max_level < level)
    return FailedPrecondition(
        "{} {} is too old for cluster {}, which is at feature level {}. Install a release that "
        "supports that level",
        program, release.ToString(), cluster_id, level);
  if (release.min_level > level || release.max_level > level + 1)
    return FailedPrecondition(
        "{} {} is too new for cluster {}, which is at feature level {}. First upgrade to a release "
        "that supports levels {} to {}",
        program, release.ToString(), cluster_id, level, level, level + 1);
  return OkStatus();
}

Status CheckThisRelease(const std::string& cluster_id, const std::string& data_dir) {
  ASSIGN_OR_RETURN(const uint32_t level, ReadFeatureLevel(data_dir));
  return CheckFeatureLevel("Sixfold", ThisRelease(), cluster_id, level);
}

}  // namespace sixfold
