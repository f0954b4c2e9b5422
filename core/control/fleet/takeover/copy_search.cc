#include "core/control/fleet/takeover/copy_search.h"

#include <filesystem>

#include "core/base/disk/directory_lock.h"
#include "core/base/disk/fscrypt.h"
#include "core/cluster/config/runtime_mounts.h"
#include "core/control/cluster/reconfigure/config_change.h"
#include "core/control/fleet/lifecycle/cluster_directories.h"

namespace sixfold::control {
namespace {

constexpr uint64_t kCopySearchTimeoutMs = 5'000;

/// The names of the files of an encrypted cluster are unreadable until it has been unlocked.
bool LooksLikeCopy(const std::filesystem::path& directory) {
  std::error_code error;
  if (!std::filesystem::is_directory(directory, error)) return false;
  if (fscrypt::IsLocked(directory)) return !std::filesystem::is_empty(directory, error);
  return directory.filename().string().starts_with("copy-") &&
         std::filesystem::exists(directory / "superblock", error);
}

StatusOr<FoundMount> ExamineMount(const std::string& mount, const std::string& id,
                                  const std::string& data_dir, uint32_t max_copies) {
  FoundMount found{id};
  ASSIGN_OR_RETURN(found.spec, ReadMountSpec(mount, id));
  std::error_code error;
  for (std::filesystem::directory_iterator copy(mount + "/sixfold-" + id, error), end;
       !error && copy != end; copy.increment(error)) {
    if (!LooksLikeCopy(copy->path())) continue;
    found.copies = std::min(found.copies + 1, max_copies);
    const Status free = CheckDirectoryIsFree(copy->path(), data_dir);
    if (absl::IsFailedPrecondition(free)) found.in_use = MessageOf(free);
  }
  return found;
}

StatusOr<std::vector<FoundMount>> ExamineDisk(const ClusterConfig& first, const std::string& mount,
                                              uint32_t max_copies) {
  std::vector<FoundMount> all;
  std::error_code error;
  for (std::filesystem::directory_iterator
           entry(InheritedMount(mount, first.storage_id(), ""), error),
       end;
       !error && entry != end; entry.increment(error)) {
    const std::string id = entry->path().filename();
    if (const auto found = ExamineMount(entry->path(), id, RuntimeDataDir(first, id), max_copies);
        found.ok())
      all.push_back(*found);
  }
  return all;
}

}  // namespace

void SearchCopies(BlockingCalls& calls, const ClusterConfig& first, const CopiesFound& done) {
  const auto found = std::make_shared<std::vector<FoundMount>>();
  const auto awaited = std::make_shared<size_t>(0);
  const auto collect = [=](const StatusOr<std::vector<FoundMount>>& disk) {
    if (disk.ok()) found->insert(found->end(), disk->begin(), disk->end());
    if (--*awaited == 0) done(*found);
  };
  for (const AzConfig& az : first.azs) {
    for (size_t i = 0; first.IsLocal(az) && i < std::min(az.mounts.size(), kMountsWithLogs); ++i) {
      ++*awaited;
      calls.Run("the search of " + az.mounts[i], kCopySearchTimeoutMs,
                std::bind_front(ExamineDisk, first, az.mounts[i], az.mounts.size() == 1 ? 2 : 1),
                collect);
    }
  }
  if (*awaited == 0) done({});
}

}  // namespace sixfold::control
