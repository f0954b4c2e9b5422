#include "core/control/fleet/global/divergence_snapshot.h"

#include <optional>

#include "core/control/cluster/backup/backup_service.h"
#include "core/control/fleet/lifecycle/managed_cluster.h"

namespace sixfold::control {
namespace {

constexpr int64_t kDivergenceSnapshotRetryUs = 10'000'000;

std::optional<OperationRecord> LastSnapshotOperation(const Operations& operations,
                                                     const std::string& name) {
  std::optional<OperationRecord> last;
  for (const OperationRecord& operation : operations.List())
    if (operation.kind == kCreateSnapshotKind &&
        operation.parameters.find('"' + name + '"') != std::string::npos)
      last = operation;
  return last;
}

}  // namespace

std::string DivergenceSnapshotName(const std::string& member_key, uint64_t generation,
                                   uint64_t position_lsn) {
  return fmt::format("unplanned-global-failover-{}-{}-{}", member_key, generation, position_lsn);
}

StatusOr<bool> PollDivergenceSnapshot(ManagedCluster& cluster, const std::string& name,
                                      int64_t now_us) {
  if (const auto last = LastSnapshotOperation(cluster.operations(), name)) {
    if (!last->finished()) return false;
    if (last->state == OperationState::kSucceeded) return true;
    if (now_us < last->finished_us + kDivergenceSnapshotRetryUs) return last->error;
  }
  RETURN_IF_ERROR(cluster.backup_service().CreateSnapshot(name).status());
  return false;
}

}  // namespace sixfold::control
