#include "storage/copy/base_files.h"

#include <filesystem>

#include "core/base/disk/file_system.h"
#include "core/base/disk/fscrypt.h"
#include "core/base/disk/replace_file.h"
#include "storage/copy/manifest/staged_base.h"

namespace sixfold::storage {
namespace {

Status CreateEmptyBase(const BaseOptions& options) {
  ASSIGN_OR_RETURN(const StagedBase staged, StagedBase::Begin(options));
  Manifest manifest{.map = GroupMap::FromSplitKeys(options.split_keys)};
  UsageByMount usage;
  for (size_t i = 0; i < manifest.map.size(); ++i) {
    const GroupId id = manifest.map.group(i).id;
    GroupEntry& entry = manifest.groups.emplace_back();
    entry.mount = PlaceGroup(usage, options.mounts, 0);
    ++usage[entry.mount].groups;
    ASSIGN_OR_RETURN(const std::string directory, staged.MakeGroupDirectory(id, entry));
    ASSIGN_OR_RETURN(const auto group,
                     BaseGroup::Open(directory, id, options.volume, options.map_bytes));
    RETURN_IF_ERROR(DescribeGroup(*group, &entry));
    RETURN_IF_ERROR(SyncDirectory(directory));
  }
  return staged.Publish(std::move(manifest));
}

StatusOr<Manifest> LoadOrCreateManifest(const BaseOptions& options) {
  ASSIGN_OR_RETURN(const bool exists, PathExists(options.directory));
  std::error_code error;
  if (!exists || std::filesystem::is_empty(options.directory, error))
    RETURN_IF_ERROR(CreateEmptyBase(options));
  if (error) return ErrnoStatus(error.value(), "list " + options.directory);
  auto manifest = Manifest::Load(options.directory);
  if (absl::IsNotFound(manifest.status()))
    return fscrypt::MissingFileError(options.directory + "/manifest");
  return manifest;
}

/// The files of an older release name the volume only in the groups.
void AssumeGroupsOfVolume(const Uuid& volume, Manifest* manifest) {
  manifest->volume = volume;
  const std::string_view bytes(reinterpret_cast<const char*>(volume.bytes.data()),
                               volume.bytes.size());
  for (GroupEntry& group : manifest->groups) group.origin = OriginOf(bytes);
}

}  // namespace

StatusOr<std::shared_ptr<GroupTable>> OpenBaseFiles(const BaseOptions& options) {
  ASSIGN_OR_RETURN(Manifest manifest, LoadOrCreateManifest(options));
  const bool upgrades = manifest.sequence == 0;
  if (upgrades) AssumeGroupsOfVolume(options.volume, &manifest);
  if (manifest.volume != options.volume)
    return FailedPrecondition("{} belongs to another volume", options.directory);
  const auto stored_mounts = manifest.mounts;
  RETURN_IF_ERROR(manifest.ResolveMounts(options.mounts));
  const bool remounted = manifest.mounts != stored_mounts;
  ASSIGN_OR_RETURN(auto groups, GroupTable::Open(options, std::move(manifest)));
  if (upgrades || remounted)
    RETURN_IF_ERROR(groups->Commit(groups->manifest(), /*new_layout=*/true));
  RETURN_IF_ERROR(RemoveLegacyMapFiles(options.directory));
  return groups;
}

}  // namespace sixfold::storage
