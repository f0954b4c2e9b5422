// GlobalTask follows a change that is already in the record of a global cluster, and reports its
// progress and its outcome. It changes nothing itself, so the change also completes if the region
// of the operation fails, and the operation cannot be cancelled.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "core/control/fleet/global/global_clusters.h"
#include "core/control/store/operations/operations.h"

namespace sixfold::control {

inline constexpr char kGlobalAddKind[] = "global-add";
inline constexpr char kGlobalDetachKind[] = "global-detach";
inline constexpr char kGlobalSwitchoverKind[] = "global-switchover";
inline constexpr char kGlobalFailoverKind[] = "global-failover";

/// Starts the operation of one of the kinds above, for the member `key`.
StatusOr<OperationRecord> StartGlobalTask(Operations& operations, const std::string& kind,
                                          const GlobalRecord& record, const std::string& key);

struct GlobalTaskParameters {
  std::string global_cluster;
  std::string uuid;
  std::string member;  // Its key.
  uint64_t generation = 0;
};
JSON_STRUCT(GlobalTaskParameters) { JSON_OPTIONAL(global_cluster, uuid, member, generation); }

class GlobalTask final : public OperationTask {
 public:
  /// The arguments must outlive the task.
  GlobalTask(GlobalClusters& global, OperationContext& context)
      : global_(global), context_(context) {}

  void Run() override;
  Status CheckCancellable() const override;
  void Cancel() override { Run(); }

 private:
  void Poll();
  void FollowAddition(const GlobalRecord& record);
  void FollowDetachment(const GlobalRecord& record);
  void FollowPrimaryChange(const GlobalRecord& record);
  /// Shows a phase, together with the member's problem if it has one.
  void ShowPhase(std::string phase, uint64_t done = 0, uint64_t total = 0);
  /// Returns true until a few seconds have passed since its first call.
  bool MayWaitLonger();
  /// Finishes the operation. `warnings` say what was still not working when the wait ended.
  void Succeed(const GlobalRecord& record, const std::vector<std::string>& warnings = {});

  GlobalClusters& global_;
  OperationContext& context_;
  const GlobalTaskParameters task_ = context_.record().ParametersAs<GlobalTaskParameters>();
  const std::string& key_ = task_.member;
  std::optional<uint64_t> deadline_ms_;
  EventLoop::Watch timer_;
};

}  // namespace sixfold::control
