#include "proxy/dispatcher.h"

#include <sys/socket.h>

#include <algorithm>

#include "core/base/disk/open_files.h"
#include "core/base/log.h"
#include "proxy/balance.h"
#include "proxy/endpoint.h"

namespace sixfold::proxy {
namespace {

constexpr uint64_t kRetryUs = 10'000;
constexpr size_t kMaxWaiting = 10'000;
// After this time, a client that waits for the same instance may go to any instance of its
// endpoint.
constexpr uint64_t kSameInstanceWaitMs = 1'500;
// The descriptors reserved for the control socket, the topology record and the links to instances.
constexpr uint64_t kReservedFiles = 64;

}  // namespace

Dispatcher::Dispatcher(EventLoop& loop, const Clock& clock, const ClusterConfig& config,
                       HandoffChannel::FindEndpoint find_endpoint)
    : loop_(loop),
      clock_(clock),
      config_(config),
      find_endpoint_(std::move(find_endpoint)),
      open_file_limit_(OpenFileLimit()) {}
Dispatcher::~Dispatcher() = default;

CancelRequests::Events Dispatcher::CancelEvents() {
  const auto instances = [this] {
    std::vector<std::string> ids;
    for (const topology::Member& member : view_.topology().members)
      if (member.state == topology::MemberState::kUp) ids.push_back(member.id);
    return ids;
  };
  const auto deliver = [this](Client copy, const std::string& instance) {
    copy.endpoint = DirectEndpoint(instance);
    Deliver(&copy);
  };
  return {std::bind_front(&Dispatcher::Admit, this), instances, deliver};
}

bool Dispatcher::HasRoomFor(const Client& client) const {
  // The kernel assigns the lowest free descriptor, so all below this one are in use.
  return static_cast<uint64_t>(client.fd.get()) + kReservedFiles < open_file_limit_;
}

void Dispatcher::AdmitNew(Client client) {
  if (HasRoomFor(client)) {
    const EndpointType type = client.endpoint->config.type;
    const bool may_cancel = config_.engine->client_speaks_first() &&
                            (type == EndpointType::kReader || type == EndpointType::kCustom);
    return may_cancel ? cancel_requests_.Inspect(std::move(client)) : Admit(std::move(client));
  }
  if (!std::exchange(warned_of_file_limit_, true))
    log::Warning(
        "refusing new clients with error 1040 while the open-file limit of {} is nearly reached. "
        "Raise the hard limit (LimitNOFILE=, ulimit -Hn) and restart sixfoldd",
        open_file_limit_);
  Refuse(client, "Too many connections");
}

void Dispatcher::Admit(Client client) {
  if (!Deliver(&client)) Enqueue(std::move(client));
}

void Dispatcher::Readmit(Client client) {
  ++client.endpoint->returned;
  client.deadline_ms = clock_.MonotonicMillis() + config_.settings.wait_for_writer_ms;
  Admit(std::move(client));
}

HandoffChannel& Dispatcher::Channel(const std::string& instance) {
  auto& channel = channels_[instance];
  if (channel) return *channel;
  channel = std::make_unique<HandoffChannel>(
      loop_, clock_, config_.HandoffSocket(instance), config_.settings.confirm_handoff_ms,
      [this, instance](std::string_view name) {
        return name.empty() ? DirectEndpoint(instance) : find_endpoint_(name);
      },
      [this, instance](Client client, bool same_instance) {
        if (same_instance) {
          client.same_instance = instance;
          client.same_instance_until_ms = clock_.MonotonicMillis() + kSameInstanceWaitMs;
        }
        Readmit(std::move(client));
      });
  return *channel;
}

Endpoint* Dispatcher::DirectEndpoint(const std::string& instance) {
  auto& endpoint = direct_endpoints_[instance];
  if (endpoint) return endpoint.get();
  endpoint = std::make_unique<Endpoint>();
  endpoint->config.type = EndpointType::kInstance;
  endpoint->config.instance = instance;
  return endpoint.get();
}

bool Dispatcher::idle() const {
  return waiting_.empty() && cancel_requests_.idle() &&
         std::ranges::none_of(relays_, [](const auto& entry) { return entry.second.counted; }) &&
         std::ranges::all_of(channels_,
                             [](const auto& entry) { return entry.second->pending() == 0; });
}

void Dispatcher::Retire() {
  retired_ = true;
  channels_.clear();
}

std::vector<InstanceView::Target> Dispatcher::TargetsOf(Client* client) {
  auto targets = view_.Targets(client->endpoint->config);
  if (client->session.valid() && !targets.empty()) {
    std::erase_if(targets, [](const auto& target) { return !target.member->local; });
    // A local reader may become available again, but a writer on another host will stay there.
    client->stranded |= targets.empty() && client->endpoint->config.type == EndpointType::kCluster;
  }
  if (!client->same_instance.empty() && clock_.MonotonicMillis() < client->same_instance_until_ms)
    std::erase_if(targets, [&](const auto& to) { return to.member->id != client->same_instance; });
  std::erase_if(targets, [&](const InstanceView::Target& target) {
    return std::ranges::contains(client->tried, target.member->id);
  });
  return targets;
}

bool Dispatcher::Deliver(Client* client) {
  Endpoint& endpoint = *client->endpoint;
  auto targets = TargetsOf(client);
  while (!targets.empty()) {
    const size_t chosen = ChooseTarget(endpoint.config, targets, endpoint.next_turn++);
    const topology::Member& member = *targets[chosen].member;
    const bool hand_over = member.local && (endpoint.config.handoff || client->session.valid());
    const bool taken = hand_over ? HandOver(client, member) : StartRelay(client, member);
    if (taken) return true;
    client->tried.push_back(member.id);
    targets.erase(targets.begin() + static_cast<ptrdiff_t>(chosen));
  }
  client->tried.clear();
  return false;
}

bool Dispatcher::HandOver(Client* client, const topology::Member& member) {
  const std::string instance = member.id;
  // The next process of the writer starts as a reader, and must not get its sessions back yet.
  const bool expects_writer =
      client->endpoint->config.type == EndpointType::kCluster ||
      (instance == client->same_instance && instance == view_.topology().writer);
  const Status offered = Channel(instance).Offer(
      client, expects_writer, [this, instance](Client back, topology::HandoffVerdict verdict) {
        OnHandoffDone(std::move(back), verdict, instance);
      });
  if (!offered.ok()) {
    log::Debug("instance {}: {}", instance, MessageOf(offered));
    // A full socket only means that the instance has a backlog, so it may be retried in the next
    // round.
    if (offered.code() != StatusCode::kResourceExhausted) view_.BackOff(instance);
    return false;
  }
  view_.AddInFlight(instance, 1);
  return true;
}

void Dispatcher::OnHandoffDone(Client client, topology::HandoffVerdict verdict,
                               const std::string& instance) {
  view_.AddInFlight(instance, -1);
  if (verdict == topology::HandoffVerdict::kAccepted) {
    ++client.endpoint->handed_over;
    return;  // The instance has the socket, so the proxy's descriptor is closed here.
  }
  // A returned client is not refused for max_connections, because it would lose its session. It
  // waits instead, since the instance that it came from will have room again.
  if (verdict == topology::HandoffVerdict::kTooMany && !client.session.valid()) {
    client.met_full_instance = true;
  } else if (verdict == topology::HandoffVerdict::kNotRestored) {
    client.stranded = true;  // Another instance may still accept it in this round.
  } else {
    view_.BackOff(instance);
  }
  client.tried.push_back(instance);
  Admit(std::move(client));
}

bool Dispatcher::StartRelay(Client* client, const topology::Member& member) {
  const uint64_t id = next_relay_++;
  Endpoint* const endpoint = client->endpoint;
  const std::string instance = member.id;
  Relay::Events events;
  events.greeted = [this, id] { ClearInFlight(&relays_[id]); };
  events.lost = [this, id, instance](Client back, const Status& reason) {
    log::Debug("instance {}: {}", instance, MessageOf(reason));
    CloseRelay(id);
    view_.BackOff(instance);
    back.tried.push_back(instance);
    Admit(std::move(back));
  };
  events.closed = [this, id] { CloseRelay(id); };
  auto relay =
      Relay::Start(loop_, client, member.mysql_address, *config_.engine, std::move(events));
  if (!relay.ok()) {
    log::Debug("instance {}: {}", instance, MessageOf(relay.status()));
    if (relay.status().code() == StatusCode::kResourceExhausted) {
      // No descriptors are left, so refuse the client instead of letting it wait.
      client->met_full_instance = true;
    } else {
      view_.BackOff(instance);
    }
    return false;
  }
  ++endpoint->relayed;
  view_.AddInFlight(instance, 1);
  relays_[id] =
      OpenRelay{std::move(*relay), endpoint, instance, instance == view_.topology().writer, true};
  return true;
}

void Dispatcher::ClearInFlight(OpenRelay* relay) {
  if (relay->counted) view_.AddInFlight(relay->instance, -1);
  relay->counted = false;
}

void Dispatcher::CloseRelay(uint64_t id) {
  const auto found = relays_.find(id);
  if (found == relays_.end()) return;
  ClearInFlight(&found->second);
  ended_relays_.push_back(std::move(found->second.relay));
  relays_.erase(found);
  reaping_ = loop_.After(0, [this] { ended_relays_.clear(); });
}

void Dispatcher::Reroute(const topology::Topology& topology) {
  view_.SetTopology(topology);
  std::vector<uint64_t> cut;
  for (auto& [id, relay] : relays_)
    if (relay.to_writer && relay.instance != topology.writer) cut.push_back(id);
  for (const uint64_t id : cut)
    relays_.at(id).relay->Finish(Unavailable("it is no longer the writer"));
  if (!cut.empty())
    log::Info("epoch {}: the writer is {}; closed {} relays to the former writer",
              topology.epoch.value(), topology.writer.empty() ? "not known" : topology.writer,
              cut.size());
  for (const topology::Member& member : topology.members)
    if (member.local && member.state == topology::MemberState::kUp && !retired_)
      Channel(member.id).KeepConnected();
  RetryWaiting();
}

void Dispatcher::Refuse(Client& client, std::string_view text) {
  ++client.endpoint->failed;
  if (client.session.valid()) {  // An unsolicited packet would confuse a client in mid-session.
    log::Info("endpoint {}: closing the connection from {}: no instance can resume its session",
              client.endpoint->config.name, client.address);
    ::shutdown(client.fd.get(), SHUT_RDWR);
    return;
  }
  refuser_.Refuse(std::move(client.fd), topology::Refusal::kUnavailable, text);
}

bool Dispatcher::NeedsOtherHost(const Client& client) const {
  // Without readers, a reader endpoint leads to the writer too.
  const EndpointType type = client.endpoint->config.type;
  return finder_.is_cut_off() &&
         (type == EndpointType::kCluster || type == EndpointType::kReader) &&
         !client.session.valid();
}

void Dispatcher::Enqueue(Client client) {
  if (NeedsOtherHost(client))
    return Refuse(client, "This host cannot reach the writer; connect through another host");
  // Waiting does not help in these cases. A full instance is healthy, so report the error that it
  // would report itself.
  if (client.met_full_instance || client.stranded) return Refuse(client, "Too many connections");
  if (clock_.MonotonicMillis() >= client.deadline_ms || waiting_.size() >= kMaxWaiting) {
    Refuse(client, fmt::format("No instance is available for endpoint '{}'; try again later",
                               client.endpoint->config.name));
    log::Warning("endpoint {}: refused client {}: no instance is available",
                 client.endpoint->config.name, client.address);
    return;
  }
  // Returned clients go first, so that no new client is given one of their connection IDs.
  const auto place = client.session.valid() ? waiting_.begin() : waiting_.end();
  const auto self = waiting_.insert(place, Waiting{std::move(client), {}});
  self->hangup = loop_.WatchFd(self->client.fd.get(), EventLoop::kRead,
                               [this, self](unsigned) { OnWaitingReadable(self); });
  if (!retry_.active()) retry_ = loop_.Every(kRetryUs, [this] { RetryWaiting(); });
}

void Dispatcher::OnWaitingReadable(std::list<Waiting>::iterator waiting) {
  // A new client of MySQL sends nothing before the greeting, so a readable socket means that it has
  // disconnected. Any other client may have sent a message, which is left for the instance to read.
  char byte;
  const bool may_send = waiting->client.session.valid() || config_.engine->client_speaks_first();
  const bool has_input =
      may_send && ::recv(waiting->client.fd.get(), &byte, 1, MSG_PEEK | MSG_DONTWAIT) > 0;
  if (has_input) return waiting->hangup.Cancel();
  waiting_.erase(waiting);
}

void Dispatcher::RetryWaiting() {
  std::list<Waiting> again;
  again.swap(waiting_);
  std::map<const Endpoint*, bool> no_target;  // Each endpoint's targets are checked once per round.
  const uint64_t now_ms = clock_.MonotonicMillis();
  while (!again.empty()) {
    const Endpoint* endpoint = again.front().client.endpoint;
    const bool expired =
        now_ms >= again.front().client.deadline_ms || NeedsOtherHost(again.front().client);
    if (!no_target.contains(endpoint))
      no_target[endpoint] = view_.Targets(endpoint->config).empty();
    if (no_target[endpoint] && !expired) {
      waiting_.splice(waiting_.end(), again, again.begin());
      continue;
    }
    Client client = std::move(again.front().client);
    again.front().hangup.Cancel();
    again.pop_front();
    if (Deliver(&client)) continue;
    if (client.same_instance.empty()) no_target[endpoint] = true;
    Enqueue(std::move(client));
  }
  if (waiting_.empty()) retry_.Cancel();
}

size_t Dispatcher::waiting(const Endpoint* endpoint) const {
  return static_cast<size_t>(
      std::count_if(waiting_.begin(), waiting_.end(),
                    [&](const Waiting& waiting) { return waiting.client.endpoint == endpoint; }));
}

size_t Dispatcher::relays(const Endpoint* endpoint) const {
  return static_cast<size_t>(std::count_if(relays_.begin(), relays_.end(), [&](const auto& entry) {
    return entry.second.endpoint == endpoint;
  }));
}

}  // namespace sixfold::proxy
