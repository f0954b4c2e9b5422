#include "core/control/cluster/failover/failover_target.h"

#include <algorithm>
#include <tuple>

#include "core/control/host/supervisor/instance.h"

namespace sixfold::control {
namespace {

constexpr uint64_t kNearBytes = 8 << 20;

}  // namespace

std::optional<std::string> ChooseFailoverTarget(const std::vector<Candidate>& candidates) {
  const auto rank = [](const Candidate& candidate) {
    return std::tuple(candidate.cannot_read, candidate.failures, !candidate.accepts_writes,
                      candidate.lag_bytes > kNearBytes, candidate.tier, candidate.lag_us,
                      std::string_view(candidate.id));
  };
  const auto best =
      std::min_element(candidates.begin(), candidates.end(),
                       [&](const Candidate& a, const Candidate& b) { return rank(a) < rank(b); });
  if (best == candidates.end()) return std::nullopt;
  return best->id;
}

Epoch NewestEpoch(const topology::Topology& record, const std::vector<Instance*>& instances) {
  Epoch newest = record.epoch;
  for (const Instance* const instance : instances)
    if (instance->page()) newest = std::max(newest, Epoch(instance->page()->epoch));
  return newest;
}

}  // namespace sixfold::control
