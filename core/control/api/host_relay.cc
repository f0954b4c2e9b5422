#include "core/control/api/host_relay.h"

#include <algorithm>

#include "core/base/json_struct.h"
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

std::string ReasonOf(const ApiResponse& response) {
  const auto json = TryParseJsonText(response.body);
  return json.is_object() ? json.value("error", "") : response.body;
}

OrderedJson MergeHostLists(const HostList& list, const std::string& this_host,
                           const std::map<std::string, ApiResponse>& responses) {
  auto merged = ParseJsonText<OrderedJson>(responses.at(this_host).body);
  std::multimap<OrderedJson, OrderedJson> sorted;
  for (const auto& [host, response] : responses) {
    auto json = TryParseJsonText<OrderedJson>(response.body);
    if (!json.contains(list.member)) {
      merged["unreachable_hosts"][host] = ReasonOf(response);
      continue;
    }
    for (OrderedJson& entry : json[list.member]) {
      entry["host"] = host;
      // Every host records the events that are not `host_only`.
      if (host == this_host || entry.value("host_only", true))
        sorted.emplace(entry[list.sort_key], entry);
    }
  }
  merged[list.member].clear();
  for (auto& [key, entry] : sorted) merged[list.member].push_back(std::move(entry));
  return merged;
}

void SendFoundEntry(const std::map<std::string, ApiResponse>& responses, const ApiReply& reply) {
  std::string problems;
  for (const auto& [host, response] : responses) {
    if (response.http_status == 404) continue;
    if (response.http_status != 503) return reply(response.http_status, response.body);
    problems += "; " + ReasonOf(response);
  }
  if (problems.empty()) return reply(404, responses.begin()->second.body);
  SendError(reply, 503, "not found on the hosts that answered" + problems);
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
    Gather(request, {http_status, body}, [=, this](const Responses& responses) {
      if (is_entry) return SendFoundEntry(responses, reply);
      reply(200, Serialize(MergeHostLists(*list, this_host_, responses)));
    });
  });
}

void HostRelay::Gather(const ApiRequest& request, const ApiResponse& own,
                       const std::function<void(const Responses&)>& done) {
  const std::vector<std::string> others = peers_.Names();
  const auto responses = std::make_shared<Responses>(Responses{{this_host_, own}});
  for (const std::string& host : others) {
    Send(host, request, [=](int http_status, const std::string& body) {
      (*responses)[host] = {http_status, body};
      if (responses->size() > others.size()) done(*responses);
    });
  }
}

void HostRelay::Send(const std::string& host, const ApiRequest& request, const ApiReply& reply) {
  if (host == this_host_) return local_(request, reply);
  if (std::ranges::count(peers_.Names(), host) == 0)
    return SendError(reply, NotFound("there is no host {}; see `sixfoldctl host list`", host));
  const auto answered = [reply](const StatusOr<std::string>& text) {
    const auto response = text.ok() ? ParseStruct<ApiResponse>(*text, "the reply") : text.status();
    const auto body = response.ok() ? DecodeBase64(response->body) : response.status();
    body.ok() ? reply(response->http_status, *body)
              : SendError(reply, 503, MessageOf(body.status()));
  };
  const nlohmann::json message{{"cmd", kPeerCommand}, {"request", request}};
  peers_.CallHost(host, FormatJsonLossy(message),
                  request.query.contains(kTargetHost) ? kTargetHostTimeoutMs : kGatherTimeoutMs,
                  answered);
}

void HostRelay::AnswerPeer(const nlohmann::json& message, const Call::Done& answer) const {
  local_(message.at("request"), [answer](int http_status, const std::string& body) {
    answer(EncodeStruct(ApiResponse{http_status, EncodeBase64(body)}));  // Logs need not be UTF-8.
  });
}

}  // namespace sixfold::control
