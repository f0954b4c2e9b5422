// The route that reads the event history.
#include <absl/strings/numbers.h>

#include "core/control/api/api_exchange.h"
#include "core/control/monitoring/events/event_history.h"

namespace sixfold::control {
namespace {

OrderedJson EventsJson(const std::vector<Event>& events) {
  OrderedJson list = OrderedJson::array();
  for (const Event& event : events)
    list.push_back(OrderedJson{{"time_us", event.time_us},
                               {"cluster", event.cluster},
                               {"source_type", event.source_type},
                               {"source_id", event.source_id},
                               {"category", event.category},
                               {"message", event.message},
                               {"host_only", event.host_only}});
  return list;
}

void ShowEventHistory(Exchange& call) {
  int64_t from_us = 0;
  if (const auto text = QueryText(call, "from_us"); text && !absl::SimpleAtoi(*text, &from_us))
    return SendError(call.reply, 400, "expected from_us=<microseconds since 1970, UTC>");
  const EventHistory& history = *call.features.events;
  const std::optional<std::string> cluster = QueryText(call, "cluster_id");
  call.reply(200, Serialize({{"ok", true},
                             {"events", EventsJson(history.List(cluster, from_us))},
                             {"discarded", EventsJson(history.ListDiscarded(cluster, from_us))}}));
}

constexpr RouteHandler kEventRoutes[] = {
    {{"GET", "/v1/event_history"}, ShowEventHistory},
};

}  // namespace

std::span<const RouteHandler> EventRoutes() { return kEventRoutes; }

}  // namespace sixfold::control
