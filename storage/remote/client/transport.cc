#include "storage/remote/client/transport.h"

#include <unistd.h>

#include "core/base/mutex.h"

namespace sixfold::storage::remote {
namespace {

constexpr uint64_t kChannelIntervalUs = 80'000;
constexpr size_t kMaxIdleConnections = 64;
constexpr size_t kMaxReplyBytes = size_t{1} << 31;

/// Gives each call a connection of its own, from a pool. A connection whose call has failed is
/// closed, so a late reply can never be taken for that of another request.
class SocketChannel final : public Channel {
 public:
  SocketChannel(std::string address, const TlsIdentity* tls)
      : address_(std::move(address)), tls_(tls) {}

  StatusOr<ReplyType> Call(RequestType type, std::string_view request, std::string* reply,
                           KeepWaiting keep_waiting) override {
    if (std::unique_ptr<BlockingConnection> idle = TakeIdle()) {
      StatusOr<ReplyType> result = CallOn(std::move(idle), type, request, reply, keep_waiting);
      if (!absl::IsUnavailable(result.status())) return result;
      CloseIdle();  // The server may have restarted since they were last used.
    }
    ASSIGN_OR_RETURN(auto connection,
                     BlockingConnection::Connect(address_, tls_, kChannelIntervalUs, keep_waiting));
    return CallOn(std::move(connection), type, request, reply, keep_waiting);
  }

 private:
  StatusOr<ReplyType> CallOn(std::unique_ptr<BlockingConnection> connection, RequestType type,
                             std::string_view request, std::string* reply,
                             KeepWaiting keep_waiting) {
    RETURN_IF_ERROR(connection->Send(static_cast<uint16_t>(type), request, keep_waiting));
    ASSIGN_OR_RETURN(const uint16_t reply_type,
                     connection->Receive(reply, kMaxReplyBytes, keep_waiting));
    MutexLock lock(mutex_);
    if (idle_.size() < kMaxIdleConnections) idle_.push_back(std::move(connection));
    return static_cast<ReplyType>(reply_type);
  }

  std::unique_ptr<BlockingConnection> TakeIdle() {
    MutexLock lock(mutex_);
    if (idle_.empty()) return nullptr;
    std::unique_ptr<BlockingConnection> connection = std::move(idle_.back());
    idle_.pop_back();
    return connection;
  }

  void CloseIdle() {
    MutexLock lock(mutex_);
    idle_.clear();
  }

  const std::string address_;
  const TlsIdentity* const tls_;
  Mutex mutex_;
  std::vector<std::unique_ptr<BlockingConnection>> idle_ ABSL_GUARDED_BY(mutex_);
};

class SocketTransport final : public Transport {
 public:
  explicit SocketTransport(const TlsIdentity* tls) : tls_(tls) {}

  std::unique_ptr<Channel> OpenChannel(const std::string& address) override {
    return std::make_unique<SocketChannel>(address, tls_);
  }
  void Sleep(uint64_t duration_us) override { usleep(static_cast<useconds_t>(duration_us)); }
  const Clock& clock() const override { return clock_; }
  Random& random() override { return random_; }

 private:
  const TlsIdentity* const tls_;
  const SystemClock clock_{};
  SystemRandom random_;
};

}  // namespace

std::unique_ptr<Transport> MakeSocketTransport(const TlsIdentity* tls) {
  return std::make_unique<SocketTransport>(tls);
}

}  // namespace sixfold::storage::remote
