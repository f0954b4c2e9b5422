#include "core/control/host/peers/host_links.h"

#include <algorithm>
#include <nlohmann/json.hpp>

#include "core/base/json_text.h"
#include "core/base/log.h"
#include "core/base/net/posix_network.h"

namespace sixfold::control {

using Json = nlohmann::json;

namespace {

constexpr uint16_t kRequest = 1, kReply = 2;
constexpr uint64_t kKeepConnectedUs = 50'000;
constexpr uint64_t kReconnectMs = 100;
constexpr uint64_t kReplyTimeoutMs = 2'000;
constexpr char kAnsweredPayload[] = "sixfold/answered";

}  // namespace

bool IsAnswerOfHost(const Status& error) { return error.GetPayload(kAnsweredPayload).has_value(); }

struct HostLinks::Peer : std::enable_shared_from_this<Peer> {
  HostConfig host;
  std::unique_ptr<Connection> connection;
  bool connecting = false;
  bool logged_down = false;  // The host has been logged as unreachable.
  uint64_t retry_ms = 0;
  uint64_t sent_ms = 0;  // When the wait for the next reply began; 0 if there is none.
  Status last_error = Unavailable("not connected yet");
  std::map<uint64_t, std::weak_ptr<Call::State>> pending;  // The pending requests, by tag.
};

HostLinks::HostLinks(EventLoop& loop, const Clock& clock, const ClusterConfig& config)
    : loop_(loop), clock_(clock), config_(config) {}

HostLinks::~HostLinks() = default;

StatusOr<std::unique_ptr<HostLinks>> HostLinks::Open(EventLoop& loop, const Clock& clock,
                                                     const ClusterConfig& config) {
  std::unique_ptr<HostLinks> links(new HostLinks(loop, clock, config));
  ASSIGN_OR_RETURN(links->tls_, LoadTlsIdentity(config));
  links->network_ = std::make_unique<PosixNetwork>(loop, links->tls_.get());
  RETURN_IF_ERROR(links->Listen());
  links->SyncHosts();
  links->tick_ = loop.Every(kKeepConnectedUs, [raw = links.get()] {
    // The callback of a failed request may change the list of hosts.
    for (const auto& peer : std::vector(raw->peers_)) raw->KeepConnected(*peer);
  });
  return links;
}

void HostLinks::SyncHosts() {
  std::vector<std::shared_ptr<Peer>> former = std::exchange(peers_, {});
  for (const HostConfig& host : config_.hosts) {
    if (host.name == config_.this_host) continue;
    const auto known = std::ranges::find_if(
        former, [&](const auto& peer) { return peer != nullptr && peer->host.name == host.name; });
    peers_.push_back(known != former.end() ? std::move(*known) : std::make_shared<Peer>());
    peers_.back()->host = host;
  }
  std::erase(former, nullptr);
  if (!former.empty()) incoming_.clear();
  for (const auto& peer : former) Drop(*peer, Unavailable("it has left the cluster"));
}

Status HostLinks::Listen() {
  const HostConfig* const self = config_.FindHost(config_.this_host);
  CHECK(self != nullptr);
  ASSIGN_OR_RETURN(listener_, network_->Listen("tls:" + HostAddress(*self),
                                               [this](std::unique_ptr<Connection> connection) {
                                                 Accept(std::move(connection));
                                               }));
  return OkStatus();
}

void HostLinks::KeepConnected(Peer& peer) {
  const uint64_t now_ms = clock_.MonotonicMillis();
  if (peer.connection != nullptr) {
    if (peer.sent_ms != 0 && now_ms - peer.sent_ms > kReplyTimeoutMs)
      Drop(peer, DeadlineExceeded("no reply for {} ms", now_ms - peer.sent_ms));
    return;
  }
  if (peer.connecting || now_ms < peer.retry_ms) return;
  peer.connecting = true;
  network_->Connect(
      fmt::format("tls:{}@{}", peer.host.name, HostAddress(peer.host)),
      [this, weak = peer.weak_from_this()](StatusOr<std::unique_ptr<Connection>> made) {
        if (const auto alive = weak.lock()) OnConnected(*alive, std::move(made));
      });
}

void HostLinks::OnConnected(Peer& peer, StatusOr<std::unique_ptr<Connection>> made) {
  peer.connecting = false;
  if (!made.ok()) return Drop(peer, made.status());
  peer.connection = std::move(*made);
  if (std::exchange(peer.logged_down, false))
    log::Info("host {} is reachable again", peer.host.name);
  peer.connection->Start(
      [this, &peer](uint16_t type, std::string_view body) {
        if (type == kReply) OnReply(peer, body);
      },
      [this, &peer](const Status& why) { Drop(peer, why); });
}

void HostLinks::Drop(Peer& peer, const Status& why) {
  if (!std::exchange(peer.logged_down, true))
    log::Info("host {} is unreachable: {}", peer.host.name, MessageOf(why));
  peer.connection.reset();
  peer.last_error = why;
  peer.retry_ms = clock_.MonotonicMillis() + kReconnectMs * (1 + peers_.size() / 8);
  peer.sent_ms = 0;
  // A callback may destroy `peer`.
  const Status error = Unavailable("host {}: {}", peer.host.name, MessageOf(why));
  for (const auto& [tag, pending] : std::exchange(peer.pending, {})) Call::Finish(pending, error);
}

Call HostLinks::SendRequest(const std::string& channel, const std::string& host,
                            const std::string& to, std::string_view request, uint64_t timeout_ms,
                            Call::Done done) {
  const auto found = std::find_if(peers_.begin(), peers_.end(),
                                  [&](const auto& peer) { return peer->host.name == host; });
  if (found == peers_.end() || (*found)->connection == nullptr) {
    const Status why =
        found == peers_.end() ? Unavailable("it is not in the cluster") : (*found)->last_error;
    return Call::Expiring(loop_, 0, Unavailable("host {}: {}", host, MessageOf(why)),
                          std::move(done));
  }
  Peer& peer = **found;
  const uint64_t tag = next_++;
  if (peer.sent_ms == 0) peer.sent_ms = clock_.MonotonicMillis();
  const Json message{
      {"cluster", channel}, {"tag", tag}, {"to", to}, {"request", std::string(request)}};
  peer.connection->Send(kRequest, FormatJson(message));
  Call call = Call::Expiring(
      loop_, timeout_ms,
      DeadlineExceeded("{} on host {} did not reply within {} ms", to, host, timeout_ms),
      std::move(done));
  peer.pending[tag] = call.state();
  return call;
}

void HostLinks::OnReply(Peer& peer, std::string_view body) {
  peer.sent_ms = 0;
  std::erase_if(peer.pending, [](const auto& entry) { return entry.second.expired(); });
  const Json json = TryParseJsonText(body);
  if (!json.is_object() || !json.contains("tag") || !json["tag"].is_number_unsigned()) return;
  const auto found = peer.pending.find(json["tag"].get<uint64_t>());
  if (found == peer.pending.end()) return;  // The caller has canceled the request.
  const auto state = found->second.lock();
  peer.pending.erase(found);
  if (!peer.pending.empty()) peer.sent_ms = clock_.MonotonicMillis();
  if (state == nullptr) return;
  if (json.contains("reply") && json["reply"].is_string())
    return state->Finish(json["reply"].get<std::string>());
  const bool has_error = json.contains("error") && json["error"].is_string();
  Status error = Unavailable("host {}: {}", peer.host.name,
                             has_error ? json["error"].get<std::string>() : "malformed reply");
  if (has_error) error.SetPayload(kAnsweredPayload, {});
  state->Finish(error);
}

void HostLinks::Accept(std::unique_ptr<Connection> connection) {
  const uint64_t id = next_++;
  Connection* const raw = connection.get();
  incoming_[id] = std::move(connection);
  raw->Start(
      [this, id](uint16_t type, std::string_view body) {
        if (type == kRequest) OnRequest(id, body);
      },
      [this, id](const Status&) { incoming_.erase(id); });
}

void HostLinks::OnRequest(uint64_t incoming, std::string_view body) {
  const Json json = TryParseJsonText(body);
  const auto is_text = [&](const char* key) { return json.contains(key) && json[key].is_string(); };
  if (!json.is_object() || !json.contains("tag") || !is_text("to") || !is_text("request") ||
      !is_text("cluster") || !json["tag"].is_number_unsigned()) {
    incoming_.erase(incoming);  // The peer does not speak this protocol.
    return;
  }
  const Answer answer = lifetime_.Guard(
      [this, incoming, tag = json["tag"].get<uint64_t>()](const StatusOr<std::string>& reply) {
        const auto found = incoming_.find(incoming);
        if (found == incoming_.end()) return;
        Json response{{"tag", tag}};
        if (reply.ok()) {
          response["reply"] = *reply;
        } else {
          response["error"] = std::string(MessageOf(reply.status()));
        }
        found->second->Send(kReply, FormatJsonLossy(response));
      });
  const auto handler = handlers_.find(json["cluster"]);
  if (handler == handlers_.end())
    return answer(Unavailable("the cluster is not running on this host"));
  handler->second(json["to"].get<std::string>(), json["request"].get<std::string>(), answer);
}

}  // namespace sixfold::control
