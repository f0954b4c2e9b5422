#include "core/control/host/supervisor/storage_status.h"

#include <algorithm>
#include <nlohmann/json.hpp>
#include <tuple>

#include "core/base/json_text.h"

namespace sixfold::control {

using Json = nlohmann::json;

namespace {

constexpr uint64_t kStorageFastPollMs = 20;
constexpr uint64_t kStorageSlowPollMs = 1'000;
constexpr uint64_t kRefreshTimeoutMs = 300;
constexpr uint64_t kStatusTimeoutMs = 1'000;

/// Returns a number that is encoded as a JSON number or a string of digits, and 0 for anything
/// else.
uint64_t NumberOf(const Json& json) {
  if (json.is_number_unsigned()) return json.get<uint64_t>();
  if (json.is_string()) return std::strtoull(json.get<std::string>().c_str(), nullptr, 10);
  return 0;
}

DiskStatus ParseDiskStatus(const Json& json) {
  return {.path = json.at("path"),
          .state = json.at("state"),
          .reason = json.at("reason"),
          .holds_log = json.at("holds_log"),
          .copies = json.at("copies"),
          .settled = json.at("settled"),
          .groups = NumberOf(json.at("groups")),
          .bytes = NumberOf(json.at("bytes")),
          .available_bytes = NumberOf(json.at("available_bytes")),
          .total_bytes = NumberOf(json.at("total_bytes"))};
}

}  // namespace

const DiskStatus* StorageStatus::FindDisk(const std::string& path) const {
  const auto found = std::ranges::find(disks, path, &DiskStatus::path);
  return found == disks.end() ? nullptr : &*found;
}

StatusOr<StorageStatus> ParseStorageStatus(std::string_view text) {
  const Json json = TryParseJsonText(text);
  if (!json.is_object()) return InvalidArgument("storage status: not a JSON object");
  if (json.contains("ok") && json["ok"] == false)
    return Unavailable("{}", json.value("error", "no reason given"));
  try {
    StorageStatus status;
    status.az = json.at("az").get<std::string>();
    status.volume_id = json.at("volume_id").get<std::string>();
    status.epoch = NumberOf(json.at("epoch"));
    status.vdl = NumberOf(json.at("vdl"));
    status.bytes = NumberOf(json.at("bytes"));
    // A daemon that has not been restarted since an upgrade may omit the newer fields.
    if (json.contains("groups")) status.groups = NumberOf(json["groups"]);
    if (json.contains("group_changes")) status.group_changes = NumberOf(json["group_changes"]);
    if (const auto membership = json.find("membership"); membership != json.end()) {
      status.membership_epoch = NumberOf(membership->at("epoch"));
      status.membership_version = NumberOf(membership->at("version"));
      status.write_quorum = NumberOf(membership->at("write_quorum"));
    }
    status.readable = json.value("readable", true);
    status.apply_lag_ms = json.value("apply_lag_ms", uint64_t{0});
    status.apply_stalled_ms = json.value("apply_stalled_ms", uint64_t{0});
    status.backpressure_ms = json.value("backpressure_ms", uint64_t{0});
    status.apply_error = json.value("apply_error", "");
    status.warnings = json.value("warnings", std::vector<std::string>());
    status.moved_bytes = json.value("moved_bytes", uint64_t{0});
    status.moved_groups = json.value("moved_groups", uint64_t{0});
    status.placement = PlacementStatus::Parse(json.value("placement", Json()));
    for (const PlacedNodeStatus& node : status.placement.nodes)
      if (node.az == status.az && node.name != node.az) status.bytes += node.bytes;
    for (const Json& entry : json.value("disks", Json::array()))
      status.disks.push_back(ParseDiskStatus(entry));
    for (const Json& entry : json.at("copies")) {
      CopyStatus copy;
      copy.id = NumberOf(entry.at("id"));
      copy.az = entry.value("az", status.az);
      copy.path = entry.at("path").get<std::string>();
      copy.state = entry.at("state").get<std::string>();
      copy.reason = entry.value("reason", "");
      copy.member = entry.value("member", true);
      copy.log_only = entry.value("log_only", false);
      copy.log_full = entry.value("log_full", false);
      copy.durable_lsn = NumberOf(entry.at("durable_lsn"));
      copy.applied_lsn = NumberOf(entry.at("applied_lsn"));
      if (entry.contains("base_lsn")) copy.base_lsn = NumberOf(entry["base_lsn"]);
      if (entry.contains("corruptions_found"))
        copy.corruptions_found = NumberOf(entry["corruptions_found"]);
      if (entry.contains("corruptions_repaired"))
        copy.corruptions_repaired = NumberOf(entry["corruptions_repaired"]);
      if (entry.contains("shared_bytes")) copy.shared_bytes = NumberOf(entry["shared_bytes"]);
      if (entry.contains("private_bytes")) copy.private_bytes = NumberOf(entry["private_bytes"]);
      status.copies.push_back(std::move(copy));
    }
    return status;
  } catch (const Json::exception& error) {
    return InvalidArgument("storage status: {}", error.what());
  }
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
  az.call = sender_(config_.azs[az_index], R"({"cmd":"status"})", kStatusTimeoutMs,
                    [this, az_index](StatusOr<std::string> reply) {
                      Az& answered = azs_[az_index];
                      auto status = reply.ok() ? ParseStorageStatus(*reply)
                                               : StatusOr<StorageStatus>(reply.status());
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
