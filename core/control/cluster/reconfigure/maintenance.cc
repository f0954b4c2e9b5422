#include "core/control/cluster/reconfigure/maintenance.h"

#include <fmt/ranges.h>

#include "core/base/log.h"
#include "core/control/cluster/failover/election.h"

namespace sixfold::control {
namespace {

constexpr uint64_t kMaintenanceDrainMs = 60'000;  // Generous, because maintenance is not urgent.
constexpr uint64_t kWindowPollMs = 1'000;

/// These functions return an instance's keys in the control state.
std::string OldSettingsKey(const std::string& id) { return "settings/" + id; }
std::string LastTurnKey(const std::string& id) { return "maintenance/" + id; }

}  // namespace

Maintenance::Maintenance(const Clock& clock, const ClusterConfig& config, ControlState& state,
                         const InstanceList& instances, const Election& election, Reboot reboot)
    : clock_(clock),
      config_(config),
      state_(state),
      instances_(instances),
      election_(election),
      reboot_(std::move(reboot)) {}

void Maintenance::RecordOutdatedSettings() {
  for (const LocalInstance* const instance : instances_.local()) {
    if (!instance->running()) continue;
    const Status recorded =
        state_.Put(OldSettingsKey(instance->id()), std::to_string(instance->start_time()));
    if (!recorded.ok())
      log::Error("cannot record that {} needs a restart for new settings: {}", instance->id(),
                 MessageOf(recorded));
  }
}

std::vector<std::string> Maintenance::PendingChanges(const Instance& instance) const {
  std::vector<std::string> waiting = instance.pending_reboot();
  const auto recorded = state_.Get(OldSettingsKey(instance.id()));
  if (recorded.ok() && *recorded == std::to_string(instance.start_time()))
    waiting.push_back("settings");
  const InstanceConfig* const wanted = config_.FindInstance(instance.id());
  if (wanted != nullptr && instance.page() &&
      instance.page()->remote_reads.remote != config_.ReadsRemotely(*wanted))
    waiting.push_back("storage_access");
  return waiting;
}

bool Maintenance::TakeTurn(const std::string& id, const std::string& turn) {
  const auto last = state_.Get(LastTurnKey(id));
  if (last.ok() && *last == turn) return false;
  const Status recorded = last.ok() ? state_.Put(LastTurnKey(id), turn) : last.status();
  if (!recorded.ok())
    log::Error("maintenance: skipping the restart of {} because it cannot be recorded: {}", id,
               MessageOf(recorded));
  return recorded.ok();
}

void Maintenance::Poll(uint64_t now_ms) {
  if (!config_.maintenance_window || rebooting_ || !election_.settled() ||
      now_ms - polled_ms_ < kWindowPollMs)
    return;
  polled_ms_ = now_ms;
  const auto began_s = config_.maintenance_window->BeganAt(clock_.WallMicros() / 1'000'000);
  if (!began_s) return;
  const std::string turn = std::to_string(*began_s);
  std::vector<MaintainedInstance> instances;
  for (const auto& instance : instances_) {
    const auto last = state_.Get(LastTurnKey(instance->id()));
    instances.push_back({.id = instance->id(),
                         .writer = instance->id() == election_.topology().writer,
                         .ready = instance->ready(),
                         .needs_restart = !PendingChanges(*instance).empty(),
                         .had_turn = !last.ok() || *last == turn});
  }
  const auto next = NextTurn(instances);
  if (!next) return;
  // The restart is recorded first, so that an instance that fails to start is not retried forever.
  if (!TakeTurn(*next, turn)) return;
  log::Info("maintenance: restarting {} to apply {}", *next,
            fmt::join(PendingChanges(*instances_.Find(*next)), ", "));
  rebooting_ = true;
  reboot_(
      *next, kMaintenanceDrainMs, turn, [this, id = *next](const StatusOr<std::string>& answer) {
        rebooting_ = false;
        if (!answer.ok())
          log::Warning("maintenance: the restart of {} failed: {}", id, MessageOf(answer.status()));
      });
}

std::optional<std::string> NextTurn(const std::vector<MaintainedInstance>& instances) {
  std::optional<std::string> writer;
  std::optional<std::string> reader;
  for (const MaintainedInstance& instance : instances) {
    if (!instance.ready) return std::nullopt;
    if (!instance.needs_restart || instance.had_turn) continue;
    std::optional<std::string>& next = instance.writer ? writer : reader;
    if (!next) next = instance.id;
  }
  return reader ? reader : writer;
}

}  // namespace sixfold::control
