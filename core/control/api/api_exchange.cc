#include "core/control/api/api_exchange.h"

#include "core/base/json_text.h"
#include "core/control/cluster/reconfigure/reconfigurer.h"

namespace sixfold::control {

std::string Serialize(const OrderedJson& json) { return FormatJsonLossy(json); }

void SendError(const ApiReply& reply, int http_status, std::string_view text) {
  reply(http_status, Serialize({{"ok", false}, {"error", text}}));
}

void SendError(const ApiReply& reply, const Status& status) {
  SendError(reply, HttpStatusOf(status), MessageOf(status));
}

void SendOperation(const ApiReply& reply, const StatusOr<OperationRecord>& operation) {
  if (!operation.ok()) return SendError(reply, operation.status());
  reply(200, fmt::format(R"({{"ok":true,"operation":{}}})", EncodeOperation(*operation)));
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
  return [reply = call.reply](const StatusOr<ChangeSummary>& summary) {
    if (!summary.ok()) return SendError(reply, summary.status());
    reply(200, Serialize(ChangeSummaryJson(*summary)));
  };
}

StatusCallback StatusReply(const Exchange& call) {
  return [reply = call.reply](const Status& status) {
    if (!status.ok()) return SendError(reply, status);
    reply(200, Serialize({{"ok", true}}));
  };
}

std::optional<std::string> QueryText(const Exchange& call, std::string_view key) {
  const auto found = call.request.query.find(std::string(key));
  if (found == call.request.query.end()) return std::nullopt;
  return found->second;
}

}  // namespace sixfold::control
