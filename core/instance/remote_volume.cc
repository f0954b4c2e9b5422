#include "core/instance/remote_volume.h"

#include "core/cluster/topology/instance_status.h"
#include "storage/remote/client/remote_volume_reader.h"

namespace sixfold::instance {
namespace {

constexpr uint64_t kReadServerPollMs = 250;
/// Without `remote_cache_bytes`, the cache gets the instance's memory divided by this number.
constexpr uint64_t kRemoteCacheMemoryDivisor = 4;

}  // namespace

void RemoteVolume::Tick(topology::InstanceStatusPage& page) {
  const storage::remote::RemoteReaderCounters counters = client_.counters();
  page.read_server.store(AzNumberOf(counters.server));
  page.cache_hits.store(counters.hits);
  page.cache_misses.store(counters.misses);
  page.cache_bytes.store(counters.cached_bytes);
  ResizeCache(page.memory_bytes.load());
  if (clock_.MonotonicMillis() < next_server_poll_ms_) return;
  next_server_poll_ms_ = clock_.MonotonicMillis() + kReadServerPollMs;
  if (const auto servers = servers_.Poll()) client_.SetServers(*servers);
}

void RemoteVolume::ResizeCache(uint64_t instance_memory_bytes) {
  const uint64_t limit_bytes = instance_memory_bytes / kRemoteCacheMemoryDivisor;
  if (cluster_.settings.remote_cache_bytes != 0 || limit_bytes == 0) return;
  if (std::exchange(cache_limit_bytes_, limit_bytes) != limit_bytes)
    client_.SetCacheBytes(limit_bytes);
}

uint32_t RemoteVolume::AzNumberOf(const std::string& server) const {
  const std::optional<StorageNodeConfig> node = cluster_.FindStorageNode(server);
  return node ? static_cast<uint32_t>(cluster_.FindAz(node->az) - cluster_.azs.data()) + 1 : 0;
}

}  // namespace sixfold::instance
