// HostLinks carries requests and replies between the sixfoldd processes of different hosts, over
// mutual TLS (docs/internals/formats/host-links.md). A request is addressed to a sixfoldd itself or
// to another process on its host, to which the handler forwards it.
//
// Each host maintains one outgoing connection to every other host, which all clusters share. A
// connection that delivers no reply for two seconds after a request is closed and reopened. All
// methods run on the event loop's thread.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "core/base/check.h"
#include "core/base/clock.h"
#include "core/base/net/network.h"
#include "core/cluster/config/cluster_config.h"
#include "core/control/host/supervisor/call.h"
#include "core/control/host/supervisor/lifetime.h"

namespace sixfold::control {

/// Returns true if the other host sent `error` as its answer to a request. After any other error,
/// the request may still take effect.
bool IsAnswerOfHost(const Status& error);

class HostLinks {
 public:
  using Answer = std::function<void(StatusOr<std::string> reply)>;
  /// Handles a request from another host. `to` names the recipient, for example "sixfoldd", "db-2"
  /// or "storage-az-b". `request` is a single line.
  using Handler =
      std::function<void(const std::string& to, const std::string& request, Answer answer)>;

  /// Starts listening on this host's address and connecting to the other hosts. Returns an error if
  /// the TLS identity cannot be loaded or the address cannot be bound.
  static StatusOr<std::unique_ptr<HostLinks>> Open(EventLoop& loop, const Clock& clock,
                                                   const ClusterConfig& config);
  ~HostLinks();

  /// Carries the requests of the deployment or of one cluster. It must not outlive the links.
  class Channel {
   public:
    Channel(HostLinks& links, std::string name, Handler handler)
        : links_(links), name_(std::move(name)) {
      CHECK(links_.handlers_.emplace(name_, std::move(handler)).second);
    }
    Channel(const Channel&) = delete;
    ~Channel() { links_.handlers_.erase(name_); }

    /// Sends a request to the recipient `to` on another host. `done` receives the reply,
    /// Unavailable if there is no connection or the other host reports an error, or
    /// DeadlineExceeded. It never runs before this function returns.
    Call SendRequest(const std::string& host, const std::string& to, std::string_view request,
                     uint64_t timeout_ms, Call::Done done) {
      return links_.SendRequest(name_, host, to, request, timeout_ms, std::move(done));
    }

   private:
    HostLinks& links_;
    const std::string name_;
  };

  /// Follows a change of the configured hosts. If a host has left, all incoming connections are
  /// closed, and only the remaining hosts can open them again.
  void SyncHosts();

 private:
  struct Peer;

  HostLinks(EventLoop& loop, const Clock& clock, const ClusterConfig& config);
  Call SendRequest(const std::string& channel, const std::string& host, const std::string& to,
                   std::string_view request, uint64_t timeout_ms, Call::Done done);
  Status Listen();
  void KeepConnected(Peer& peer);
  void OnConnected(Peer& peer, StatusOr<std::unique_ptr<Connection>> made);
  void OnReply(Peer& peer, std::string_view body);
  void Drop(Peer& peer, const Status& why);
  void Accept(std::unique_ptr<Connection> connection);
  void OnRequest(uint64_t incoming, std::string_view body);

  EventLoop& loop_;
  const Clock& clock_;
  const ClusterConfig& config_;
  std::map<std::string, Handler> handlers_;  // By channel.
  std::unique_ptr<TlsIdentity> tls_;
  std::unique_ptr<Network> network_;
  std::unique_ptr<Listener> listener_;
  std::vector<std::shared_ptr<Peer>> peers_;
  std::map<uint64_t, std::unique_ptr<Connection>> incoming_;
  uint64_t next_ = 1;  // The next request tag or incoming connection id.
  EventLoop::Watch tick_;
  Lifetime lifetime_;
};

}  // namespace sixfold::control
