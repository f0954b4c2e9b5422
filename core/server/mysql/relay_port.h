// RelayPort is the TCP port on which an instance receives connections from the other hosts. It
// reads the first bytes of each before the MySQL handshake begins:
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
#include "core/server/mysql/relay_peers.h"

namespace sixfold::server {

class Instance;
class ServerState;

class RelayPort {
 public:
  using Adopt = std::function<void(UniqueFd socket)>;

  /// `adopt` receives the clients. The references must outlive the port.
  RelayPort(EventLoop& loop, const Instance& instance, ServerState& state, Adopt adopt);

  /// Takes a connection that was just accepted. Returns false, and closes it, if `peer` is not a
  /// host of the cluster.
  bool Admit(UniqueFd socket, const sockaddr_storage& peer);

 private:
  struct Arrival {
    UniqueFd socket;
    EventLoop::Watch readable = {};
    EventLoop::Watch timeout = {};
  };

  void Classify(std::list<Arrival>::iterator arrival);
  void AnswerProbe(int socket);

  EventLoop& loop_;
  const Instance& instance_;
  ServerState& state_;
  const Adopt adopt_;
  RelayPeers peers_;
  RefusalLog refusals_;
  std::list<Arrival> arrivals_;  // Bounded by the timeout and the open-file limit.
};

}  // namespace sixfold::server
