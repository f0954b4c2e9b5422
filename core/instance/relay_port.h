// RelayPort is the TCP port on which an instance receives connections from the other hosts. It
// reads the first bytes of each before the engine's protocol begins:
//
// - It answers a status probe itself (core/cluster/topology/instance_prober.h).
// - It closes a connection that is meant for the writer if this instance is not the writer. The
//   proxy can take its client elsewhere only as long as nothing has been sent.
//
// All methods run on the main loop.
#pragma once

#include <functional>
#include <list>

#include "core/base/net/posix_network.h"
#include "core/base/runtime/event_loop.h"
#include "core/base/unique_fd.h"
#include "core/instance/relay_peers.h"

namespace sixfold::instance {

class VolumeRole;
class ServerState;

class RelayPort {
 public:
  struct Events {
    /// Receives a client, whose PROXY header is still unread.
    std::function<void(UniqueFd socket)> adopt;
    std::function<void()> accept_failed = [] {};  // errno has the cause, which may be EAGAIN.
    std::function<void()> peer_refused = [] {};
  };

  /// The references must outlive the port.
  RelayPort(EventLoop& loop, const VolumeRole& instance, ServerState& state, Events events);

  /// Listens on this host's address, and accepts connections only from the hosts of the cluster.
  /// Returns an error if the port cannot be bound.
  Status Listen(uint16_t port);

 private:
  struct Arrival {
    UniqueFd socket;
    EventLoop::Watch readable = {};
    EventLoop::Watch timeout = {};
  };

  void Accept();
  void Admit(UniqueFd socket, const sockaddr_storage& peer);
  void Classify(std::list<Arrival>::iterator arrival);
  void AnswerProbe(int socket);

  EventLoop& loop_;
  const VolumeRole& instance_;
  ServerState& state_;
  const Events events_;
  UniqueFd listener_;
  EventLoop::Watch accepting_;
  RelayPeers peers_;
  RefusalLog refusals_;
  std::list<Arrival> arrivals_;  // Bounded by the timeout and the open-file limit.
};

}  // namespace sixfold::instance
