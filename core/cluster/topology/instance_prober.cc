#include "core/cluster/topology/instance_prober.h"

#include <sys/socket.h>

#include <algorithm>
#include <utility>

#include "core/base/net/socket_address.h"
#include "core/base/runtime/blocking_calls.h"
#include "core/cluster/topology/instance_status_json.h"

namespace sixfold::topology {
namespace {

constexpr uint64_t kWriterProbeIntervalMs = 100;
constexpr uint64_t kMinReaderProbeIntervalMs = 500;
constexpr uint64_t kWriterSearchMs = 10'000;
constexpr uint64_t kStatusProbeTimeoutUs = 2'000'000;
constexpr uint64_t kResolveAgainMs = 5'000;
/// An answer exceeds the usual MTU, and thereby reveals a path that loses large packets.
constexpr size_t kMinProbeAnswerBytes = 2048;
constexpr size_t kMaxProbeAnswerBytes = 16 << 10;

struct ProbeAnswer {
  std::string cluster;
  std::string instance;
  InstanceStatus status;
};
JSON_STRUCT(ProbeAnswer) { JSON_REQUIRED(cluster, instance, status); }

}  // namespace

std::string EncodeProbeAnswer(const std::string& cluster, const InstanceStatus& status) {
  return fmt::format("{:<{}}", EncodeStruct(ProbeAnswer{cluster, status.instance, status}),
                     kMinProbeAnswerBytes);
}

/// Probes one instance, with one connection at a time.
class InstanceProber::Target {
 public:
  Target(InstanceProber& owner, const Member& member)
      : owner_(owner), id_(member.id), name_(member.mysql_address) {}

  const std::string& name() const { return name_; }
  const ProbeResult& result() const { return result_; }

  /// Starts a probe, unless one is under way or has begun after `since_ms`.
  void ProbeUnlessSince(uint64_t since_ms) {
    if (!result_.status && resolver_.idle() && now_ms() >= next_resolution_ms_) Resolve();
    if (!address_ || socket_.valid() || started_ms_ > since_ms) return;
    started_ms_ = now_ms();
    StatusOr<UniqueFd> socket = BeginConnect(*address_, name_);
    if (!socket.ok()) return result_.status.reset();
    socket_ = *std::move(socket);
    watch_ = owner_.loop_.WatchFd(socket_.get(), EventLoop::kWrite, [this](unsigned) { Send(); });
    timeout_ = owner_.loop_.After(kStatusProbeTimeoutUs, [this] { Finish(""); });
  }

 private:
  uint64_t now_ms() const { return owner_.clock_.MonotonicMillis(); }

  void Resolve() {
    next_resolution_ms_ = now_ms() + kResolveAgainMs;
    resolver_.Run("the resolution of " + name_, BlockingCalls::kNoTimeout,
                  std::bind_front(ParseSocketAddress, "tcp:" + name_),
                  [this](StatusOr<SocketAddress> address) {
                    if (address.ok()) address_ = *std::move(address);
                    ProbeUnlessSince(0);
                  });
  }

  void Send() {
    if (::send(socket_.get(), kStatusProbe.data(), kStatusProbe.size(), MSG_NOSIGNAL) < 0)
      return Finish("");
    watch_ = owner_.loop_.WatchFd(socket_.get(), EventLoop::kRead, [this](unsigned) { Receive(); });
  }

  void Receive() {
    char buffer[4096];
    ssize_t count = 0;
    while (received_.size() < kMaxProbeAnswerBytes &&
           (count = ::recv(socket_.get(), buffer, sizeof(buffer), 0)) > 0)
      received_.append(buffer, static_cast<size_t>(count));
    if (count >= 0 || errno != EAGAIN) Finish(count == 0 ? received_ : "");
  }

  void Finish(const std::string& text) {
    const auto answer = ParseStruct<ProbeAnswer>(text, "the answer");
    result_.status.reset();
    if (answer.ok() && answer->cluster == owner_.cluster_ && answer->instance == id_)
      result_ = {answer->status, started_ms_, NumericAddress(address_->storage, address_->length)};
    watch_.Cancel();
    timeout_.Cancel();
    // A reset leaves no socket in TIME_WAIT on either host.
    const linger reset{.l_onoff = 1, .l_linger = 0};
    ::setsockopt(socket_.get(), SOL_SOCKET, SO_LINGER, &reset, sizeof(reset));
    socket_.Reset();
    received_.clear();
    if (owner_.on_result_) owner_.on_result_();
  }

  InstanceProber& owner_;
  const std::string id_;
  const std::string name_;
  BlockingCalls resolver_{owner_.loop_};
  uint64_t next_resolution_ms_ = 0;
  std::optional<SocketAddress> address_;
  uint64_t started_ms_ = 0;
  UniqueFd socket_;
  EventLoop::Watch watch_;
  EventLoop::Watch timeout_;
  std::string received_;
  ProbeResult result_;
};

InstanceProber::InstanceProber(EventLoop& loop, const Clock& clock, std::string cluster,
                               std::function<void()> on_result)
    : loop_(loop), clock_(clock), cluster_(std::move(cluster)), on_result_(std::move(on_result)) {}

InstanceProber::~InstanceProber() = default;

const ProbeResult& InstanceProber::result(const std::string& id) const {
  const auto target = targets_.find(id);
  return target == targets_.end() ? no_result_ : target->second->result();
}

void InstanceProber::Poll(const Topology& record) {
  const uint64_t now_ms = clock_.MonotonicMillis();
  const std::pair version(record.epoch, record.revision);
  if (std::exchange(version_, version) != version) changed_ms_ = now_ms;
  std::erase_if(targets_, [&](const auto& entry) {
    const Member* const member = record.Find(entry.first);
    return member == nullptr || member->mysql_address != entry.second->name();
  });

  const Member* const writer = record.Find(record.writer);
  if (writer != nullptr && writer->local && writer->state == MemberState::kUp)
    writer_answered_ms_ = now_ms;
  if (const ProbeResult& last = result(record.writer);
      last.status && last.status->serves_as_writer())
    writer_answered_ms_ = last.answered_ms;
  const uint64_t missed_ms = now_ms - writer_answered_ms_;
  const bool searches = missed_ms > 2 * kWriterProbeIntervalMs && missed_ms < kWriterSearchMs;
  const uint64_t reader_interval_ms =
      std::max(kMinReaderProbeIntervalMs, kWriterProbeIntervalMs * targets_.size());

  for (const Member& member : record.members) {
    if (member.local) continue;
    std::unique_ptr<Target>& target = targets_[member.id];
    if (target == nullptr) target = std::make_unique<Target>(*this, member);
    const uint64_t interval_ms =
        searches || &member == writer ? kWriterProbeIntervalMs : reader_interval_ms;
    target->ProbeUnlessSince(std::max(changed_ms_, now_ms - std::min(now_ms, interval_ms)));
  }
}

}  // namespace sixfold::topology
