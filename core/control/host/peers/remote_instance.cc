#include "core/control/host/peers/remote_instance.h"

#include "core/base/log.h"

namespace sixfold::control {

void RemoteInstance::Poll(uint64_t) {
  probe_result_ = prober_.result(id());
  page_.reset();
  hung_ = backtracking_ = false;
  process_ = {};
  cpu_time_.reset();
  running_ = !watch_.unreachable(host_);
  const HostReport* const report = watch_.report(host_);
  if (report == nullptr) return;
  const auto found = report->instances.find(id());
  backtracking_ = found != report->instances.end() && found->second.backtracking;
  running_ = found != report->instances.end() && found->second.process.pid != 0;
  if (!running_) return;
  process_ = found->second.process;
  page_ = found->second.page;
  hung_ = found->second.hung;
  super_read_only_ = found->second.super_read_only;
  standby_ = found->second.standby;
  cpu_time_ = found->second.cpu_time;
  pending_reboot_ = found->second.pending_reboot;
  Mirror();
}

void RemoteInstance::Mirror() {
  if (!page_ || seen_ms() == mirrored_ms_) return;
  if (mirror_ == nullptr) {
    auto made = topology::InstanceStatusWriter::Create(page_path_, id(), "");
    if (!made.ok())
      return log::Error("cannot create the status page of remote instance {}: {}", id(),
                        MessageOf(made.status()));
    mirror_ = std::move(*made);
    mirror_->page().pid.store(0);
  }
  mirrored_ms_ = seen_ms();
  topology::InstanceStatusPage& page = mirror_->page();
  mirror_->SetRole(page_->role);
  mirror_->SetState(hung_ ? topology::InstanceState::kStarting : page_->state);
  page.epoch.store(page_->epoch);
  page.sessions.store(page_->sessions);
  page.replica_lag_us.store(page_->replica_lag_us);
  page.durable_lsn.store(page_->durable_lsn);
  page.applied_lsn.store(page_->applied_lsn);
  page.updated_ns.store(clock_.MonotonicNanos());
}

Call RemoteInstance::SendRequest(std::string_view request, uint64_t timeout_ms, Call::Done done) {
  return links_.SendRequest(host_, id(), request, timeout_ms, std::move(done));
}

}  // namespace sixfold::control
