// Routes each accepted client to an instance.
//
// The dispatcher hands the client's socket to the instance or relays the connection. If an instance
// does not accept the client, the next one is tried. While none is available, the client waits
// until its deadline and then receives an error. Everything runs on the loop's thread.
//
// Invariants:
// 1. A client is always in exactly one place: a handoff channel, a relay, or the wait queue.
// 2. A client is offered to a second instance only when the first can no longer accept it.
// 3. A relay to the writer is closed when the topology record names another writer or none.
// 4. A client that an instance handed back goes only to instances on this host. Its socket and its
//    session are handed off, never relayed.
#pragma once

#include <list>
#include <map>
#include <memory>
#include <string>

#include "core/base/clock.h"
#include "core/base/runtime/event_loop.h"
#include "core/cluster/config/cluster_config.h"
#include "core/cluster/topology/client_refusal.h"
#include "proxy/cancel_requests.h"
#include "proxy/handoff_channel.h"
#include "proxy/instance_view.h"
#include "proxy/relay.h"
#include "proxy/writer_finder.h"

namespace sixfold::proxy {

/// Owns the handoff channels, the relays and the queue of waiting clients.
class Dispatcher {
 public:
  Dispatcher(EventLoop& loop, const Clock& clock, const ClusterConfig& config,
             HandoffChannel::FindEndpoint find_endpoint);
  ~Dispatcher();

  /// Returns false if accepting this client has brought the proxy close to its open-file limit.
  bool HasRoomFor(const Client& client) const;
  /// Admits a client that was just accepted, or refuses it with ER_CON_COUNT_ERROR (1040) if the
  /// proxy is close to its open-file limit.
  void AdmitNew(Client client);
  /// Delivers the client to an instance. If none accepts it, queues or refuses the client.
  void Admit(Client client);
  /// Admits a client that an instance handed back, with a new deadline.
  void Readmit(Client client);
  /// Returns true if no client is waiting for an instance or is being delivered to one.
  bool idle() const;
  /// Closes the connections to the instances for good, so that they return their clients to another
  /// proxy. The relays continue. Call it only if idle().
  void Retire();
  size_t relay_count() const { return relays_.size(); }
  /// Applies a new topology record: closes the relays to a former writer and retries the waiting
  /// clients.
  void SetTopology(const topology::Topology& record) { finder_.SetRecord(record); }

  InstanceView& view() { return view_; }
  topology::ClientRefuser& refuser() { return refuser_; }
  /// Returns the number of the endpoint's clients that are waiting for an instance.
  size_t waiting(const Endpoint* endpoint) const;
  /// Returns the number of the endpoint's open relays.
  size_t relays(const Endpoint* endpoint) const;

 private:
  struct Waiting {
    Client client;
    EventLoop::Watch hangup;
  };
  struct OpenRelay {
    std::unique_ptr<Relay> relay;
    Endpoint* endpoint = nullptr;
    std::string instance;
    bool to_writer = false;
    /// True while the instance's session count may lack this client, which is until its greeting.
    bool counted = false;
  };

  CancelRequests::Events CancelEvents();
  void Reroute(const topology::Topology& topology);
  /// Returns true if the client should try another host, because this one cannot reach the writer.
  bool NeedsOtherHost(const Client& client) const;
  /// Offers the client to the eligible instances. Returns true if a handoff or relay has started,
  /// and false if the client stays with the caller.
  bool Deliver(Client* client);
  std::vector<InstanceView::Target> TargetsOf(Client* client);
  bool HandOver(Client* client, const topology::Member& member);
  bool StartRelay(Client* client, const topology::Member& member);
  void OnHandoffDone(Client client, topology::HandoffVerdict verdict, const std::string& instance);
  void CloseRelay(uint64_t id);
  void ClearInFlight(OpenRelay* relay);
  void Refuse(Client& client, std::string_view text);
  void Enqueue(Client client);
  /// Removes a waiting client from the queue if it has disconnected.
  void OnWaitingReadable(std::list<Waiting>::iterator waiting);
  void RetryWaiting();
  HandoffChannel& Channel(const std::string& instance);
  /// Returns the endpoint for returned clients that were connected to the instance's own sockets.
  Endpoint* DirectEndpoint(const std::string& instance);

  EventLoop& loop_;
  const Clock& clock_;
  const ClusterConfig& config_;
  HandoffChannel::FindEndpoint find_endpoint_;
  topology::ClientRefuser refuser_{loop_, *config_.engine};
  WriterFinder finder_{loop_, clock_, config_, [this](const auto& routes) { Reroute(routes); }};
  InstanceView view_{config_, clock_, finder_.prober()};
  CancelRequests cancel_requests_{loop_, CancelEvents()};
  std::map<std::string, std::unique_ptr<Endpoint>> direct_endpoints_;  // By instance.
  std::map<std::string, std::unique_ptr<HandoffChannel>> channels_;
  bool retired_ = false;
  std::map<uint64_t, OpenRelay> relays_;
  std::vector<std::unique_ptr<Relay>> ended_relays_;  // Freed outside their own callbacks.
  /// The timer that frees `ended_relays_`.
  EventLoop::Watch reaping_;
  uint64_t next_relay_ = 1;
  std::list<Waiting> waiting_;  // Returned clients first, then new ones in order of arrival.
  EventLoop::Watch retry_;
  const uint64_t open_file_limit_;
  bool warned_of_file_limit_ = false;
};

}  // namespace sixfold::proxy
