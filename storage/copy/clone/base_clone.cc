#include "storage/copy/clone/base_clone.h"

#include <algorithm>

#include "core/base/sim_hooks.h"
#include "storage/copy/manifest/staged_base.h"

namespace sixfold::storage {
namespace {

constexpr uint64_t kMinFlattenGainBytes = sim::kSimulated ? 64 << 10 : 4 << 20;
// Unreachable pages use up the address space of a group, even if they cost no disk space.
constexpr uint64_t kMaxUnreachableBytes = uint64_t{16} << 30;

Status FreezeBase(BaseStore& base) {
  const Manifest manifest = base.manifest();
  std::vector<GroupId> changed;
  for (size_t i = 0; i < manifest.map.size(); ++i) {
    ASSIGN_OR_RETURN(const bool has_pages,
                     HasPrivatePages(manifest.DirectoryOf(base.directory(), i)));
    if (has_pages) changed.push_back(manifest.map.group(i).id);
  }
  if (changed.empty() || SIM_BROKEN(kParentNotFrozen)) return OkStatus();
  return base.SwitchGroups(changed, BranchEnvironment);
}

Status LinkBase(const BaseStore& base, const BaseOptions& clone) {
  const Manifest manifest = base.manifest();
  ASSIGN_OR_RETURN(const StagedBase staged, StagedBase::Begin(clone));
  for (size_t i = 0; i < manifest.map.size(); ++i) {
    ASSIGN_OR_RETURN(const std::string to,
                     staged.MakeGroupDirectory(manifest.map.group(i).id, manifest.groups[i]));
    RETURN_IF_ERROR(BranchEnvironment(manifest.DirectoryOf(base.directory(), i), to));
  }
  return staged.Publish(manifest);
}

}  // namespace

Status CloneBase(BaseStore& base, const BaseOptions& clone) {
  if (base.totals().highest > base.applied_lsn())
    return Unavailable("cannot clone {}: a checkpoint has been interrupted", base.directory());
  RETURN_IF_ERROR(FreezeBase(base));
  return LinkBase(base, clone);
}

/// Flattening writes `used_bytes` and frees the private bytes.
bool ShouldFlatten(const LayerUsage& usage, uint64_t used_bytes, uint64_t unreachable_bytes) {
  if (usage.layers > kMaxFrozenLayers || unreachable_bytes > kMaxUnreachableBytes) return true;
  const uint64_t gain = std::max(kMinFlattenGainBytes, used_bytes / 2);
  return unreachable_bytes > gain && usage.private_bytes > used_bytes + gain;
}

StatusOr<LayerSurvey> SurveyLayers(const BaseStore& base) {
  const Manifest manifest = base.manifest();
  LayerSurvey survey;
  for (size_t i = 0; i < manifest.map.size(); ++i) {
    const GroupEntry& entry = manifest.groups[i];
    if (!entry.may_need_flattening()) {
      survey.usage.private_bytes += entry.bytes;
      continue;
    }
    ASSIGN_OR_RETURN(const LayerUsage usage,
                     MeasureLayers(manifest.DirectoryOf(base.directory(), i)));
    survey.usage.shared_bytes += usage.shared_bytes;
    survey.usage.private_bytes += usage.private_bytes;
    survey.usage.layers = std::max(survey.usage.layers, usage.layers);
    if (!survey.to_flatten.has_value() &&
        ShouldFlatten(usage, entry.bytes, entry.unreachable_bytes))
      survey.to_flatten = i;
  }
  return survey;
}

}  // namespace sixfold::storage
