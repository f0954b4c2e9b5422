// What the sixfoldds of several hosts say to each other: questions with one answer each, over
// mutual TLS (docs/formats/host-links.md). A question goes to a sixfoldd itself or through it to a
// process of its host; the handler sees to that.
//
// One connection to each other host, kept up; one that is silent while something is asked is given
// up and made anew. On the loop's thread.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "core/base/clock.h"
#include "core/base/net/network.h"
#include "core/config/cluster_config.h"
#include "core/control/supervisor/call.h"

namespace sixfold::control {

class HostLinks {
 public:
  using Answer = std::function<void(StatusOr<std::string> reply)>;
  /// A question of another host: whom it is for ("sixfoldd", "db-2", "storage-az-b"), one line.
  using Handler =
      std::function<void(const std::string& to, const std::string& request, Answer answer)>;

  /// Listens at this host's address.
  static StatusOr<std::unique_ptr<HostLinks>> Open(EventLoop& loop, const Clock& clock,
                                                   const ClusterConfig& config, Handler handler);
  ~HostLinks();

  /// `done` never runs before this returns; Unavailable while there is no connection.
  Call Ask(const std::string& host, const std::string& to, std::string_view request,
           uint64_t timeout_ms, Call::Done done);

 private:
  struct Peer;

  HostLinks(EventLoop& loop, const Clock& clock, const ClusterConfig& config, Handler handler);
  Status Listen();
  void KeepConnected(Peer& peer);
  void OnConnected(Peer& peer, StatusOr<std::unique_ptr<Connection>> made);
  void OnReply(Peer& peer, std::string_view body);
  void Drop(Peer& peer, const Status& why);
  void Accept(std::unique_ptr<Connection> connection);
  void OnQuestion(uint64_t incoming, std::string_view body);

  EventLoop& loop_;
  const Clock& clock_;
  const ClusterConfig& config_;
  const Handler handler_;
  std::unique_ptr<TlsIdentity> tls_;
  std::unique_ptr<Network> network_;
  std::unique_ptr<Listener> listener_;
  std::vector<std::unique_ptr<Peer>> peers_;
  std::map<uint64_t, std::unique_ptr<Connection>> incoming_;
  uint64_t next_ = 1;  // tags and incoming connections
  EventLoop::Watch tick_;
  std::shared_ptr<bool> alive_ = std::make_shared<bool>(true);
};

}  // namespace sixfold::control
