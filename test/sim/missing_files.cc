#include "test/sim/missing_files.h"

#include <string>
#include <vector>

namespace sixfold::sim {

bool MissingFiles::IsOnFor(uint64_t seed) {
  constexpr uint64_t kFirstSeed = 10'000'001;
  return seed >= kFirstSeed && SeededRandom(~seed ^ kStream).Uniform(2) == 0;
}

void MissingFiles::Begin(size_t host, size_t copy) {
  stage_.Later((200 + random_.Uniform(1'500)) * kMs, [this, host, copy] {
    if (stage_.cluster().calm()) return;
    Strike(host, copy);
    Begin(host, copy);
  });
}

/// Does nothing unless all copies are healthy, so that the others always have what this one loses.
void MissingFiles::Strike(size_t host, size_t copy) {
  SimCluster& cluster = stage_.cluster();
  for (size_t each = 0; each < kHosts; ++each) {
    if (!cluster.IsWell(each)) return;
  }
  stage_.PowerOff(host);
  const std::vector<std::string> paths = cluster.FilesOfCopy(host, copy);
  for (uint64_t left = 1 + random_.Uniform(3); left > 0; --left)
    cluster.LoseFile(host, paths[random_.Uniform(paths.size())]);
}

}  // namespace sixfold::sim
