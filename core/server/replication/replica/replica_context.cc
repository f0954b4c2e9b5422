#include "core/server/replication/replica/replica_context.h"

#include "core/base/log.h"
#include "core/cluster/release/feature_level.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"
#include "core/engine/types/text/message_text.h"
#include "core/server/instance.h"
#include "core/server/server.h"
#include "core/server/variables/session_variables.h"
#include "core/server/variables/variable_ids.h"

namespace sixfold::server {

size_t ReplicaContext::MaxTransactionBytes() const {
  return server.memory_limits().current_session_bytes;
}

uint64_t ReplicaContext::Variable(std::string_view name) const {
  return static_cast<uint64_t>(server.globals().Get(vars::Resolve(name)).integer);
}

void ReplicaContext::RequireTaggedGtids() const {
  const std::string& data_dir = server.instance().cluster().data_dir;
  if (ReadFeatureLevel(data_dir).value_or(0) >= feature_level::kTaggedGtids) return;
  throw MakeError(ErrorCode::kReplicaFatalError,
                  "the cluster cannot store tagged GTIDs until all its hosts have been upgraded; "
                  "finish the upgrade, and try again");
}

void ReplicaContext::ReportError(ReplicaThreadStatus ReplicaStatus::*thread, uint16_t number,
                                 const std::string& message) const {
  const int64_t now_us = server.clock().WallMicros();
  bool repeated = false;
  status.Update([&](ReplicaStatus& all) {
    repeated = (all.*thread).error_number == number;
    (all.*thread).error_number = number;
    (all.*thread).error_message = types::WellFormedMessage(message);
    (all.*thread).error_time_us = now_us;
  });
  if (repeated || number == 0) return;
  log::Error("replication {}: {} ({})", thread == &ReplicaStatus::receiver ? "receiver" : "applier",
             message, number);
}

void ReplicaContext::ReportState(ReplicaThreadStatus ReplicaStatus::*thread,
                                 std::string_view state) const {
  status.Update([&](ReplicaStatus& all) { (all.*thread).state = state; });
}

}  // namespace sixfold::server
