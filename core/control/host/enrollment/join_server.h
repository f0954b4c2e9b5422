// JoinServer is the issuer's side of the join protocol (join_protocol.h). Its clients are not
// authenticated, so it limits their number, the size of their requests and their time.
//
// All methods run on the event loop's thread.
#pragma once

#include <functional>
#include <map>
#include <memory>

#include "core/base/unique_fd.h"
#include "core/cluster/config/cluster_config.h"
#include "core/control/host/enrollment/join_protocol.h"
#include "core/control/host/supervisor/callbacks.h"

struct bufferevent;

namespace sixfold::control {

class JoinServer {
 public:
  using Handler = std::function<void(const JoinRequest&, const ResultCallback<JoinReply>& reply)>;

  /// Starts listening on this host's address. `loop` must outlive the result.
  static StatusOr<std::unique_ptr<JoinServer>> Open(EventLoop& loop, const ClusterConfig& config,
                                                    Handler handler);
  ~JoinServer();

  bool has_clients() const { return !clients_.empty(); }

 private:
  struct Client;

  JoinServer(EventLoop& loop, Handler handler) : loop_(loop), handler_(std::move(handler)) {}
  void Accept();
  bufferevent* StartTls(UniqueFd socket) const;
  void OnReadable(Client& client);

  EventLoop& loop_;
  const Handler handler_;
  std::unique_ptr<TlsIdentity> tls_;
  UniqueFd listener_;
  EventLoop::Watch accepting_;
  std::map<uint64_t, std::shared_ptr<Client>> clients_;
  uint64_t next_client_ = 0;
};

}  // namespace sixfold::control
