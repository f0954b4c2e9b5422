#include "core/engine/txn/multi_writer/socket_stream.h"

#include <netinet/in.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <sys/eventfd.h>
#include <sys/socket.h>

#include <array>
#include <cerrno>
#include <utility>

namespace sixfold::txn {
namespace {

/// The unit in which bytes are read and encrypted. A shorter tail is sent together with its head.
constexpr size_t kStreamChunkBytes = 128 << 10;
constexpr size_t kMaxQueuedReplies = 1 << 20;

Status StreamClosedError() { return Unavailable("the connection was closed"); }

}  // namespace

StatusOr<std::shared_ptr<SocketStream>> SocketStream::Open(WriterSocket socket, Side side) {
  UniqueFd wake(::eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK));
  if (!wake.valid()) return ErrnoStatus(errno, "create an eventfd");
  const int enabled = 1;  // The option fails on a Unix socket, which does not need it.
  ::setsockopt(socket.fd.get(), IPPROTO_TCP, TCP_NODELAY, &enabled, sizeof(enabled));
  std::unique_ptr<TlsStream> tls;
  if (socket.tls != nullptr) {
    tls = side == Side::kPeer ? TlsStream::Connect(*socket.tls, socket.tls_host)
                              : TlsStream::Accept(*socket.tls);
  }
  auto stream =
      std::make_shared<SocketStream>(std::move(socket.fd), std::move(wake), std::move(tls), side);
  if (stream->uses_tls_) RETURN_IF_ERROR(stream->Decrypt({}).status());  // Starts the handshake.
  return stream;
}

SocketStream::SocketStream(UniqueFd socket, UniqueFd wake, std::unique_ptr<TlsStream> tls,
                           Side side)
    : socket_(std::move(socket)),
      wake_(std::move(wake)),
      uses_tls_(tls != nullptr),
      max_queued_(side == Side::kCoordinator ? kMaxQueuedReplies : SIZE_MAX),
      input_(kStreamChunkBytes),
      tls_(std::move(tls)),
      is_established_(!uses_tls_) {}

void SocketStream::Wake() { ::eventfd_write(wake_.get(), 1); }

void SocketStream::Close() {
  closed_.store(true);
  ::shutdown(socket_.get(), SHUT_RDWR);
}

// ---- sending ----

void SocketStream::Send(std::string head, std::string tail) {
  if (tail.size() <= kStreamChunkBytes) head.append(std::exchange(tail, {}));
  MutexLock lock(mutex_);
  if (closed_.load()) return;
  if (queue_.size() >= max_queued_) return Close();
  queue_.push_back(std::move(head));
  if (!tail.empty()) queue_.push_back(std::move(tail));
  if (!is_full_ && Flush()) Wake();
}

bool SocketStream::FillWire() {
  if (queue_.empty() || !is_established_) return false;
  if (!uses_tls_) {
    wire_ = std::move(queue_.front());
    queue_.pop_front();
    return true;
  }
  const auto chunk = std::string_view(queue_.front()).substr(encrypted_, kStreamChunkBytes);
  if (!tls_->Write(chunk).ok()) Close();
  tls_->TakeCiphertext(&wire_);
  encrypted_ += chunk.size();
  if (encrypted_ == queue_.front().size()) {
    queue_.pop_front();
    encrypted_ = 0;
  }
  return true;
}

bool SocketStream::Flush() {
  is_full_ = false;
  while (!closed_.load() && !is_full_ && (!wire_.empty() || FillWire())) {
    const ssize_t sent = ::send(socket_.get(), wire_.data() + written_, wire_.size() - written_,
                                MSG_DONTWAIT | MSG_NOSIGNAL);
    if (sent < 0 && errno != EAGAIN && errno != EINTR) Close();
    if (sent > 0) written_ += static_cast<size_t>(sent);
    is_full_ = written_ < wire_.size();
    if (is_full_) break;
    wire_ = std::string();
    wire_.shrink_to_fit();
    written_ = 0;
  }
  return is_full_;
}

// ---- receiving ----

StatusOr<std::string_view> SocketStream::Receive(uint64_t timeout_ms) {
  MutexLock lock(mutex_);
  const short events = is_full_ && Flush() ? POLLIN | POLLOUT : POLLIN;
  lock.Unlock();
  std::array<pollfd, 2> watched{{{socket_.get(), events, 0}, {wake_.get(), POLLIN, 0}}};
  if (::poll(watched.data(), watched.size(), static_cast<int>(timeout_ms)) < 0) {
    if (errno != EINTR) return ErrnoStatus(errno, "wait for another writer");
    watched[0].revents = POLLIN;
  }
  if (eventfd_t count = 0; watched[1].revents != 0) ::eventfd_read(wake_.get(), &count);
  if (closed_.load()) return StreamClosedError();
  return (watched[0].revents & ~POLLOUT) != 0 ? Read() : std::string_view();
}

StatusOr<std::string_view> SocketStream::Read() {
  const ssize_t received = ::recv(socket_.get(), input_.data(), input_.size(), MSG_DONTWAIT);
  if (received == 0) return StreamClosedError();
  if (received < 0 && (errno == EAGAIN || errno == EINTR)) return std::string_view();
  if (received < 0) return ErrnoStatus(errno, "read from another writer");
  const std::string_view bytes(input_.data(), static_cast<size_t>(received));
  return uses_tls_ ? Decrypt(bytes) : bytes;
}

StatusOr<std::string_view> SocketStream::Decrypt(std::string_view cipher) {
  MutexLock lock(mutex_);
  if (!cipher.empty()) tls_->Received(cipher);
  plain_input_.clear();
  const StatusOr<bool> established = is_established_ ? true : tls_->Handshake();
  is_established_ = established.value_or(false);
  StatusOr<size_t> read = is_established_ ? tls_->Read(input_.data(), input_.size()) : 0;
  for (; read.value_or(0) != 0; read = tls_->Read(input_.data(), input_.size()))
    plain_input_.append(input_.data(), *read);
  tls_->TakeCiphertext(&wire_);
  Flush();
  RETURN_IF_ERROR(established.status());
  RETURN_IF_ERROR(read.status());
  return std::string_view(plain_input_);
}

}  // namespace sixfold::txn
