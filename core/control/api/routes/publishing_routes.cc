// The route that reports the progress of publishing.
#include "core/control/api/api_exchange.h"
#include "core/control/monitoring/publishing/publisher_process.h"

namespace sixfold::control {
namespace {

void ShowPublishing(Exchange& call) {
  const PublishingReport report = call.features.publisher->Describe();
  OrderedJson channels = OrderedJson::array();
  for (const auto& [spec, status] : report.channels)
    channels.push_back(OrderedJson{{"name", spec.name},
                                   {"destination", spec.destination},
                                   {"state", status.state},
                                   {"backlog", status.backlog},
                                   {"backlog_unit", spec.unit},
                                   {"published", status.published},
                                   {"last_success_us", status.last_success_us},
                                   {"last_error", status.last_error},
                                   {"last_error_us", status.last_error_us},
                                   {"gaps", status.gaps},
                                   {"last_gap", status.last_gap}});
  call.reply(200, Serialize({{"ok", true},
                             {"leader", report.leader},
                             {"has_leader", report.has_leader},
                             {"pid", report.pid},
                             {"channels", std::move(channels)}}));
}

constexpr RouteHandler kPublishingRoutes[] = {
    {{"GET", "/v1/publishing"}, ShowPublishing},
};

}  // namespace

std::span<const RouteHandler> PublishingRoutes() { return kPublishingRoutes; }

}  // namespace sixfold::control
