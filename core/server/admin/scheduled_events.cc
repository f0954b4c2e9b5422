#include "core/server/admin/scheduled_events.h"

#include <algorithm>

#include "core/base/clock.h"
#include "core/cluster/messages/instance_commands.h"
#include "core/engine/catalog/event_schedule.h"
#include "core/engine/txn/catalog/catalog_view.h"
#include "core/engine/txn/transaction_manager.h"
#include "core/engine/types/error/sql_error.h"
#include "core/server/connection_registry.h"
#include "core/server/instance.h"
#include "core/server/replication/replica/replica.h"
#include "core/server/server.h"
#include "core/server/services/durable_call_sender.h"
#include "core/server/variables/server_variables.h"
#include "core/server/variables/session_variables.h"
#include "core/server/variables/variable_ids.h"

namespace sixfold::server {
namespace {

constexpr int64_t kEventSchedulerOn = 1;  // The value ON of event_scheduler.

/// Returns the earliest time at which an event is due, or 0 if none will run again.
int64_t NextEventTime(Server& server) {
  const int64_t now_us = server.clock().WallMicros();
  const auto transaction = server.instance().transactions()->Begin({});
  transaction->BeginStatement();
  txn::CatalogView& catalog = transaction->catalog();
  int64_t next_us = 0;
  for (const catalog::SchemaPtr& schema : catalog.ListSchemas()) {
    for (const catalog::EventPtr& event : catalog.ListEvents(schema->name)) {
      const int64_t due_us = catalog::ResumeTime(*event, catalog.EventRun(*event), now_us);
      if (due_us != 0 && (next_us == 0 || due_us < next_us)) next_us = due_us;
    }
  }
  return next_us;
}

}  // namespace

StatusOr<std::string> DescribeScheduledEvents(Server& server) {
  if (!server.instance().is_writer()) return Unavailable("this instance is not the writer");
  try {
    const bool allowed = server.instance().AllowsSideEffects();
    const bool enabled = server.globals().Get(vars::EventScheduler()).integer == kEventSchedulerOn;
    const int64_t next_us = allowed && enabled ? NextEventTime(server) : 0;
    // An event that starts meanwhile is either still due in the catalog or running by now.
    size_t sessions = 0;
    server.connections().ForEachSession([&sessions](Session&, bool) { ++sessions; });
    const size_t running = sessions - std::min(sessions, server.connections().connection_count());
    return EncodeSuccess(messages::ScheduledEventsResult{
        .next_us = next_us,
        .running = running,
        .is_replica = server.replica().status().receiver.running,
        .has_pending_calls = allowed && server.durable_calls().has_pending_calls()});
  } catch (const SqlError& error) {
    // Any error means that the catalog is unreadable, because none is specific to a client.
    return Unavailable("cannot read the scheduled events: {}", error.message());
  }
}

}  // namespace sixfold::server
