// The routes that pause and resume a cluster, and the list of the routes that resume it implicitly.
#include <algorithm>

#include "core/control/api/api_exchange.h"
#include "core/control/cluster/pause/pause_controller.h"

namespace sixfold::control {
namespace {

/// The requests that need a cluster's processes, as a method and the start of a route's path.
/// Changes of the configuration are not listed, because Reconfigurer decides which of them do.
constexpr std::pair<std::string_view, std::string_view> kResumingRequests[] = {
    {"POST", "/v1/backtracks"},  {"POST", "/v1/backup/verify"},
    {"POST", "/v1/disks"},       {"POST", "/v1/failover"},
    {"DELETE", "/v1/instances"}, {"GET", "/v1/instances/*/parameters"},
    {"POST", "/v1/instances"},   {"PUT", "/v1/master_password"},
    {"POST", "/v1/nodes"},       {"POST", "/v1/storage"},
};

StatusCallback PauseStateReply(const Exchange& call, PauseState state) {
  return [reply = call.reply, state](const Status& status) {
    if (!status.ok()) return SendError(reply, status);
    reply(200, Serialize({{"ok", true}, {"state", ToString(state)}}));
  };
}

void PauseCluster(Exchange& call) {
  call.features.pause->Pause(PauseStateReply(call, PauseState::kPaused));
}

void ResumeCluster(Exchange& call) {
  call.features.pause->WhenRunning("a request to resume",
                                   PauseStateReply(call, PauseState::kRunning));
}

constexpr RouteHandler kPauseRoutes[] = {
    {{"POST", "/v1/pause"}, PauseCluster},
    {{"POST", "/v1/resume"}, ResumeCluster},
};

}  // namespace

bool NeedsRunningCluster(const ApiRoute& route) {
  if (route.method == "POST" && route.path == "/v1/snapshots") return true;
  return std::ranges::any_of(kResumingRequests, [&route](const auto& request) {
    return route.method == request.first && route.path.starts_with(request.second);
  });
}

void HandleWhenRunning(Exchange& call, void (*handle)(Exchange& call)) {
  PauseController& pause = *call.features.pause;
  const auto hold = std::make_shared<PauseController::Hold>(pause.KeepRunning());
  const ApiReply reply = [hold, reply = call.reply](int http_status, const std::string& body) {
    hold->reset();
    reply(http_status, body);
  };
  pause.WhenRunning(fmt::format("the request {} {}", call.request.method, call.request.path),
                    [call, request = call.request, reply, handle](const Status& resumed) {
                      if (!resumed.ok()) return SendError(reply, resumed);
                      Exchange later{call.service, call.features, call.tokens, call.clock,
                                     request,      reply,         call.name,   call.body};
                      CallHandler(later, handle);
                    });
}

std::span<const RouteHandler> PauseRoutes() { return kPauseRoutes; }

}  // namespace sixfold::control
