#include "core/base/net/blocking_connection.h"

#include <fcntl.h>
#include <poll.h>
#include <sys/uio.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>

#include "core/base/bytes.h"
#include "core/base/net/socket_address.h"
#include "core/base/net/tls_identity.h"

namespace sixfold {
namespace {

constexpr size_t kBlockingHeaderBytes = 8;
constexpr size_t kBlockingBufferBytes = 16 << 10;
constexpr size_t kCiphertextBufferBytes = 64 << 10;
constexpr size_t kEncryptedPieceBytes = 64 << 10;
constexpr useconds_t kPauseAfterAcceptErrorUs = 10'000;

bool AwaitSocket(int fd, short event, uint64_t timeout_us) {
  pollfd watched = {fd, event, 0};
  return poll(&watched, 1, static_cast<int>(timeout_us / 1000)) > 0;
}

/// Returns OK if a system call that has failed with `error` should be repeated.
Status CheckRepeatable(int error, std::string_view attempted, KeepWaiting keep_waiting) {
  if (error != EAGAIN && error != EINTR)
    return Unavailable("{}", MessageOf(ErrnoStatus(error, attempted)));
  return keep_waiting() ? OkStatus() : DeadlineExceeded("{}: the peer does not respond", attempted);
}

}  // namespace

StatusOr<std::unique_ptr<BlockingConnection>> BlockingConnection::Connect(
    const std::string& text, const TlsIdentity* tls, uint64_t interval_us,
    KeepWaiting keep_waiting) {
  ASSIGN_OR_RETURN(SocketAddress address, ParseSocketAddress(text));
  if (address.tls && tls == nullptr)
    return FailedPrecondition("cannot connect to {}: no TLS certificate is configured", text);
  if (address.tls && address.peer.empty())
    return InvalidArgument("address {} has no peer name; use tls:name@host:port", text);
  ASSIGN_OR_RETURN(UniqueFd fd, BeginConnect(address, text));
  while (!AwaitSocket(fd.get(), POLLOUT, interval_us)) {
    if (!keep_waiting()) return DeadlineExceeded("connect to {}: timed out", text);
  }
  int error = 0;
  socklen_t length = sizeof(error);
  getsockopt(fd.get(), SOL_SOCKET, SO_ERROR, &error, &length);
  if (error != 0) return ErrnoStatus(error, fmt::format("connect to {}", text));
  auto connection = std::make_unique<BlockingConnection>(
      std::move(fd), address.tls ? TlsStream::Connect(*tls, address.peer) : nullptr, interval_us);
  RETURN_IF_ERROR(WithContext(connection->Authenticate(keep_waiting), text));
  return connection;
}

BlockingConnection::BlockingConnection(UniqueFd fd, std::unique_ptr<TlsStream> tls,
                                       uint64_t interval_us)
    : fd_(std::move(fd)),
      tls_(std::move(tls)),
      buffer_(kBlockingBufferBytes),
      received_ciphertext_(tls_ == nullptr ? 0 : kCiphertextBufferBytes) {
  fcntl(fd_.get(), F_SETFL, fcntl(fd_.get(), F_GETFL) & ~O_NONBLOCK);
  const timeval interval = {static_cast<time_t>(interval_us / 1'000'000),
                            static_cast<suseconds_t>(interval_us % 1'000'000)};
  setsockopt(fd_.get(), SOL_SOCKET, SO_RCVTIMEO, &interval, sizeof(interval));
  setsockopt(fd_.get(), SOL_SOCKET, SO_SNDTIMEO, &interval, sizeof(interval));
}

BlockingConnection::~BlockingConnection() = default;

void BlockingConnection::Shutdown() { shutdown(fd_.get(), SHUT_RDWR); }

Status BlockingConnection::Authenticate(KeepWaiting keep_waiting) {
  while (tls_ != nullptr) {
    const StatusOr<bool> done = tls_->Handshake();
    Status sent = SendCiphertext(keep_waiting);  // After a failure, this is the alert.
    RETURN_IF_ERROR(done.status());
    if (!sent.ok() || *done) return sent;
    // A peer that sends a byte now and then must not keep the handshake open for ever.
    if (!keep_waiting()) return DeadlineExceeded("TLS handshake: timed out");
    RETURN_IF_ERROR(ReceiveCiphertext(keep_waiting));
  }
  return OkStatus();
}

Status BlockingConnection::Send(uint16_t type, std::string_view body, KeepWaiting keep_waiting) {
  char header[kBlockingHeaderBytes] = {};
  StoreFixed(header, static_cast<uint32_t>(body.size()));
  StoreFixed(header + 4, type);
  if (tls_ == nullptr) return Write({header, sizeof(header)}, body, keep_waiting);
  // A small message is one TLS record. A large one is sent while the rest is being encrypted.
  std::string_view piece = body.substr(0, kBlockingBufferBytes - sizeof(header));
  RETURN_IF_ERROR(tls_->Write(outgoing_.assign(header, sizeof(header)).append(piece)));
  do {
    body.remove_prefix(piece.size());
    piece = body.substr(0, kEncryptedPieceBytes);
    RETURN_IF_ERROR(tls_->Write(piece));
    RETURN_IF_ERROR(SendCiphertext(keep_waiting));
  } while (piece.size() < body.size());
  return OkStatus();
}

StatusOr<uint16_t> BlockingConnection::Receive(std::string* body, size_t max_bytes,
                                               KeepWaiting keep_waiting) {
  char header[kBlockingHeaderBytes];
  RETURN_IF_ERROR(ReadExactly(header, keep_waiting));
  const auto length = LoadFixed<uint32_t>(header);
  if (length > max_bytes)
    return Corrupt("received a message of {} bytes, which exceeds the limit", length);
  body->resize(length);
  RETURN_IF_ERROR(ReadExactly(*body, keep_waiting));
  return LoadFixed<uint16_t>(header + 4);
}

Status BlockingConnection::ReadExactly(std::span<char> to, KeepWaiting keep_waiting) {
  while (!to.empty()) {
    if (!unread_.empty()) {
      const size_t count = unread_.copy(to.data(), to.size());
      unread_.remove_prefix(count);
      to = to.subspan(count);
    } else if (to.size() >= buffer_.size()) {
      ASSIGN_OR_RETURN(const size_t count, ReadSome(to, keep_waiting));
      to = to.subspan(count);
    } else {
      ASSIGN_OR_RETURN(const size_t count, ReadSome(buffer_, keep_waiting));
      unread_ = {buffer_.data(), count};
    }
  }
  return OkStatus();
}

StatusOr<size_t> BlockingConnection::ReadSome(std::span<char> to, KeepWaiting keep_waiting) {
  if (tls_ == nullptr) return ReadFromSocket(to, keep_waiting);
  for (;;) {
    StatusOr<size_t> count = tls_->Read(to.data(), to.size());
    if (!count.ok() || *count > 0) return count;
    RETURN_IF_ERROR(ReceiveCiphertext(keep_waiting));
  }
}

Status BlockingConnection::SendCiphertext(KeepWaiting keep_waiting) {
  outgoing_.clear();
  tls_->TakeCiphertext(&outgoing_);
  return Write({}, outgoing_, keep_waiting);
}

Status BlockingConnection::ReceiveCiphertext(KeepWaiting keep_waiting) {
  ASSIGN_OR_RETURN(const size_t count, ReadFromSocket(received_ciphertext_, keep_waiting));
  tls_->Received({received_ciphertext_.data(), count});
  return OkStatus();
}

Status BlockingConnection::Write(std::string_view head, std::string_view rest,
                                 KeepWaiting keep_waiting) {
  while (!head.empty() || !rest.empty()) {
    iovec parts[] = {{const_cast<char*>(head.data()), head.size()},
                     {const_cast<char*>(rest.data()), rest.size()}};
    msghdr message = {};
    message.msg_iov = parts;
    message.msg_iovlen = std::size(parts);
    const ssize_t sent = sendmsg(fd_.get(), &message, MSG_NOSIGNAL);
    if (sent < 0) RETURN_IF_ERROR(CheckRepeatable(errno, "send", keep_waiting));
    const size_t count = static_cast<size_t>(std::max<ssize_t>(sent, 0));
    const size_t of_head = std::min(count, head.size());
    head.remove_prefix(of_head);
    rest.remove_prefix(count - of_head);
  }
  return OkStatus();
}

StatusOr<size_t> BlockingConnection::ReadFromSocket(std::span<char> to, KeepWaiting keep_waiting) {
  for (;;) {
    const ssize_t count = recv(fd_.get(), to.data(), to.size(), 0);
    if (count > 0) return static_cast<size_t>(count);
    if (count == 0) return Unavailable("connection closed by the peer");
    RETURN_IF_ERROR(CheckRepeatable(errno, "receive", keep_waiting));
  }
}

StatusOr<std::unique_ptr<BlockingListener>> BlockingListener::Listen(const std::string& text,
                                                                     const TlsIdentity* tls) {
  ASSIGN_OR_RETURN(SocketAddress address, ParseSocketAddress(text));
  if (address.tls && tls == nullptr)
    return FailedPrecondition("cannot listen on {}: no TLS certificate is configured", text);
  ASSIGN_OR_RETURN(ListeningSocket socket, OpenListeningSocket(address, text));
  return std::unique_ptr<BlockingListener>(new BlockingListener(
      std::move(socket.fd), std::move(socket.address), address.tls ? tls : nullptr));
}

std::unique_ptr<BlockingConnection> BlockingListener::Accept(uint64_t interval_us) {
  if (!AwaitSocket(fd_.get(), POLLIN, interval_us)) return nullptr;
  UniqueFd client(accept4(fd_.get(), nullptr, nullptr, SOCK_CLOEXEC));
  if (!client.valid()) {
    // Without free descriptors, the socket stays readable and the caller would spin.
    if (errno == EMFILE || errno == ENFILE) usleep(kPauseAfterAcceptErrorUs);
    return nullptr;
  }
  SetSocketOptions(client.get(), address_.starts_with("unix:") ? AF_UNIX : AF_INET);
  return std::make_unique<BlockingConnection>(
      std::move(client), tls_ == nullptr ? nullptr : TlsStream::Accept(*tls_), interval_us);
}

void BlockingListener::Shutdown() { shutdown(fd_.get(), SHUT_RDWR); }

}  // namespace sixfold
