#include "core/control/cluster/view/health_check.h"

#include <algorithm>

#include "core/control/store/spec/scaled_readers.h"

namespace sixfold::control {
namespace {

/// Returns why the writer could not commit although the copies may be healthy; empty if it could.
std::string WriterProblem(const HealthInputs& inputs) {
  const std::string& id = inputs.election.topology().writer;
  const auto found = std::ranges::find(inputs.instances, id, &Instance::id);
  if (found == inputs.instances.end()) return "is not in the configuration of this host";
  const Instance& writer = **found;
  // Only the writer's sixfoldd is unreachable. The election replaces the writer if the readers lose
  // contact with it too.
  if (writer.unknown()) return "";
  if (writer.backtracking()) return "serves no clients because a backtrack is in progress";
  if (!writer.page()) return "is not running";
  if (writer.hung()) return "is not responding";
  if (writer.fenced()) return "was fenced by a newer epoch";
  if (!inputs.storage.CanRead(writer.config()))
    return "cannot run statements: no AZ on its host applies the log";
  if (writer.without_quorum_ms() >= inputs.config.settings.quorum_loss_timeout_ms)
    return "gets acknowledgements from fewer than 4 copies";
  if (writer.super_read_only()) return "refuses all changes because super_read_only is ON";
  return "";
}

/// Adds the writer's problems to `health`. Returns true if there is a writer that could commit,
/// given a write quorum.
bool ReportWriter(const HealthInputs& inputs, Health* health) {
  if (inputs.election.read_only()) return false;
  if (inputs.instances.empty()) {
    health->Add({ReasonKind::kWriter, "the writer",
                 "there is no writer: the cluster has no instances; add one with `sixfoldctl "
                 "instance add`"});
    return false;
  }
  if (!inputs.election.steady()) {
    health->AddMissing({ReasonKind::kWriter, "the writer",
                        "there is no writer: " + inputs.election.NoWriterReason()});
    return false;
  }
  const std::string problem = WriterProblem(inputs);
  if (problem.empty()) return true;
  health->Add({ReasonKind::kWriter, "the writer",
               fmt::format("writer {} {}", inputs.election.topology().writer, problem)});
  return false;
}

void ReportInstance(const HealthInputs& inputs, const Instance& instance, Health* health) {
  const std::string subject = "instance " + instance.id();
  if (!instance.ready()) {
    const bool scaling_in = IsScaledReader(inputs.config, instance.id()) &&
                            instance.member_state() == topology::MemberState::kDraining;
    if (!scaling_in)
      health->AddMissing({ReasonKind::kInstance, subject, subject + " is not ready"});
    return;
  }
  if (!instance.serves_clients() && !instance.writer())
    return health->AddMissing(
        {ReasonKind::kInstance, subject,
         subject + " is waiting to restart after a backtrack or after the copy from the primary"});
  const topology::Topology& record = inputs.election.topology();
  const topology::Member* const member = record.Find(instance.id());
  if (member != nullptr && member->accepts_writes && inputs.election.steady() &&
      instance.id() != record.writer && !instance.page()->attached)
    health->AddMissing({ReasonKind::kInstance, subject,
                        fmt::format("writer {} is not connected to the coordinator {}",
                                    instance.id(), record.writer)});
  const uint64_t lag_ms = instance.page()->replica_lag_us / 1000;
  if (inputs.election.settled() && lag_ms > inputs.config.settings.max_replica_lag_ms)
    health->Add({ReasonKind::kInstance, subject,
                 fmt::format("reader {} lags by {} ms, which exceeds max_replica_lag_ms",
                             instance.id(), lag_ms),
                 "lagging"});
}

void ReportEndpoints(const HealthInputs& inputs, Health* health) {
  if (!inputs.proxy_running)
    health->AddMissing({ReasonKind::kEndpoint, "the proxy", "the proxy is not running"});
  for (const std::string& name : inputs.endpoints_without_target)
    if (!inputs.instances.empty())
      health->AddMissing({ReasonKind::kEndpoint, "endpoint " + name,
                          fmt::format("endpoint {} has no available target", name)});
  if (std::ranges::count(inputs.config.endpoints, EndpointType::kCluster, &EndpointConfig::type) ==
      0)
    health->Add({ReasonKind::kEndpoint, "the cluster endpoint",
                 "there is no cluster endpoint, so no address follows the writer"});
}

}  // namespace

Health EvaluateHealth(const HealthInputs& inputs) {
  Health health{.secondary = inputs.election.read_only()};
  inputs.storage.Report(&health);
  for (const Instance* const instance : inputs.instances)
    ReportInstance(inputs, *instance, &health);
  const bool has_writer = ReportWriter(inputs, &health);
  if (!inputs.has_leader)
    health.AddMissing({ReasonKind::kControl, "the control plane", "no host is the leader"});
  ReportEndpoints(inputs, &health);
  health.writable = has_writer && inputs.storage.HasWriteQuorum() && inputs.proxy_running;
  return health;
}

}  // namespace sixfold::control
