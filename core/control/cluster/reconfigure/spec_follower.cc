#include "core/control/cluster/reconfigure/spec_follower.h"

#include "core/base/disk/text_file.h"
#include "core/base/log.h"
#include "core/control/store/spec/host_record.h"

namespace sixfold::control {
namespace {

constexpr uint64_t kSpecRetryMs = 1'000;

}  // namespace

StatusOr<SpecCatalog::Cluster> SpecFollower::Latest() const {
  if (!parts_.specs.store().known()) return Unavailable("the store has not been read yet");
  ASSIGN_OR_RETURN(SpecCatalog::Cluster latest, parts_.specs.Find(parts_.config.id));
  if (latest->stored.volume == volume_) return latest;
  return NotFound("cluster {} has been deleted", parts_.config.id);
}

void SpecFollower::Poll(uint64_t now_ms) {
  if (applied_ != nullptr) mounts_.Poll(*applied_, now_ms);
  if (!waiting_.empty() || !parts_.specs.store().known() ||
      (!problem_.empty() && now_ms < retry_ms_))
    return;
  retry_ms_ = now_ms + kSpecRetryMs;
  const auto latest = Latest();
  if (latest.ok() && *latest != applied_ && MovesProcesses(parts_.config, (*latest)->config)) {
    problem_ = "sixfoldd is restarting, because processes move between hosts";
    return parts_.restart_daemon();
  }
  // The processes have usually been started with this spec.
  if (applied_ == nullptr && latest.ok() && !parts_.reconfigurer.has_unfinished_change() &&
      ReadTextFile(parts_.config.AppliedConfigFile()).value_or("") == (*latest)->text &&
      PublishTrustedHosts(parts_.config, parts_.specs.store()).ok())
    SetApplied(*latest);
  if (!latest.ok() || *latest != applied_) CatchUp([](const auto&) {});
}

void SpecFollower::CatchUp(ChangeCallback done) {
  waiting_.push_back(std::move(done));
  if (waiting_.size() == 1) ApplyLatest();
}

void SpecFollower::ApplyLatest() {
  const auto latest = Latest();
  if (!latest.ok()) return Finish(latest.status());
  if (*latest == applied_) return Finish(ChangeSummary());
  parts_.before_change();
  parts_.reconfigurer.Apply(*latest, [this, latest](StatusOr<ChangeSummary> summary) {
    if (!summary.ok()) return Finish(std::move(summary));
    const Status trusted = PublishTrustedHosts(parts_.config, parts_.specs.store());
    parts_.peers.SyncHosts();
    if (!trusted.ok()) return Finish(trusted);
    SetApplied(*latest);
    Finish(std::move(summary));
  });
}

void SpecFollower::SetApplied(const SpecCatalog::Cluster& cluster) {
  applied_ = cluster;
  if (const Status published = PublishSpecForBackup(*cluster); !published.ok())
    log::Warning("the backup keeps the previous configuration: {}", MessageOf(published));
}

void SpecFollower::Finish(StatusOr<ChangeSummary> summary) {
  if (std::exchange(problem_, MessageOf(summary.status())) != problem_ && !summary.ok()) {
    const std::string& host = parts_.config.this_host;
    const std::string text = fmt::format("The stored configuration is not in effect{}: {}.",
                                         host.empty() ? "" : " on host " + host, problem_);
    log::Warning("cluster {}: {}", parts_.config.id, text);
    parts_.events.RecordCluster(parts_.config.id, EventCategory::kFailure, text,
                                EventScope::kThisHost);
  }
  const ChangeCallback done = std::move(waiting_.front());
  waiting_.pop_front();
  const bool more = !waiting_.empty();
  done(std::move(summary));
  if (more) ApplyLatest();
}

RevisionReport SpecFollower::report() const {
  return {applied_ != nullptr ? applied_->generation : 0, problem_};
}

}  // namespace sixfold::control
