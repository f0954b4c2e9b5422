#include "core/control/host/disks/disk_task.h"

#include <algorithm>
#include <filesystem>

#include "core/cluster/messages/storage_commands.h"
#include "core/control/store/spec/host_edits.h"

namespace sixfold::control {
namespace {

constexpr uint64_t kListClustersTimeoutMs = 10'000;
constexpr uint64_t kDiskStepUs = 200'000;

/// Returns the clusters that were created at run time and have a directory on the mount.
StatusOr<std::vector<std::string>> OtherClustersOn(const std::string& path) {
  std::vector<std::string> ids;
  std::error_code error;
  for (const auto& entry : std::filesystem::directory_iterator(path + "/clusters", error)) {
    if (!std::filesystem::is_empty(entry.path(), error)) ids.push_back(entry.path().filename());
  }
  std::ranges::sort(ids);
  return ids;
}

}  // namespace

DiskTask::DiskTask(const Dependencies& dependencies, OperationContext& context, bool adding)
    : dependencies_(dependencies),
      context_(context),
      request_(context.record().ParametersAs<DiskRequest>()),
      adding_(adding) {
  const std::vector<AzConfig>& azs = dependencies.config.azs;
  az_index_ =
      static_cast<size_t>(std::ranges::find(azs, request_.az, &AzConfig::name) - azs.begin());
}

bool DiskTask::listed() const { return std::ranges::contains(az().mounts, request_.path); }

const DiskStatus* DiskTask::disk() const {
  const auto& status = dependencies_.storage.monitor().last(az_index_);
  return status ? status->FindDisk(request_.path) : nullptr;
}

Status DiskTask::CheckCancellable() const {
  if (adding_ || cancelled_ || (!request_.force && listed())) return OkStatus();
  return FailedPrecondition("mount {} has already been given up", request_.path);
}

void DiskTask::Cancel() {
  if (adding_ && request_.was_listed) return context_.Finish(OperationCancelled());
  cancelled_ = true;
  adding_ = !adding_;
  if (!running_) Schedule();
}

void DiskTask::Schedule() {
  running_ = true;
  timer_ = dependencies_.loop.After(kDiskStepUs, [this] {
    dependencies_.storage.monitor().Refresh(lifetime_.Guard([this] { Step(); }));
  });
}

void DiskTask::Step() {
  if (az_index_ == dependencies_.config.azs.size())
    return context_.Finish(NotFound("the cluster no longer has an AZ {}", request_.az));
  if (!dependencies_.storage.monitor().answers(az_index_))
    return Wait("waiting for the storage daemon", 0, 0);
  if (!failure_.ok()) return listed() ? EditConfig(false) : context_.Finish(failure_);
  adding_ ? StepAdd() : StepRemove();
}

void DiskTask::StepAdd() {
  // A clone lacks the mounts that are added after it has begun, and could not share their groups.
  if (!listed() && dependencies_.is_being_cloned())
    return Wait("waiting for a clone to be created", 0, 0);
  if (!listed()) return EditConfig(true);
  if (!labelled_) return Send("add", &labelled_);
  const DiskStatus* const added = disk();
  if (cancelled_ || (added != nullptr && added->state == "ok" && added->settled)) return Finish();
  if (added == nullptr || !added->reason.empty())
    return Wait(added == nullptr ? "waiting for the storage daemon" : added->reason, 0, 0);
  // The mounts of a copy end up with about equal shares, if their disks are of equal size.
  uint64_t bytes = 0, mounts = 0;
  for (const DiskStatus& other : dependencies_.storage.monitor().last(az_index_)->disks) {
    if (other.copies != added->copies) continue;
    bytes += other.bytes;
    ++mounts;
  }
  Wait("rebalancing", added->bytes, std::max(added->bytes, bytes / mounts));
}

void DiskTask::StepRemove() {
  if (!listed()) return forgotten_ ? Finish() : Send("forget", &forgotten_);
  const DiskStatus* const removed = disk();
  if (removed == nullptr || removed->state == "drained" || removed->state == "empty")
    return EditConfig(false);
  if (removed->state == "missing") return Send(request_.force ? "abandon" : "drain", nullptr);
  if (removed->state == "ok") return Send("drain", nullptr);
  bytes_at_start_ = std::max(bytes_at_start_, removed->bytes);
  if (!removed->reason.empty()) return Wait(removed->reason, 0, 0);
  Wait("moving protection groups", bytes_at_start_ - removed->bytes, bytes_at_start_);
}

void DiskTask::Send(std::string_view action, bool* sent) {
  const messages::DiskCommand command{std::string(action), request_.path};
  dependencies_.storage.Send(az_index_, EncodeCommand(command),
                             lifetime_.Guard([this, sent](const StatusOr<std::string>& reply) {
                               const Status status = messages::ParseStorageOutcome(reply);
                               if (sent != nullptr) *sent = status.ok();
                               Continue(status);
                             }));
}

void DiskTask::EditConfig(bool add) {
  const auto edit = [add, index = az_index_, path = request_.path](ClusterSpec& spec,
                                                                   const ClusterConfig& cluster) {
    SetMountListed(spec, cluster.azs[index], path, add);
    return OkStatus();
  };
  dependencies_.editor.Edit(edit, {},
                            lifetime_.Guard([this](const StatusOr<ChangeSummary>& summary) {
                              Continue(summary.status());
                            }));
}

void DiskTask::Continue(const Status& status) {
  if (status.ok()) return Schedule();
  if (absl::IsUnavailable(status)) return Wait(std::string(MessageOf(status)), 0, 0);
  Fail(status);
}

void DiskTask::Fail(const Status& status) {
  if (!failure_.ok()) {
    return context_.Finish(MakeStatus(failure_.code(),
                                      "{}. The mount remains in the configuration: {}",
                                      MessageOf(failure_), MessageOf(status)));
  }
  if (request_.was_listed || labelled_ || !listed()) return context_.Finish(status);
  failure_ = status;
  Schedule();
}

void DiskTask::Wait(const std::string& phase, uint64_t done, uint64_t total) {
  context_.ReportProgress({phase, done, total});
  Schedule();
}

void DiskTask::Finish() {
  if (cancelled_) return context_.Finish(OperationCancelled());
  const auto finish = [this](const char* key, const nlohmann::ordered_json& value) {
    context_.Finish(JsonObject::Of({{"az", request_.az}, {"path", request_.path}, {key, value}}));
  };
  if (adding_) return finish("groups", disk() != nullptr ? disk()->groups : 0);
  listing_.Run("the mount was removed, but the search for other clusters on it",
               kListClustersTimeoutMs, std::bind_front(OtherClustersOn, request_.path),
               [this, finish](const auto& ids) {
                 ids.ok() ? finish("other_clusters", *ids) : context_.Finish(ids.status());
               });
}

}  // namespace sixfold::control
