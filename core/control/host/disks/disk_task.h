// DiskTask carries out the operation of adding or removing one data mount.
//
// clang-format off
//   add:     edit the spec -> label the mount -> wait for the rebalancing
//   remove:  drain -> wait until no group is left -> edit the spec -> forget
// clang-format on
//
// Every step can be repeated, and the configuration and the mount's label record the progress, so
// the task needs no checkpoint. Cancelling runs the opposite sequence, and a new mount that cannot
// be labelled is taken out of the spec again. While the storage daemon is unreachable, the task
// waits. All methods run on the event loop's thread.
#pragma once

#include <string>

#include "core/cluster/messages/json_struct.h"
#include "core/control/cluster/reconfigure/reconfigurer.h"
#include "core/control/cluster/reconfigure/spec_editor.h"
#include "core/control/host/peers/storage_daemons.h"
#include "core/control/host/supervisor/lifetime.h"
#include "core/control/store/operations/operations.h"

namespace sixfold::control {

/// The parameters of an operation on a disk.
struct DiskRequest {
  std::string az;
  std::string path;
  bool was_listed = false;  // The configuration had the mount when the operation began.
  bool force = false;
};
JSON_STRUCT(DiskRequest) { JSON_OPTIONAL(az, path, was_listed, force); }

class DiskTask final : public OperationTask {
 public:
  struct Dependencies {
    EventLoop& loop;
    const ClusterConfig& config;
    StorageDaemons& storage;
    Reconfigurer& reconfigurer;
    SpecEditor& editor;
    std::function<bool()> is_being_cloned;
  };

  DiskTask(const Dependencies& dependencies, OperationContext& context, bool adding);

  void Run() override { Schedule(); }
  Status CheckCancellable() const override;
  void Cancel() override;

 private:
  void Schedule();
  void Step();
  void StepAdd();
  void StepRemove();
  /// Sends a command. The next step follows, and `*sent`, unless it is null, records its success.
  void Send(std::string_view action, bool* sent);
  /// Adds the mount to the spec or removes it. The next step follows.
  void EditConfig(bool add);
  /// Schedules the next step, unless `status` is an error that a retry will not cure.
  void Continue(const Status& status);
  /// Ends the operation with an error, after undoing the edit that added a new mount.
  void Fail(const Status& status);
  void Wait(const std::string& phase, uint64_t done, uint64_t total);
  void Finish();

  const AzConfig& az() const { return dependencies_.config.azs[az_index_]; }
  bool listed() const;
  /// Returns the daemon's latest description of the mount, or null.
  const DiskStatus* disk() const;

  const Dependencies dependencies_;
  OperationContext& context_;
  const DiskRequest request_;
  size_t az_index_ = 0;
  bool adding_;
  bool cancelled_ = false;
  bool running_ = false;  // A step is scheduled or in progress.
  bool labelled_ = false;
  bool forgotten_ = false;
  Status failure_;  // The reason why the addition is being undone.
  uint64_t bytes_at_start_ = 0;
  EventLoop::Watch timer_;
  BlockingCalls listing_{dependencies_.loop};
  Lifetime lifetime_;
};

}  // namespace sixfold::control
