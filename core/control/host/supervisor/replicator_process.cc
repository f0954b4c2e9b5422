#include "core/control/host/supervisor/replicator_process.h"

#include <unistd.h>

#include <cerrno>
#include <fstream>
#include <iterator>

#include "core/base/disk/disk_guard.h"
#include "core/base/disk/replace_file.h"
#include "core/base/log.h"
#include "core/cluster/messages/command.h"

namespace sixfold::control {
namespace {

constexpr uint64_t kReplicatorStatusIntervalMs = 150;
constexpr uint64_t kReplicatorStatusTimeoutMs = 5'000;
constexpr uint64_t kReplicatorCommandTimeoutMs = 15'000;  // It gives up by itself after 10 s.
constexpr uint64_t kReplicatorRetryMs = 50;
constexpr uint64_t kReplicatorRefusalRetryMs = 1'000;

std::optional<topology::ReplicatorSettings> ReadReplicatorSettings(const std::string& data_dir) {
  std::ifstream file(topology::ReplicatorSettingsFile(data_dir));
  if (!file) return std::nullopt;
  const std::string text(std::istreambuf_iterator<char>(file), {});
  // A malformed file still means that the cluster is a member. Configure() replaces it.
  return topology::ReplicatorSettings::FromJson(text).value_or(topology::ReplicatorSettings());
}

StatusOr<topology::ReplicatorStatus> ParseReplicatorReply(const StatusOr<std::string>& reply) {
  return reply.ok() ? topology::ReplicatorStatus::FromJson(*reply) : reply.status();
}

}  // namespace

ReplicatorProcess::ReplicatorProcess(EventLoop& loop, const Clock& clock,
                                     const ClusterConfig& config, ProcessTable& table)
    : loop_(loop),
      clock_(clock),
      config_(config),
      child_(table.Add(ProcessKind::kReplicator, "",
                       {.started = [this](bool adopted) { reload_due_ = adopted; },
                        .ended = [this](const ProcessEnd&) { OnExit(); }})),
      settings_(ReadReplicatorSettings(config.data_dir)) {
  child_.AdoptIfRunning();
}

void ReplicatorProcess::Poll(bool on_this_host) {
  child_.SetWanted(on_this_host && settings_.has_value());
  if (child_.stopping()) return OnExit();
  if (child_.running() && !status_call_.active() && clock_.MonotonicMillis() >= next_status_ms_)
    RequestStatus();
}

void ReplicatorProcess::OnExit() {
  status_.reset();
  status_call_ = {};
  command_call_ = {};
  completed_.clear();
  refusal_.clear();
}

Status ReplicatorProcess::Configure(const std::optional<topology::ReplicatorSettings>& settings) {
  if (settings == settings_) return OkStatus();
  const std::string path = topology::ReplicatorSettingsFile(config_.data_dir);
  if (settings) {
    RETURN_IF_ERROR(ReplaceFile(path, settings->ToJson()));
  } else {
    RETURN_IF_ERROR(RemovePath(path).status());
    RETURN_IF_ERROR(SyncDirectory(config_.data_dir));
  }
  settings_ = settings;
  reload_due_ = true;
  status_call_ = {};
  next_status_ms_ = 0;
  return OkStatus();
}

Status ReplicatorProcess::CheckNotSeeding() const {
  if (!health_.unseeded && (!status_ || status_->state != "seeding")) return OkStatus();
  return FailedPrecondition(
      "cluster {} is copying the rows of its primary; wait until `sixfoldctl global show` shows "
      "it as streaming",
      config_.id);
}

void ReplicatorProcess::RequestStatus() {
  const bool settled = status_ && status_->state != "starting";
  next_status_ms_ = clock_.MonotonicMillis() + (settled ? kReplicatorStatusIntervalMs : 0);
  status_call_ = Call::OnSocket(loop_, topology::ReplicatorSocket(config_.data_dir),
                                reload_due_ ? EncodeCommand(messages::ReloadCommand{})
                                            : EncodeCommand(messages::StatusCommand{}),
                                kReplicatorStatusTimeoutMs, [this](const auto& reply) {
                                  const auto status = ParseReplicatorReply(reply);
                                  if (!status.ok()) return status_.reset();
                                  reload_due_ = false;
                                  OnReply(*status);
                                });
}

void ReplicatorProcess::OnReply(const topology::ReplicatorStatus& status) {
  const bool changed = !status_ || status_->state != status.state || status_->role != status.role ||
                       status_->generation != status.generation;
  status_ = status;
  if (changed && observer_) observer_();
}

void ReplicatorProcess::Command(const std::string& request) {
  const bool repeated = request == command_;
  if (reload_due_ ||
      (repeated && (command_call_.active() || clock_.MonotonicMillis() < retry_command_ms_)))
    return;
  if (!repeated) {
    log::Info("cluster {}: sending {} to the replicator", config_.id, request);
    refusal_.clear();
  }
  command_ = request;
  completed_.clear();
  const auto answered = [this](const StatusOr<std::string>& reply) {
    const auto status = ParseReplicatorReply(reply);
    const bool refused = !status.ok() && !absl::IsUnavailable(status.status()) &&
                         !absl::IsDeadlineExceeded(status.status());
    refusal_ = refused ? MessageOf(status.status()) : "";
    retry_command_ms_ =
        clock_.MonotonicMillis() + (refused ? kReplicatorRefusalRetryMs : kReplicatorRetryMs);
    if (!status.ok()) return;
    completed_ = command_;
    status_call_ = {};  // Its reply may be older than this one.
    OnReply(*status);
  };
  command_call_ = Call::OnSocket(loop_, topology::ReplicatorSocket(config_.data_dir), request,
                                 kReplicatorCommandTimeoutMs, answered);
}

}  // namespace sixfold::control
