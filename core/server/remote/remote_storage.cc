#include "core/server/remote/remote_storage.h"

#include "core/cluster/topology/instance_status.h"
#include "storage/remote/client/remote_volume_reader.h"

namespace sixfold::server {
namespace {

constexpr uint64_t kReadServerPollMs = 250;
/// Without `remote_cache_bytes`, the cache gets the instance's memory divided by this number.
constexpr uint64_t kRemoteCacheMemoryDivisor = 4;

}  // namespace

StatusOr<plan::PartialEvaluation> RemoteStorage::Evaluate(Lsn lsn, std::string_view begin,
                                                          std::string_view end,
                                                          std::string_view request) {
  ASSIGN_OR_RETURN(
      storage::remote::EvaluateReply reply,
      client_.Evaluate({lsn, {std::string(begin), std::string(end)}, std::string(request)}));
  if (storage::remote::EndsNoLater(end, reply.covered.end)) reply.covered.end.clear();
  return plan::PartialEvaluation{std::move(reply.payload), std::move(reply.covered.end)};
}

void RemoteStorage::Tick(topology::InstanceStatusPage& page) {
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

void RemoteStorage::ResizeCache(uint64_t instance_memory_bytes) {
  const uint64_t limit_bytes = instance_memory_bytes / kRemoteCacheMemoryDivisor;
  if (cluster_.settings.remote_cache_bytes != 0 || limit_bytes == 0) return;
  if (std::exchange(cache_limit_bytes_, limit_bytes) != limit_bytes)
    client_.SetCacheBytes(limit_bytes);
}

uint32_t RemoteStorage::AzNumberOf(const std::string& server) const {
  const std::optional<StorageNodeConfig> node = cluster_.FindStorageNode(server);
  return node ? static_cast<uint32_t>(cluster_.FindAz(node->az) - cluster_.azs.data()) + 1 : 0;
}

std::vector<std::pair<std::string, std::string>> RemoteStorage::StatusVariables() const {
  const storage::remote::RemoteReaderCounters counters = client_.counters();
  return {{"Sixfold_remote_bytes_received", std::to_string(counters.received_bytes)},
          {"Sixfold_remote_cache_bytes", std::to_string(counters.cached_bytes)},
          {"Sixfold_remote_cache_evictions", std::to_string(counters.evictions)},
          {"Sixfold_remote_cache_hits", std::to_string(counters.hits)},
          {"Sixfold_remote_cache_miss_time_us", std::to_string(counters.miss_ns / 1000)},
          {"Sixfold_remote_cache_misses", std::to_string(counters.misses)},
          {"Sixfold_remote_read_server", counters.server},
          {"Sixfold_remote_server_switches", std::to_string(counters.switches)}};
}

}  // namespace sixfold::server
