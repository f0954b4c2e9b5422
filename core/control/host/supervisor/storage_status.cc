#include "core/control/host/supervisor/storage_status.h"

#include <algorithm>
#include <tuple>

#include "core/base/json_text.h"
#include "core/cluster/messages/command.h"

namespace sixfold::control {

namespace {

constexpr uint64_t kStorageFastPollMs = 20;
constexpr uint64_t kStorageSlowPollMs = 1'000;
constexpr uint64_t kRefreshTimeoutMs = 300;
constexpr uint64_t kStatusTimeoutMs = 1'000;

}  // namespace

StatusOr<StorageStatus> ParseStorageStatus(const StatusOr<std::string>& reply) try {
  RETURN_IF_ERROR(reply.status());
  const auto json = ParseJsonText(*reply);
  if (!json.value("ok", true)) return Unavailable("{}", json.value("error", "no reason given"));
  auto status = json.get<StorageStatus>();
  for (const PlacedNodeStatus& node : status.placement.nodes)
    if (node.az == status.az && node.name != node.az) status.bytes += node.bytes;
  return status;
} catch (const nlohmann::json::exception& error) {
  return InvalidArgument("storage status: {}", error.what());
}

bool IsNewer(const StorageStatus& status, const StorageStatus& other) {
  // An AZ without a usable base store knows nothing about the size of the volume.
  const auto order = [](const StorageStatus& az) {
    return std::tuple(az.groups != 0, az.group_changes, az.vdl);
  };
  return order(status) > order(other);
}

StorageMonitor::StorageMonitor(EventLoop& loop, const Clock& clock, const ClusterConfig& config,
                               Sender sender, Observer observer)
    : loop_(loop),
      clock_(clock),
      config_(config),
      sender_(std::move(sender)),
      observer_(std::move(observer)),
      azs_(config.azs.size()) {}

void StorageMonitor::Poll() {
  const uint64_t now_ms = clock_.MonotonicMillis();
  const uint64_t period_ms = AllAnswer() ? kStorageSlowPollMs : kStorageFastPollMs;
  for (size_t i = 0; i < azs_.size(); ++i)
    if (!azs_[i].call.active() && now_ms - azs_[i].sent_ms >= period_ms) RequestStatus(i);
}

void StorageMonitor::RequestStatus(size_t az_index) {
  Az& az = azs_[az_index];
  az.sent_ms = clock_.MonotonicMillis();
  az.call = sender_(config_.azs[az_index], EncodeCommand(messages::StatusCommand{}),
                    kStatusTimeoutMs, [this, az_index](StatusOr<std::string> reply) {
                      Az& answered = azs_[az_index];
                      auto status = ParseStorageStatus(reply);
                      answered.answers = status.ok();
                      observer_(az_index, status);
                      if (status.ok()) {
                        answered.last = std::move(*status);
                        answered.last_reply = std::move(*reply);
                      }
                      EndRefreshIfComplete();
                    });
}

void StorageMonitor::Refresh(std::function<void()> done) {
  refresh_callbacks_.push_back(std::move(done));
  for (size_t i = 0; i < azs_.size(); ++i)
    if (!azs_[i].call.active()) RequestStatus(i);
  if (!refresh_timeout_.active())
    refresh_timeout_ = loop_.After(kRefreshTimeoutMs * 1000, [this] { EndRefresh(); });
}

void StorageMonitor::EndRefreshIfComplete() {
  for (const Az& az : azs_)
    if (az.call.active()) return;
  EndRefresh();
}

void StorageMonitor::EndRefresh() {
  refresh_timeout_.Cancel();
  for (const auto& done : std::exchange(refresh_callbacks_, {})) done();
}

void StorageMonitor::Forget(size_t az_index) {
  azs_[az_index].call = {};
  azs_[az_index].answers = false;
  observer_(az_index, Unavailable("its process exited"));
  EndRefreshIfComplete();
}

std::vector<std::string> StorageMonitor::SaveReplies() const {
  std::vector<std::string> replies;
  for (const Az& az : azs_) replies.push_back(az.last_reply);
  return replies;
}

void StorageMonitor::RestoreReplies(const std::vector<std::string>& replies) {
  for (size_t i = 0; i < std::min(azs_.size(), replies.size()); ++i)
    if (auto status = ParseStorageStatus(replies[i]); status.ok())
      azs_[i].last = *std::move(status);
}

const StorageStatus* StorageMonitor::Newest() const {
  const StorageStatus* newest = nullptr;
  for (const Az& az : azs_)
    if (az.last && (newest == nullptr || IsNewer(*az.last, *newest))) newest = &*az.last;
  return newest;
}

bool StorageMonitor::AllAnswer() const {
  return std::all_of(azs_.begin(), azs_.end(), [](const Az& az) { return az.answers; });
}

}  // namespace sixfold::control
