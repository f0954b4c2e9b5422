#include "core/control/cluster/scaling/reader_scaling.h"

#include "core/base/log.h"
#include "core/control/cluster/failover/election.h"
#include "core/control/cluster/reconfigure/config_change.h"
#include "core/control/store/spec/scaled_readers.h"

namespace sixfold::control {
namespace {

constexpr uint64_t kScalingDrainMs = 60'000;  // Generous, because scaling in is not urgent.
constexpr uint64_t kDelayAfterErrorMs = 60'000;
constexpr uint64_t kDelayAfterChangeMs = 1'000;  // Time for all hosts to learn of the change.

}  // namespace

ReaderScaling::ReaderScaling(const Clock& clock, const ClusterConfig& config,
                             const InstanceList& instances, const Election& election,
                             OpenCalls& calls, DownAzs down_azs, FindHostResources find_resources,
                             SetReaders set_readers)
    : clock_(clock),
      config_(config),
      instances_(instances),
      election_(election),
      calls_(calls),
      down_azs_(std::move(down_azs)),
      find_resources_(std::move(find_resources)),
      set_readers_(std::move(set_readers)) {}

void ReaderScaling::Poll(uint64_t now_ms, bool is_leader) {
  if (!config_.auto_scaling || !election_.settled()) return;
  // The previous leader may have been draining a reader's connections in order to remove it.
  if (is_leader && !was_leader_)
    for (const InstanceConfig& reader : ScaledReaders(config_)) instances_.StopDraining(reader.id);
  was_leader_ = is_leader;
  const int more =
      scaling_.Evaluate(config_, instances_.Pointers(), election_.topology().writer, now_ms);
  if (!is_leader) return;
  if (more > 0) Add(more);
  if (more < 0) RemoveOne();  // One at a time; the next evaluation shows whether that was enough.
}

void ReaderScaling::FinishChange(const Status& status) {
  if (!status.ok())
    log::Warning("auto scaling: cannot change the number of readers: {}", MessageOf(status));
  scaling_.WaitUntil(clock_.MonotonicMillis() +
                     (status.ok() ? kDelayAfterChangeMs : kDelayAfterErrorMs));
}

void ReaderScaling::Add(int count) {
  ClusterConfig wanted = config_;
  Status placed;
  for (; count > 0 && placed.ok(); --count) {
    InstanceConfig reader = NextReader(wanted, instances_.RemovingIds(), down_azs_());
    if (wanted.is_multi_host())
      placed = AssignReaderHost(wanted, find_resources_, down_azs_(), &reader);
    if (placed.ok()) wanted.instances.push_back(std::move(reader));
  }
  if (wanted.instances.size() == config_.instances.size()) return FinishChange(placed);
  log::Info(
      "auto scaling: adding readers; the average per reader is {:.1f} {} and the target is {}",
      average(), UnitOf(ToString(config_.auto_scaling->metric)), config_.auto_scaling->target);
  set_readers_(ScaledReaders(wanted),
               [this](const StatusOr<std::string>& answer) { FinishChange(answer.status()); });
}

/// Drains the connections of the newest scaled reader and removes it. Its idle clients move to
/// another reader.
void ReaderScaling::RemoveOne() {
  const std::string& writer = election_.topology().writer;
  std::string id;
  for (const InstanceConfig& reader : ScaledReaders(config_))
    if (reader.id != writer) id = reader.id;
  if (id.empty()) return;
  log::Info("auto scaling: removing {}, which is no longer needed", id);
  scaling_.WaitUntil(UINT64_MAX);
  calls_.Keep(
      [&](Call::Done done) { return instances_.Find(id)->Drain(kScalingDrainMs, std::move(done)); },
      [this, id](const auto&) {
        // If auto scaling was turned off meanwhile, the name may now belong to a configured
        // instance.
        if (!IsScaledReader(config_, id)) {
          instances_.StopDraining(id);
          return FinishChange(OkStatus());
        }
        std::vector<InstanceConfig> readers = ScaledReaders(config_);
        std::erase_if(readers, [&id](const auto& reader) { return reader.id == id; });
        set_readers_(readers, [this, id](const StatusOr<std::string>& answer) {
          if (!answer.ok()) instances_.StopDraining(id);
          FinishChange(answer.status());
        });
      });
}

}  // namespace sixfold::control
