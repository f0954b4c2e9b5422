#include "core/control/cluster/service/peer_request_handler.h"

#include "core/cluster/messages/peer_commands.h"
#include "core/control/cluster/backup/backup_monitor.h"
#include "core/control/cluster/failover/failover_coordinator.h"
#include "core/control/cluster/pause/pause_controller.h"
#include "core/control/cluster/reconfigure/maintenance.h"
#include "core/control/host/peers/topology_publisher.h"
#include "core/control/host/supervisor/supervisor.h"
#include "core/control/host/upgrade/cluster_upgrade.h"

namespace sixfold::control {

namespace {

ProcessReport ReportOf(const Supervised& child) {
  const ProcessIdentity identity = child.identity();
  return {identity.pid, identity.start_time, child.restarts()};
}

}  // namespace

void PeerRequestHandler::AddCommandsTo(PeerHosts& peers) {
  peers.AddCommand<messages::ReportCommand>([this](const auto&, const Call::Done& answer) {
    // Refresh the instances first. The requester assumes that the report is newer than its
    // request, and an older state might not show a newly promoted writer.
    const uint64_t now_ms = parts_.clock.MonotonicMillis();
    for (LocalInstance* const instance : parts_.supervisor.instances().local())
      instance->Poll(now_ms);
    answer(EncodeHostReport(MakeReport()));
  });
  peers.AddCommand<messages::FailoverCommand>([this](const auto& command, const auto& answer) {
    parts_.failover.election().FollowWriter(command.writer, Epoch(command.epoch));
    Failover(command.to, command.drain_timeout_ms, answer);
  });
  peers.AddCommand<messages::RebootCommand>([this](const auto& command, const auto& answer) {
    Reboot(command.instance, command.turn, command.drain_timeout_ms, answer);
  });
  peers.AddCommand<messages::KeepWriterCommand>([this](const auto& command, const auto& answer) {
    ReplyOnSuccess(answer, "{}")(parts_.failover.election().KeepWriter(command.instance));
  });
  peers.AddCommand<messages::NewWriterCommand>([this](const auto& command, const auto& answer) {
    parts_.failover.election().FollowWriter(command.instance, Epoch(command.epoch));
    answer("{}");
  });
}

HostReport PeerRequestHandler::MakeReport() const {
  HostReport report;
  report.host = parts_.config.this_host;
  report.is_leader = parts_.topology.store().is_leader();
  const auto& scaling = parts_.config.auto_scaling;
  const bool scales_by_cpu = scaling && scaling->metric == ScalingMetric::kCpu;
  for (const LocalInstance* const instance : parts_.supervisor.instances().local())
    report.instances[instance->id()] = {ReportOf(instance->process()),
                                        instance->hung(),
                                        instance->page(),
                                        parts_.maintenance.PendingChanges(*instance),
                                        scales_by_cpu ? instance->cpu_time() : std::nullopt,
                                        instance->super_read_only(),
                                        instance->backtracking(),
                                        instance->standby()};
  for (size_t i = 0; i < parts_.config.azs.size(); ++i)
    if (const Supervised* const daemon = parts_.supervisor.storage_daemon(i))
      report.storage[parts_.config.azs[i].name] = ReportOf(*daemon);
  for (const auto& instance : parts_.supervisor.instances())
    if (instance->reachable()) report.reachable.push_back(instance->id());
  report.proxy = ReportOf(parts_.supervisor.proxy());
  report.backup = parts_.backup.EncodeReport();
  report.upgrade = parts_.upgrade.Report();
  report.pause = parts_.pause.Report();
  report.resources = MeasureHostResources();
  return report;
}

void PeerRequestHandler::Failover(const std::string& target, uint64_t drain_timeout_ms,
                                  const Call::Done& answer) {
  parts_.failover.FailoverLocally(target, drain_timeout_ms,
                                  [answer](const StatusOr<FailoverResult>& result) {
                                    if (!result.ok()) return answer(result.status());
                                    answer(EncodeStruct(*result));
                                  });
}

void PeerRequestHandler::Reboot(const std::string& id, const std::string& turn,
                                uint64_t drain_timeout_ms, const Call::Done& answer) {
  const InstanceConfig* const instance = parts_.config.FindInstance(id);
  if (instance == nullptr || !parts_.config.IsLocal(*instance))
    return answer(NotFound("there is no {} on {}", id, parts_.config.this_host));
  if (!turn.empty() && !parts_.maintenance.TakeTurn(id, turn)) return answer("{}");
  const std::string reply = EncodeSuccess(messages::RebootResult{id});
  parts_.failover.Reboot(id, drain_timeout_ms, ReplyOnSuccess(answer, reply));
}

}  // namespace sixfold::control
