#include "core/control/api/api_exchange.h"

#include <algorithm>

#include "core/control/cluster/pause/pause_controller.h"
#include "core/control/cluster/reconfigure/reconfigurer.h"

namespace sixfold::control {

std::string Serialize(const OrderedJson& json) { return FormatJsonLossy(json); }

void SendError(const ApiReply& reply, int http_status, std::string_view text) {
  reply(http_status, Serialize({{"ok", false}, {"error", text}}));
}

void SendError(const ApiReply& reply, const Status& status) {
  SendError(reply, HttpStatusOf(status), MessageOf(status));
}

void SendOk(const ApiReply& reply, const OrderedJson& members) {
  OrderedJson json{{"ok", true}};
  json.update(members);
  reply(200, Serialize(json));
}

ResultCallback<std::string> DocumentReply(const Exchange& call) {
  return [reply = call.reply](const StatusOr<std::string>& document) {
    if (!document.ok()) return SendError(reply, document.status());
    reply(200, *document);
  };
}

void CallHandler(Exchange& call, void (*handle)(Exchange& call)) {
  try {
    handle(call);
  } catch (const OrderedJson::exception& error) {
    SendError(call.reply, 400, error.what());
  }
}

OrderedJson ChangeSummaryJson(const ChangeSummary& summary) {
  constexpr std::string_view kHostStates[] = {"applied", "pending", "failed"};
  OrderedJson json{{"ok", true}, {"changes", summary.applied}, {"pending", summary.pending}};
  if (!summary.warnings.empty()) json["warnings"] = summary.warnings;
  if (summary.revision != 0) json["revision"] = summary.revision;
  for (const HostOutcome& host : summary.hosts)
    json["hosts"].push_back(OrderedJson{{"name", host.host},
                                        {"state", kHostStates[static_cast<size_t>(host.state)]},
                                        {"detail", host.detail}});
  return json;
}

ResultCallback<ChangeSummary> ChangeReply(const Exchange& call) {
  return RenderedReply(call, ChangeSummaryJson);
}

StatusCallback StatusReply(const Exchange& call, OrderedJson members) {
  return [reply = call.reply, members = std::move(members)](const Status& status) {
    status.ok() ? SendOk(reply, members) : SendError(reply, status);
  };
}

std::optional<std::string> QueryText(const Exchange& call, std::string_view key) {
  const auto found = call.request.query.find(std::string(key));
  if (found == call.request.query.end()) return std::nullopt;
  return found->second;
}

bool HasFlag(const Exchange& call, const char* key) {
  return call.body.value(key, QueryText(call, key) == "true");
}

bool HasOnlyMembers(const Exchange& call, std::initializer_list<std::string_view> known) {
  for (const auto& [name, value] : call.body.items()) {
    if (std::ranges::contains(known, name)) continue;
    SendError(call.reply, 400,
              fmt::format("unknown member \"{}\"; expected {}", name, fmt::join(known, ", ")));
    return false;
  }
  return true;
}

void HandleWhenRunning(Exchange& call, void (*handle)(Exchange& call)) {
  PauseController& pause = call.cluster->pause;
  const auto hold = std::make_shared<PauseController::Hold>(pause.KeepRunning());
  const ApiReply reply = [hold, reply = call.reply](int http_status, const std::string& body) {
    hold->reset();
    reply(http_status, body);
  };
  pause.WhenRunning(fmt::format("the request {} {}", call.request.method, call.request.path),
                    [call, request = call.request, reply, handle](const Status& resumed) {
                      if (!resumed.ok()) return SendError(reply, resumed);
                      Exchange later{call.deployment, call.cluster_id, call.cluster, call.clock,
                                     request,         reply,           call.name,    call.body};
                      CallHandler(later, handle);
                    });
}

}  // namespace sixfold::control
