#include "core/server/replication/forwarding/writer_link.h"

#include <poll.h>
#include <sys/socket.h>

#include <cerrno>

#include "core/base/blocking.h"
#include "core/base/net/socket_address.h"
#include "core/cluster/topology/unix_socket.h"
#include "core/protocol/proxy_header.h"
#include "core/protocol/tls_session.h"

namespace sixfold::server::forwarding {
namespace {

constexpr int kLinkCheckIntervalMs = 20;

Status LinkClosedError() { return Unavailable("the connection to the writer was closed"); }

Status AwaitLinkEvent(int fd, short events, WriterLink::WaitCheck check) {
  const BlockingScope blocking;
  for (pollfd entry{fd, events, 0}; ::poll(&entry, 1, kLinkCheckIntervalMs) <= 0;)
    RETURN_IF_ERROR(check());
  return OkStatus();
}

StatusOr<SocketAddress> ResolveWriter(const std::string& address) {
  const BlockingScope blocking;
  return ParseSocketAddress("tcp:" + address);
}

StatusOr<UniqueFd> ConnectToWriterHost(const std::string& address, WriterLink::WaitCheck check) {
  ASSIGN_OR_RETURN(SocketAddress peer, ResolveWriter(address));
  ASSIGN_OR_RETURN(UniqueFd socket, BeginConnect(peer, address));
  RETURN_IF_ERROR(AwaitLinkEvent(socket.get(), POLLOUT, check));
  int error = 0;
  socklen_t length = sizeof(error);
  ::getsockopt(socket.get(), SOL_SOCKET, SO_ERROR, &error, &length);
  // The writer sends its greeting when it has seen a header, which fits into the empty buffer.
  const std::string header = protocol::EncodeProxyHeader("", 0);
  if (error == 0 && ::send(socket.get(), header.data(), header.size(), MSG_NOSIGNAL) < 0)
    error = errno;
  if (error != 0) return ErrnoStatus(error, fmt::format("connect to {}", address));
  return socket;
}

}  // namespace

StatusOr<std::unique_ptr<WriterLink>> WriterLink::Connect(const WriterAddress& writer,
                                                          const TlsIdentity* tls, WaitCheck check) {
  const bool is_remote = !writer.tls_host.empty();
  if (is_remote && tls == nullptr) return FailedPrecondition("this host has no TLS certificate");
  ASSIGN_OR_RETURN(UniqueFd socket, is_remote ? ConnectToWriterHost(writer.address, check)
                                              : topology::ConnectUnix(writer.address, SOCK_STREAM));
  std::unique_ptr<WriterLink> link(new WriterLink(std::move(socket)));
  if (is_remote) RETURN_IF_ERROR(link->StartTls(*tls, writer.tls_host, check));
  return link;
}

StatusOr<UniqueFd> WriterLink::ConnectForProtocol(const WriterAddress& writer,
                                                  std::string_view request, WaitCheck check) {
  ASSIGN_OR_RETURN(UniqueFd socket, ConnectToWriterHost(writer.address, check));
  WriterLink link(std::move(socket));
  RETURN_IF_ERROR(link.AnswerGreeting(request, check));
  ASSIGN_OR_RETURN(const Message reply, link.Receive(check));
  if (reply.body != request.substr(1)) return Unavailable("the writer has refused the connection");
  return link.channel_.DuplicateSocket();
}

Status WriterLink::AnswerGreeting(std::string_view payload, WaitCheck check) {
  ASSIGN_OR_RETURN(const Message greeting, Receive(check));
  if (greeting.type == MessageType::kRefusal)
    return Unavailable("{}", DecodeRefusal(greeting.body).message());
  protocol::OutputBuffer& out = channel_.out();
  out.set_sequence(1);
  out.BeginPacket();
  out.PutBytes(payload);
  out.EndPacket();
  return Flush(check);
}

Status WriterLink::StartTls(const TlsIdentity& tls, const std::string& host, WaitCheck check) {
  RETURN_IF_ERROR(AnswerGreeting(kTlsRequest, check));
  channel_.StartClientTls(tls.context().get());
  while (!channel_.tls()->established()) {
    RETURN_IF_ERROR(Flush(check));
    RETURN_IF_ERROR(WithContext(ReadMore(check), "the TLS handshake failed"));
  }
  if (channel_.tls()->PeerHasName(host)) return OkStatus();
  return FailedPrecondition("the writer's certificate does not name {}", host);
}

Status WriterLink::Send(MessageType type, std::string_view body, WaitCheck check) {
  channel_.in().ReleaseLargeBuffers();
  channel_.out().set_sequence(0);
  WriteMessage(channel_.out(), type, body);
  return Flush(check);
}

Status WriterLink::Flush(WaitCheck check) {
  while (!channel_.Flush()) RETURN_IF_ERROR(AwaitLinkEvent(channel_.fd(), POLLOUT, check));
  return channel_.broken() ? LinkClosedError() : OkStatus();
}

StatusOr<WriterLink::Message> WriterLink::Receive(WaitCheck check) {
  using Result = protocol::PacketStream::Result;
  std::string_view payload;
  Result result;
  while ((result = channel_.in().Next(&payload)) == Result::kNeedMore)
    RETURN_IF_ERROR(ReadMore(check));
  if (result != Result::kPacket || payload.empty())
    return InvalidArgument("the writer sent a malformed packet");
  return Message{static_cast<MessageType>(payload[0]), payload.substr(1)};
}

Status WriterLink::ReadMore(WaitCheck check) {
  Channel::ReadResult result;
  while ((result = channel_.Read()) == Channel::ReadResult::kWouldBlock)
    RETURN_IF_ERROR(AwaitLinkEvent(channel_.fd(), POLLIN, check));
  return result == Channel::ReadResult::kData ? OkStatus() : LinkClosedError();
}

StatusOr<std::string_view> WriterLink::Call(MessageType request, std::string_view body,
                                            MessageType reply, WaitCheck check) {
  RETURN_IF_ERROR(Send(request, body, check));
  ASSIGN_OR_RETURN(const Message message, Receive(check));
  if (message.type == MessageType::kRefusal)
    return Unavailable("{}", DecodeRefusal(message.body).message());
  if (message.type != reply) return InvalidArgument("the writer sent an unexpected message");
  return message.body;
}

bool WriterLink::IsClosed() {
  return channel_.Read() == Channel::ReadResult::kClosed || !channel_.idle();
}

}  // namespace sixfold::server::forwarding
