#include "core/server/remote/remote_storage.h"

#include "storage/remote/client/remote_volume_reader.h"

namespace sixfold::server {

StatusOr<plan::PartialEvaluation> RemoteStorage::Evaluate(Lsn lsn, std::string_view begin,
                                                          std::string_view end,
                                                          std::string_view request) {
  ASSIGN_OR_RETURN(
      storage::remote::EvaluateReply reply,
      client_.Evaluate({lsn, {std::string(begin), std::string(end)}, std::string(request)}));
  if (storage::remote::EndsNoLater(end, reply.covered.end)) reply.covered.end.clear();
  return plan::PartialEvaluation{std::move(reply.payload), std::move(reply.covered.end)};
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
