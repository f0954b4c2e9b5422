#include "storage/client/volume_damage.h"

#include "core/base/disk/shared_memory_directories.h"
#include "storage/recent/progress_page.h"

namespace sixfold::storage {

StatusOr<VolumeDamage> ReadVolumeDamage(std::string_view cluster_id, std::string_view data_dir,
                                        std::string_view az) {
  for (const std::string& folder : SharedMemoryDirectories(cluster_id, data_dir, az).List()) {
    const auto progress = Progress::Open(folder);
    if (!progress.ok()) continue;
    return VolumeDamage{progress->page().damage_found.load(),
                        progress->page().damage_mended.load()};
  }
  return Unavailable("the storage daemon of {} is not running", az);
}

}  // namespace sixfold::storage
