#include "core/base/net/posix_network.h"

#include <arpa/inet.h>
#include <sys/socket.h>

#include "core/base/check.h"
#include "core/base/log.h"
#include "core/base/net/posix_connection.h"
#include "core/base/net/socket_address.h"
#include "core/base/net/tls_handshake.h"
#include "core/base/net/tls_identity.h"
#include "core/base/runtime/blocking_calls.h"
#include "core/base/unique_fd.h"

namespace sixfold {

namespace {

constexpr size_t kMaxHandshakes = 256;  // Concurrent TLS handshakes on one listener.
constexpr uint64_t kConnectTimeoutUs = 2'000'000;
constexpr uint64_t kRefusalLogIntervalMs = 1'000;

/// Returns true if the address has a host name, whose resolution may wait for a DNS server.
bool NeedsResolution(const std::string& text) {
  if (text.starts_with("unix:") || text.find('[') != text.npos) return false;
  const std::string without_port = text.substr(0, text.rfind(':'));
  const std::string host = without_port.substr(without_port.find_last_of(":@") + 1);
  in_addr address;
  return inet_pton(AF_INET, host.c_str(), &address) != 1;
}

class PosixListener final : public Listener {
 public:
  /// `tls` is null if the listener accepts unencrypted connections.
  PosixListener(EventLoop& loop, UniqueFd fd, std::string address, const TlsIdentity* tls,
                Network::OnAccept on_accept)
      : loop_(loop),
        fd_(std::move(fd)),
        address_(std::move(address)),
        tls_(tls),
        on_accept_(std::move(on_accept)) {
    watch_ = loop_.WatchFd(fd_.get(), EventLoop::kRead, [this](unsigned) { Accept(); });
  }
  std::string address() const override { return address_; }

 private:
  void Accept() {
    for (;;) {
      sockaddr_storage peer{};
      socklen_t length = sizeof(peer);
      UniqueFd client(accept4(fd_.get(), reinterpret_cast<sockaddr*>(&peer), &length,
                              SOCK_NONBLOCK | SOCK_CLOEXEC));
      if (!client.valid()) return;
      SetSocketOptions(client.get(), address_.starts_with("unix:") ? AF_UNIX : AF_INET);
      if (tls_ == nullptr) {
        on_accept_(MakePosixConnection(loop_, std::move(client), nullptr));
      } else {
        // Drop the oldest handshake, so that idle peers cannot lock out the cluster's hosts.
        if (handshakes_.size() >= kMaxHandshakes) handshakes_.erase(handshakes_.begin());
        StartHandshake(std::move(client), NumericAddress(peer, length));
      }
    }
  }

  void StartHandshake(UniqueFd client, std::string peer) {
    const uint64_t id = next_handshake_++;
    handshakes_[id] = std::make_unique<TlsHandshake>(
        loop_, std::move(client), TlsStream::Accept(*tls_),
        [this, id, peer = std::move(peer)](const Status& status) {
          const auto handshake = std::move(handshakes_.extract(id).mapped());
          if (!status.ok()) return refusals_.Record(peer, status);
          on_accept_(MakePosixConnection(loop_, handshake->TakeFd(), handshake->TakeStream()));
        });
  }

  EventLoop& loop_;
  UniqueFd fd_;
  std::string address_;
  const TlsIdentity* const tls_;
  Network::OnAccept on_accept_;
  RefusalLog refusals_;
  std::map<uint64_t, std::unique_ptr<TlsHandshake>> handshakes_;
  uint64_t next_handshake_ = 1;
  EventLoop::Watch watch_;
};

}  // namespace

void RefusalLog::Record(const std::string& peer, const Status& reason) {
  const uint64_t now_ms = clock_.MonotonicMillis();
  if (logged_ms_ != 0 && now_ms - logged_ms_ < kRefusalLogIntervalMs) {
    ++suppressed_;
    return;
  }
  logged_ms_ = now_ms;
  const uint64_t suppressed = std::exchange(suppressed_, 0);
  log::Warning(
      "refused {}: {}{}", peer, MessageOf(reason),
      suppressed == 0 ? "" : fmt::format(" ({} earlier refusals were not logged)", suppressed));
}

/// Establishes one outgoing connection: the socket connect and, for TLS, the handshake.
class PosixNetwork::Attempt {
 public:
  using Finished = std::function<void(StatusOr<std::unique_ptr<Connection>>)>;

  Attempt(PosixNetwork& network, std::string text, Finished finished)
      : network_(network), text_(std::move(text)), finished_(std::move(finished)) {
    if (NeedsResolution(text_)) {
      // The resolver has its own timeout. A shorter one would let retries accumulate threads.
      resolver_.Run("the resolution of " + text_, BlockingCalls::kNoTimeout,
                    std::bind_front(ParseSocketAddress, text_),
                    std::bind_front(&Attempt::Resolved, this));
    } else {
      Resolved(ParseSocketAddress(text_));
    }
  }

 private:
  void Resolved(StatusOr<SocketAddress> address) {
    if (const Status begun = address.ok() ? Begin(*address) : address.status(); !begun.ok()) {
      watch_ = network_.loop_.After(0, [this, begun] { Finish(begun); });
      return;
    }
    watch_ =
        network_.loop_.WatchFd(fd_.get(), EventLoop::kWrite, [this](unsigned) { Connected(); });
    timeout_ = network_.loop_.After(kConnectTimeoutUs, [this] {
      Finish(DeadlineExceeded("connect to {}: timed out after {} s", text_,
                              kConnectTimeoutUs / 1'000'000));
    });
  }

  Status Begin(SocketAddress& address) {
    if (address.tls && network_.tls_ == nullptr)
      return FailedPrecondition("cannot connect to {}: no TLS certificate is configured", text_);
    if (address.tls && address.peer.empty())
      return InvalidArgument("address {} has no peer name; use tls:name@host:port", text_);
    tls_ = address.tls;
    peer_ = address.peer;
    ASSIGN_OR_RETURN(fd_, BeginConnect(address, text_));
    return OkStatus();
  }

  void Connected() {
    const EventLoop::Watch watch = std::move(watch_);
    timeout_.Cancel();
    int error = 0;
    socklen_t length = sizeof(error);
    getsockopt(fd_.get(), SOL_SOCKET, SO_ERROR, &error, &length);
    if (error != 0) return Finish(ErrnoStatus(error, fmt::format("connect to {}", text_)));
    if (!tls_) return Finish(MakePosixConnection(network_.loop_, std::move(fd_), nullptr));
    handshake_ = std::make_unique<TlsHandshake>(
        network_.loop_, std::move(fd_), TlsStream::Connect(*network_.tls_, peer_),
        [this](const Status& status) { OnHandshakeDone(status); });
  }

  void OnHandshakeDone(const Status& status) {
    const auto handshake = std::move(handshake_);
    if (!status.ok()) {
      network_.refusals_.Record(text_, status);
      return Finish(WithContext(status, text_));
    }
    Finish(MakePosixConnection(network_.loop_, handshake->TakeFd(), handshake->TakeStream()));
  }

  void Finish(StatusOr<std::unique_ptr<Connection>> connected) {
    const Finished finished = std::move(finished_);  // The callback destroys this attempt.
    finished(std::move(connected));
  }

  PosixNetwork& network_;
  const std::string text_;
  Finished finished_;
  BlockingCalls resolver_{network_.loop_};
  UniqueFd fd_;
  bool tls_ = false;
  std::string peer_;
  std::unique_ptr<TlsHandshake> handshake_;
  EventLoop::Watch watch_;
  EventLoop::Watch timeout_;
};

PosixNetwork::PosixNetwork(EventLoop& loop, const TlsIdentity* tls) : loop_(loop), tls_(tls) {}
PosixNetwork::~PosixNetwork() = default;

StatusOr<std::unique_ptr<Listener>> PosixNetwork::Listen(const std::string& text,
                                                         OnAccept on_accept) {
  ASSIGN_OR_RETURN(SocketAddress address, ParseSocketAddress(text));
  if (address.tls && tls_ == nullptr)
    return FailedPrecondition("cannot listen on {}: no TLS certificate is configured", text);
  ASSIGN_OR_RETURN(ListeningSocket socket, OpenListeningSocket(address, text));
  return std::make_unique<PosixListener>(loop_, std::move(socket.fd), std::move(socket.address),
                                         address.tls ? tls_ : nullptr, std::move(on_accept));
}

void PosixNetwork::Connect(const std::string& text, OnConnect on_connect) {
  const uint64_t id = next_attempt_++;
  attempts_[id] = std::make_unique<Attempt>(*this, text,
                                            [this, id, on_connect = std::move(on_connect)](
                                                StatusOr<std::unique_ptr<Connection>> connected) {
                                              const auto attempt =
                                                  std::move(attempts_.extract(id).mapped());
                                              on_connect(std::move(connected));
                                            });
}

}  // namespace sixfold
