#include "proxy/proxy_server.h"

#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>
#include <nlohmann/json.hpp>

#include "core/base/log.h"
#include "core/cluster/config/endpoints/endpoint_addresses.h"
#include "core/cluster/messages/proxy_commands.h"

namespace sixfold::proxy {

namespace {

constexpr uint64_t kFetchTimeoutMs = 1'000;
constexpr uint64_t kRetirementPollUs = 100'000;
constexpr uint64_t kHoldUs = 5'000'000;  // A hold expires, because sixfoldd may crash during it.

}  // namespace

ProxyServer::ProxyServer(EventLoop& loop, const Clock& clock, const ClusterConfig& config)
    : loop_(loop),
      clock_(clock),
      config_(config),
      dispatcher_(loop, clock, config_,
                  [this](std::string_view name) { return FindEndpoint(name); }),
      watcher_(loop, config_.TopologyFile(),
               [this](const topology::Topology& topology) { dispatcher_.SetTopology(topology); }) {}
ProxyServer::~ProxyServer() = default;

StatusOr<std::unique_ptr<ProxyServer>> ProxyServer::Open(EventLoop& loop, const Clock& clock,
                                                         const ClusterConfig& config,
                                                         topology::Listeners inherited) {
  std::unique_ptr<ProxyServer> server(new ProxyServer(loop, clock, config));
  RETURN_IF_ERROR(server->OpenAll(std::move(inherited)));
  return server;
}

Status ProxyServer::OpenAll(topology::Listeners inherited) {
  const std::vector<EndpointConfig> served = topology::ServedEndpoints(config_);
  for (const EndpointConfig& config : served) {
    if (const auto found = inherited.find(config.name); found != inherited.end()) {
      listeners_[config.name] = std::move(found->second);
    } else {
      ASSIGN_OR_RETURN(listeners_[config.name], topology::OpenListener(config));
    }
  }
  RETURN_IF_ERROR(watcher_.Start());
  ASSIGN_OR_RETURN(listener_server_, topology::ListenerServer::Open(
                                         loop_, topology::ListenersSocket(config_), listeners_));
  ASSIGN_OR_RETURN(control_,
                   topology::ControlServer::Open(
                       loop_, config_.ProxyControlSocket(),
                       [this](const std::string& request, const topology::ControlReply& reply) {
                         OnControl(request, reply);
                       }));
  for (const EndpointConfig& config : served)
    endpoints_.push_back(Serve(config, listeners_[config.name].get()));
  return OkStatus();
}

Endpoint* ProxyServer::FindEndpoint(std::string_view name) {
  for (const auto& endpoint : endpoints_)
    if (endpoint->config.name == name) return endpoint.get();
  return nullptr;
}

std::unique_ptr<Endpoint> ProxyServer::Serve(const EndpointConfig& config, int listener) {
  auto endpoint = std::make_unique<Endpoint>();
  endpoint->config = config;
  endpoint->listener = listener;
  Accept(endpoint.get());
  return endpoint;
}

void ProxyServer::Accept(Endpoint* endpoint) {
  StartAccepting(loop_, clock_, config_.settings, dispatcher_.refuser(), endpoint,
                 [this](Client client) { Admit(std::move(client)); });
}

void ProxyServer::Admit(Client client) {
  const EndpointConfig* const checked = CheckedEndpoint(config_, client.endpoint->config.name);
  if (checked == nullptr) return dispatcher_.AdmitNew(std::move(client));
  const bool has_room = dispatcher_.HasRoomFor(client);
  readiness_.Answer(std::move(client.fd), [this, has_room, endpoint = *checked] {
    return has_room && !dispatcher_.view().Targets(endpoint).empty();
  });
}

void ProxyServer::AdmitInherited(std::map<std::string, UniqueFd> clients) {
  for (auto& inherited : clients) {
    Endpoint* const endpoint = FindEndpoint(inherited.first);
    UniqueFd socket = std::move(inherited.second);
    sockaddr_storage peer{};
    socklen_t length = sizeof(peer);
    if (endpoint == nullptr ||
        ::getpeername(socket.get(), reinterpret_cast<sockaddr*>(&peer), &length) != 0)
      continue;
    if (auto client = MakeClient(clock_, config_.settings, dispatcher_.refuser(), endpoint,
                                 std::move(socket), peer))
      dispatcher_.AdmitNew(*std::move(client));
  }
}

Status ProxyServer::Hold() {
  if (!dispatcher_.idle() || dispatcher_.relay_count() > 0)
    return FailedPrecondition("the proxy has clients");
  for (const auto& endpoint : endpoints_) {
    endpoint->accepting.Cancel();
    endpoint->pause.Cancel();
  }
  hold_expiry_ = loop_.After(kHoldUs, [this] { Release(); });
  return OkStatus();
}

void ProxyServer::Release() {
  hold_expiry_.Cancel();
  for (const auto& endpoint : endpoints_) Accept(endpoint.get());
}

Status ProxyServer::Reload() {
  if (!load_)
    return FailedPrecondition("cannot reload: the proxy was started without a configuration file");
  ASSIGN_OR_RETURN(const ClusterConfig wanted, load_());
  ASSIGN_OR_RETURN(
      topology::Listeners sockets,
      topology::FetchListeners(topology::NewListenersSocket(config_), kFetchTimeoutMs));
  return Reconfigure(wanted, std::move(sockets));
}

Status ProxyServer::Reconfigure(const ClusterConfig& wanted, topology::Listeners sockets) {
  const auto serving = [this](const EndpointConfig& config) {
    return std::find_if(endpoints_.begin(), endpoints_.end(), [&](const auto& endpoint) {
      return endpoint != nullptr && endpoint->config.name == config.name &&
             endpoint->config.listen == config.listen;
    });
  };
  const std::vector<EndpointConfig> served = topology::ServedEndpoints(wanted);
  for (const EndpointConfig& config : served)
    if (serving(config) == endpoints_.end() && !sockets.contains(config.name))
      return NotFound("cannot reconfigure: no listening socket was received for endpoint {}",
                      config.name);
  std::vector<std::unique_ptr<Endpoint>> endpoints;
  topology::Listeners listeners;
  for (const EndpointConfig& config : served) {
    if (const auto found = serving(config); found != endpoints_.end()) {
      (*found)->config = config;
      listeners[config.name] = std::move(listeners_[config.name]);
      endpoints.push_back(std::move(*found));
    } else {
      UniqueFd& socket = listeners[config.name] = std::move(sockets[config.name]);
      endpoints.push_back(Serve(config, socket.get()));
    }
  }
  for (auto& endpoint : endpoints_) {
    if (endpoint == nullptr) continue;
    endpoint->accepting.Cancel();
    endpoint->pause.Cancel();
    retired_.push_back(std::move(endpoint));
  }
  endpoints_ = std::move(endpoints);
  listeners_ = std::move(listeners);  // This closes the sockets that are no longer used.
  config_ = wanted;
  log::Info("serving {} endpoints", config_.endpoints.size());
  return OkStatus();
}

void ProxyServer::Retire(std::function<void()> done) {
  if (retirement_.active()) return;
  log::Info("another proxy has taken over; finishing {} relayed connections",
            dispatcher_.relay_count());
  control_.reset();
  listener_server_.reset();
  hold_expiry_.Cancel();
  for (const auto& endpoint : endpoints_) {
    endpoint->accepting.Cancel();
    endpoint->pause.Cancel();
  }
  listeners_.clear();
  retirement_ = loop_.Every(kRetirementPollUs, [this, done = std::move(done)] {
    if (!dispatcher_.idle()) return;
    dispatcher_.Retire();
    if (dispatcher_.relay_count() == 0) done();
  });
}

std::string ProxyServer::StatusJson() {
  std::vector<messages::ProxyEndpointStatus> endpoints;
  for (const auto& endpoint : endpoints_) {
    if (config_.FindEndpoint(endpoint->config.name) == nullptr) continue;
    std::vector<std::string> targets;
    for (const auto& target : dispatcher_.view().Targets(endpoint->config))
      targets.push_back(target.member->id);
    endpoints.push_back({.name = endpoint->config.name,
                         .address = topology::ListenerAddress(endpoint->config, endpoint->listener),
                         .targets = std::move(targets),
                         .accepted = endpoint->accepted,
                         .handed_over = endpoint->handed_over,
                         .relayed = endpoint->relayed,
                         .returned = endpoint->returned,
                         .relays = dispatcher_.relays(endpoint.get()),
                         .waiting = dispatcher_.waiting(endpoint.get()),
                         .denied = endpoint->filter.denied(),
                         .failed = endpoint->failed});
  }
  return EncodeSuccess(messages::ProxyStatus{.pid = static_cast<uint64_t>(::getpid()),
                                             .epoch = dispatcher_.view().topology().epoch.value(),
                                             .endpoints = std::move(endpoints)});
}

Status ProxyServer::Execute(const std::string& command) {
  if (command == messages::ReloadCommand::kCommand) return Reload();
  if (command == messages::HoldCommand::kCommand) return Hold();
  if (command != messages::ReleaseCommand::kCommand)
    return InvalidArgument("unknown command \"{}\"; expected status, reload, hold or release",
                           command);
  Release();
  return OkStatus();
}

void ProxyServer::OnControl(const std::string& request, const topology::ControlReply& reply) {
  const std::string command = ReceivedCommand(request).name().value_or("");
  if (command == messages::StatusCommand::kCommand) return reply(StatusJson());
  const Status status = Execute(command);
  reply(status.ok() ? EncodeSuccess() : EncodeRefusal(MessageOf(status)));
}

}  // namespace sixfold::proxy
