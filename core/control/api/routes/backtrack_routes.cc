// The routes that show and start backtracks.
#include "core/base/utc_time.h"
#include "core/control/api/api_exchange.h"
#include "core/control/cluster/backtrack/backtracks.h"
#include "core/control/cluster/pause/pause_controller.h"

namespace sixfold::control {
namespace {

void SendBacktrackStatus(const ApiReply& reply, const BacktrackStatus& status, uint64_t window_s) {
  reply(200, fmt::format(R"({{"ok":true,"backtrack":{}}})",
                         BacktrackStatusJson(status, window_s, /*with_history=*/true)));
}

void RequestBacktracks(Exchange& call) {
  std::optional<int64_t> target_us;
  if (const auto to = QueryText(call, "to")) {
    const StatusOr<int64_t> parsed = ParseAbsoluteOrRelativeTime(*to, call.clock.WallMicros());
    if (!parsed.ok()) return SendError(call.reply, parsed.status());
    target_us = *parsed;
  }
  Backtracks& backtracks = *call.features.backtracks;
  backtracks.Describe(target_us, [reply = call.reply, window_s = backtracks.window_s()](
                                     const StatusOr<BacktrackStatus>& status) {
    if (!status.ok()) return SendError(reply, status.status());
    SendBacktrackStatus(reply, *status, window_s);
  });
}

/// A paused cluster answers with the writer's last report if that is enough.
void ListBacktracks(Exchange& call) {
  if (call.features.pause->state() == PauseState::kRunning) return RequestBacktracks(call);
  const Backtracks& backtracks = *call.features.backtracks;
  if (QueryText(call, "to") || (!backtracks.latest() && backtracks.window_s() != 0))
    return HandleWhenRunning(call, RequestBacktracks);
  SendBacktrackStatus(call.reply, backtracks.latest().value_or(BacktrackStatus()),
                      backtracks.window_s());
}

void StartBacktrack(Exchange& call) {
  if (!call.body.contains("to"))
    return SendError(call.reply, InvalidArgument("\"to\", the time to backtrack to, is required"));
  const StatusOr<int64_t> target_us =
      ParseAbsoluteOrRelativeTime(call.body["to"].get<std::string>(), call.clock.WallMicros());
  if (!target_us.ok()) return SendError(call.reply, target_us.status());
  call.features.backtracks->Start(
      *target_us, [reply = call.reply](const auto& operation) { SendOperation(reply, operation); });
}

constexpr RouteHandler kBacktrackRoutes[] = {
    {{"GET", "/v1/backtracks"}, ListBacktracks},
    {{"POST", "/v1/backtracks"}, StartBacktrack},
};

}  // namespace

std::span<const RouteHandler> BacktrackRoutes() { return kBacktrackRoutes; }

}  // namespace sixfold::control
