// The operations on a blue/green deployment. The reconcilers do most of the work, so these tasks
// mainly report its progress. They also create and delete the green cluster.
//
// Each operation has the parameters "deployment", which is the record's ID, and "name". A creation
// that fails or is cancelled deletes the deployment and the green cluster.
#pragma once

namespace sixfold::control {

class BlueGreenService;

inline constexpr char kCreateBlueGreenKind[] = "blue-green-create";
inline constexpr char kSwitchOverKind[] = "blue-green-switchover";
inline constexpr char kDeleteBlueGreenKind[] = "blue-green-delete";

/// Registers the three kinds with the operations of `service`, which must outlive their tasks.
void RegisterBlueGreenTasks(BlueGreenService& service);

}  // namespace sixfold::control
