// ClientChannel passes the sockets of clients to the postmaster, whose accept() the handoff library
// replaces (cmd/sixfold-handoff). PostgreSQL thus talks to each client directly, with TLS, and
// knows its address. Thread-safe.
#pragma once

#include <sys/socket.h>

#include "core/base/status.h"
#include "core/base/unique_fd.h"
#include "core/postgres/sandbox/sandbox_layout.h"

namespace sixfold::postgres {

class ClientChannel {
 public:
  static StatusOr<ClientChannel> Create();

  /// Returns the socket that the postmaster must inherit.
  int postmaster_end() const { return postmaster_end_.get(); }

  /// Sends a client without blocking, and returns the reading end of its pipe (ClientMessage).
  /// Returns PermissionDenied if the client claims the administrator's address.
  StatusOr<UniqueFd> PassClient(int socket, const ClientMessage& message) const;
  /// Sends a connection of the instance itself, which may log in without a password.
  Status PassAdministrator(int socket) const;

 private:
  ClientChannel(UniqueFd own_end, UniqueFd postmaster_end)
      : own_end_(std::move(own_end)), postmaster_end_(std::move(postmaster_end)) {}
  StatusOr<UniqueFd> Pass(int socket, const ClientMessage& message) const;

  UniqueFd own_end_;
  UniqueFd postmaster_end_;
};

}  // namespace sixfold::postgres
