#include "core/control/api/host_relay.h"

#include <algorithm>

#include "core/cluster/messages/json_struct.h"
#include "core/control/api/api_exchange.h"
#include "core/control/host/peers/etcd_client.h"

namespace sixfold::control {

JSON_STRUCT(ApiRequest) { JSON_REQUIRED(method, path, body, query, address, role, caller); }
JSON_STRUCT(ApiResponse) { JSON_REQUIRED(http_status, body); }

namespace {

constexpr char kTargetHost[] = "target_host";
constexpr uint64_t kTargetHostTimeoutMs = 120'000;
constexpr uint64_t kGatherTimeoutMs = 3'000;

/// Describes a list of which each host has a part.
struct HostList {
  std::string_view path;
  const char* member;
  const char* sort_key;
};

constexpr HostList kHostLists[] = {{"/v1/operations", "operations", "started_us"},
                                   {"/v1/logs", "logs", "name"},
                                   {"/v1/event_history", "events", "time_us"}};

struct RelayCommand {
  static constexpr char kCommand[] = "api_request";
  ApiRequest request;
};
JSON_STRUCT(RelayCommand) { JSON_REQUIRED(request); }

StatusOr<ApiResponse> RelayedResponse(const StatusOr<std::string>& reply) {
  RETURN_IF_ERROR(reply.status());
  ASSIGN_OR_RETURN(ApiResponse response, ParseStruct<ApiResponse>(*reply, "the host's reply"));
  ASSIGN_OR_RETURN(response.body, DecodeBase64(response.body));
  return response;
}

std::string MergeHostLists(const HostList& list, const std::string& this_host,
                           const std::string& own, const HostReplies& replies) {
  auto merged = ParseJsonText(own);
  auto& entries = merged.at(list.member).get_ref<nlohmann::json::array_t&>();
  for (auto& entry : entries) entry["host"] = this_host;
  for (const auto& [host, reply] : replies) {
    const StatusOr<ApiResponse> response = RelayedResponse(reply);
    const std::string text(response.ok() ? response->body : MessageOf(response.status()));
    const auto json = TryParseJsonText(text);
    if (!json.contains(list.member)) {
      merged["unreachable_hosts"][host] = text;
      continue;
    }
    // Every host records the events that are not `host_only`.
    for (const auto& entry : json[list.member])
      if (entry.value("host_only", true)) entries.emplace_back(entry)["host"] = host;
  }
  std::stable_sort(entries.begin(), entries.end(), [&](const auto& a, const auto& b) {
    return a.at(list.sort_key) < b.at(list.sort_key);
  });
  return FormatJsonLossy(merged);
}

void SendFoundEntry(const std::string& not_found, const HostReplies& replies,
                    const ApiReply& reply) {
  Status answered;
  for (const auto& [host, text] : replies) {
    const StatusOr<ApiResponse> response = RelayedResponse(text);
    if (response.ok() && response->http_status != 404)
      return reply(response->http_status, response->body);
    answered.Update(response.status());
  }
  if (answered.ok()) return reply(404, not_found);
  SendError(reply, Unavailable("not found on the hosts that answered; {}", MessageOf(answered)));
}

}  // namespace

void HostRelay::Handle(const ApiRequest& request, const ApiReply& reply) {
  if (request.query.contains(kTargetHost))
    return Send(request.query.at(kTargetHost), request, reply);
  const HostList* const list = std::ranges::find_if(
      kHostLists, [&](const HostList& each) { return request.path.starts_with(each.path); });
  if (list == std::end(kHostLists) || peers_.Names().empty()) return local_(request, reply);
  local_(request, [=, this](int http_status, const std::string& body) {
    const bool is_entry = request.path != list->path;
    if (http_status != (is_entry ? 404 : 200)) return reply(http_status, body);
    const auto finish = [=, this](const HostReplies& replies) {
      if (is_entry) return SendFoundEntry(body, replies, reply);
      reply(200, MergeHostLists(*list, this_host_, body, replies));
    };
    peers_.CallHosts(peers_.Names(), EncodeCommand(RelayCommand{request}), kGatherTimeoutMs,
                     /*retries=*/0, finish);
  });
}

void HostRelay::Send(const std::string& host, const ApiRequest& request, const ApiReply& reply) {
  if (host == this_host_) return local_(request, reply);
  if (!std::ranges::contains(peers_.Names(), host))
    return SendError(reply, NotFound("there is no host {}; see `sixfoldctl host list`", host));
  peers_.CallHost(host, EncodeCommand(RelayCommand{request}), kTargetHostTimeoutMs,
                  [reply](const auto& text) {
                    const StatusOr<ApiResponse> response = RelayedResponse(text);
                    if (!response.ok()) return SendError(reply, response.status());
                    reply(response->http_status, response->body);
                  });
}

void HostRelay::AnswerPeers() {
  peers_.AddCommand<RelayCommand>([this](const RelayCommand& command, const Call::Done& answer) {
    local_(command.request, [answer](int http_status, const std::string& body) {
      // Logs need not be UTF-8.
      answer(EncodeStruct(ApiResponse{http_status, EncodeBase64(body)}));
    });
  });
}

}  // namespace sixfold::control
