#include "core/control/cluster/scaling/auto_scaling.h"

#include <algorithm>

#include "core/cluster/config/instance_resources.h"
#include "core/control/host/supervisor/instance.h"
#include "core/control/store/spec/scaled_readers.h"

namespace sixfold::control {
namespace {

constexpr uint64_t kEvaluationIntervalMs = 1'000;
constexpr uint64_t kCpuWindowMs = 10'000;

/// Returns the number of CPUs that an instance can keep busy on a host that has `all` CPUs.
double UsableCpus(const ClusterConfig& cluster, const std::string& id, uint64_t all) {
  const uint64_t workers = ResourcesOf(cluster, *cluster.FindInstance(id)).workers;
  return static_cast<double>(workers == 0 ? all : std::min(all, workers));
}

}  // namespace

int AutoScaling::Evaluate(const ClusterConfig& cluster, const std::vector<Instance*>& instances,
                          const std::string& writer, uint64_t now_ms) {
  if (now_ms < next_ms_) return 0;
  next_ms_ = now_ms + kEvaluationIntervalMs;
  ScalingPolicy::Observation observed;
  observed.now_ms = now_ms;
  for (const Instance* const instance : instances) {
    const InstanceConfig* const applied = cluster.FindInstance(instance->id());
    if (instance->id() == writer || (applied != nullptr && cluster.AcceptsWrites(*applied)))
      continue;
    ++observed.readers;
    if (IsScaledReader(cluster, instance->id())) ++observed.removable;
    const auto load = LoadOf(cluster, *instance);
    if (!load) continue;
    ++observed.ready;
    observed.load += *load;
  }
  average_ = observed.ready == 0 ? 0 : observed.load / static_cast<double>(observed.ready);
  return static_cast<int>(policy_.DesiredReaders(*cluster.auto_scaling, observed)) -
         static_cast<int>(observed.readers);
}

std::optional<double> AutoScaling::LoadOf(const ClusterConfig& cluster, const Instance& instance) {
  if (!instance.ready()) return std::nullopt;
  if (cluster.auto_scaling->metric == ScalingMetric::kCpu) return CpuPercent(cluster, instance);
  return instance.page()->sessions;
}

std::optional<double> AutoScaling::CpuPercent(const ClusterConfig& cluster,
                                              const Instance& instance) {
  const auto time = instance.cpu_time();
  if (!time) return std::nullopt;
  const uint64_t at_ms = instance.seen_ms();
  std::deque<Usage>& usages = usages_[instance.id()];
  if (!usages.empty() && usages.back().pid != instance.pid()) usages.clear();
  usages.push_back({at_ms, instance.pid(), time->used_ms});
  while (at_ms - usages.front().at_ms > kCpuWindowMs) usages.pop_front();
  const Usage& first = usages.front();
  if (first.at_ms == at_ms) return std::nullopt;
  const auto used = static_cast<double>(time->used_ms - first.cpu_ms);
  return 100 * used /
         (static_cast<double>(at_ms - first.at_ms) *
          UsableCpus(cluster, instance.id(), time->cpus));
}

}  // namespace sixfold::control
