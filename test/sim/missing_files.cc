#include "test/sim/missing_files.h"

#include <string>
#include <vector>

namespace sixfold::sim {

bool MissingFiles::IsOnFor(uint64_t seed) {
  constexpr uint64_t kFirstSeed = 10'000'001;
  return seed >= kFirstSeed && SeededRandom(~seed ^ kStream).Uniform(2) == 0;
}

void MissingFiles::Begin(size_t host, size_t copy) {
  harness_.RunAfter((200 + random_.Uniform(1'500)) * kMs, [this, host, copy] {
    if (harness_.cluster().faults_stopped()) return;
    InjectRandomFault(host, copy);
    Begin(host, copy);
  });
}

/// Does nothing unless all copies are healthy, so that the others always have what this one loses.
void MissingFiles::InjectRandomFault(size_t host, size_t copy) {
  SimCluster& cluster = harness_.cluster();
  for (size_t each = 0; each < kHosts; ++each) {
    if (!cluster.IsHealthy(each)) return;
  }
  harness_.PowerOff(host);
  const std::vector<std::string> paths = cluster.FilesOfCopy(host, copy);
  for (uint64_t left = 1 + random_.Uniform(3); left > 0; --left)
    cluster.LoseFile(host, paths[random_.Uniform(paths.size())]);
}

}  // namespace sixfold::sim
