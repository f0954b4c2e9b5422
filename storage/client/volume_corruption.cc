#include "storage/client/volume_corruption.h"

#include "core/base/disk/shared_memory_directories.h"
#include "storage/recent/progress_page.h"

namespace sixfold::storage {

StatusOr<VolumeCorruption> ReadVolumeCorruption(std::string_view cluster_id,
                                                std::string_view data_dir, std::string_view az) {
  for (const std::string& directory : SharedMemoryDirectories(cluster_id, data_dir, az).List()) {
    const auto progress = Progress::Open(directory);
    if (!progress.ok()) continue;
    return VolumeCorruption{progress->page().corruptions_found.load(),
                            progress->page().corruptions_repaired.load()};
  }
  return Unavailable("the storage daemon of {} is not running", az);
}

}  // namespace sixfold::storage
