#include "core/postgres/postmaster/client_channel.h"

#include <fcntl.h>
#include <netinet/in.h>

#include <cerrno>

#include "core/cluster/topology/unix_socket.h"

namespace sixfold::postgres {

StatusOr<ClientChannel> ClientChannel::Create() {
  int ends[2];
  if (::socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, ends) != 0)
    return ErrnoStatus(errno, "create a socket pair");
  return ClientChannel(UniqueFd(ends[0]), UniqueFd(ends[1]));
}

StatusOr<UniqueFd> ClientChannel::PassClient(int socket, const ClientMessage& message) const {
  const auto& address = reinterpret_cast<const sockaddr_in&>(message.address);
  if (address.sin_family == AF_INET && address.sin_addr.s_addr == INADDR_ANY)
    return Status(StatusCode::kPermissionDenied, "a client cannot have the address 0.0.0.0");
  return Pass(socket, message);
}

Status ClientChannel::PassAdministrator(int socket) const {
  ClientMessage message{.address_bytes = sizeof(sockaddr_in)};
  message.address.ss_family = AF_INET;
  return Pass(socket, message).status();
}

StatusOr<UniqueFd> ClientChannel::Pass(int socket, const ClientMessage& message) const {
  int pipe[2];
  if (::pipe2(pipe, O_CLOEXEC | O_NONBLOCK) != 0) return ErrnoStatus(errno, "create a pipe");
  UniqueFd reading_end(pipe[0]);
  const UniqueFd writing_end(pipe[1]);
  const int descriptors[] = {socket, writing_end.get()};
  if (!topology::SendWithDescriptors(own_end_.get(), &message, sizeof(message), descriptors))
    return ErrnoStatus(errno, "pass a client to PostgreSQL");
  return reading_end;
}

}  // namespace sixfold::postgres
