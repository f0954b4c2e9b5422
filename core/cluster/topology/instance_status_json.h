// Converts the status of an instance to and from the JSON in which it travels between hosts.
#pragma once

#include <algorithm>
#include <map>

#include "core/cluster/messages/json_struct.h"
#include "core/cluster/topology/instance_status.h"

namespace sixfold::topology {

NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(RemoteReads, remote, read_server, cache_hits, cache_misses,
                                   cache_bytes)

JSON_STRUCT(InstanceStatus) {
  JSON_REQUIRED(role, state, epoch, sessions, busy, replica_lag_us, durable_lsn, applied_lsn);
  JSON_OPTIONAL(capacity_acu, workers, memory_bytes, multimaster, attached, stalled_ms, isolated,
                remote_reads, engine_version, engine_down);
  std::map<std::string, uint32_t> endpoints(value.endpoints.begin(), value.endpoints.end());
  json.Required("endpoints", endpoints);
  if constexpr (Mapper::kReads) {
    value.endpoints.assign(endpoints.begin(), endpoints.end());
    if (value.role != InstanceRole::kWriter) value.role = InstanceRole::kReader;
    value.state = std::min(value.state, InstanceState::kFenced);
  }
}

}  // namespace sixfold::topology
