#include "core/control/cluster/capacity/capacity_control.h"

#include "core/cluster/config/size_class.h"
#include "core/cluster/messages/instance_commands.h"
#include "core/control/host/supervisor/supervisor.h"

namespace sixfold::control {
namespace {

constexpr uint32_t kLastFollowingTier = 1;
constexpr uint64_t kGroupUpdateIntervalMs = 1'000;
constexpr uint64_t kFollowRetryMs = 1'000;

}  // namespace

void CapacityControl::Poll(uint64_t now_ms, const std::string& writer) {
  std::erase_if(applied_, [this](const auto& entry) {
    const Instance* const instance = supervisor_.instances().Find(entry.first);
    return instance == nullptr || instance->pid() != entry.second.pid;
  });
  for (const LocalInstance* const instance : supervisor_.instances().local()) {
    if (!instance->page()) continue;
    Applied& applied = applied_[instance->id()];
    applied.pid = instance->pid();
    const double acu = instance->page()->capacity_acu;
    if (std::exchange(applied.acu, acu) != acu ||
        now_ms - applied.group_updated_ms >= kGroupUpdateIntervalMs) {
      applied.group_updated_ms = now_ms;
      supervisor_.groups().Update(instance->id(), applied.pid, acu);
    }
    // During a failover the readers keep the capacity of the previous writer.
    if (acu == 0 || !instance->ready() || writer.empty()) continue;
    const bool follows = instance->id() != writer && instance->config().tier <= kLastFollowingTier;
    Follow(*instance, follows ? WriterCapacity(writer) : 0, now_ms);
  }
}

double CapacityControl::WriterCapacity(const std::string& writer) const {
  const Instance* const instance = supervisor_.instances().Find(writer);
  if (instance == nullptr) return 0;
  if (const SizeClass* const size = FindSizeClass(config_.FindInstance(writer)->size_class))
    return static_cast<double>(size->memory_bytes) / static_cast<double>(kBytesPerAcu);
  return instance->page() ? instance->page()->capacity_acu : 0;
}

void CapacityControl::Follow(const Instance& instance, double acu, uint64_t now_ms) {
  Applied& applied = applied_[instance.id()];
  if (applied.followed_acu == acu || now_ms < applied.retry_ms) return;
  applied.retry_ms = now_ms + kFollowRetryMs;
  supervisor_.instances().SendRequest(
      instance.id(), EncodeCommand(messages::FollowCapacityCommand{acu}),
      [this, id = instance.id(), pid = applied.pid, acu](const StatusOr<std::string>& reply) {
        const auto found = applied_.find(id);
        if (!reply.ok() || found == applied_.end() || found->second.pid != pid) return;
        found->second.followed_acu = acu;
        found->second.retry_ms = 0;
      });
}

}  // namespace sixfold::control
