#include "core/postgres/instance_list.h"

#include <nlohmann/json.hpp>

#include "core/base/json_text.h"
#include "core/base/utc_time.h"
#include "core/instance/running_instances.h"

namespace sixfold::postgres {

std::string DescribeInstances(const instance::VolumeRole& self, const Clock& clock) {
  nlohmann::json rows = nlohmann::json::array();
  for (const instance::RunningInstance& each : instance::RunningInstances(self, clock)) {
    const double lag_ms = static_cast<double>(each.status.replica_lag_us) / 1000;
    rows.push_back({{"server_id", each.id},
                    {"session_id", each.is_writer ? "MASTER_SESSION_ID" : "session-" + each.id},
                    {"durable_lsn", each.status.durable_lsn},
                    {"current_read_lsn", each.status.applied_lsn},
                    {"is_current", true},
                    {"last_update_timestamp", FormatUtcTime(each.updated_us)},
                    {"replica_lag_in_msec", each.is_writer ? nullptr : nlohmann::json(lag_ms)}});
  }
  return FormatJsonLossy(nlohmann::json{{"self", self.id()}, {"instances", std::move(rows)}});
}

}  // namespace sixfold::postgres
