// Answers the commands of a storage daemon's control socket
// (docs/internals/formats/control-api.md).
//
// Must be used only on the home thread, which runs the daemon's event loop. The `hash` command
// reads the base stores on the checkpoint thread.
#pragma once

#include <functional>
#include <string>

#include "core/cluster/topology/control_socket.h"
#include "storage/node/clone/volume_forker.h"
#include "storage/node/copy_switch.h"
#include "storage/node/loss_declarer.h"
#include "storage/node/state/copy_set.h"
#include "storage/node/state/serving_state.h"
#include "storage/node/status_json.h"

namespace sixfold::storage {

class PlacementService;

class ControlHandler {
 public:
  /// The references must outlive the handler. `status_json` returns the reply to `status`.
  ControlHandler(const CopySet& copies, ServingState& serving, CopySwitch& copy_switch,
                 LossDeclarer& loss_declarer, VolumeForker& forker, DiskCommands& disks,
                 PlacementService& placement, std::function<std::string()> status_json);

  /// Runs the command in the JSON text `request`, and calls `reply` with the JSON result, possibly
  /// later. Errors are reported in the result.
  void Answer(const std::string& request, topology::ControlReply reply);

 private:
  void AnswerHash(topology::ControlReply reply);
  void AppendHashes(const CopySlot& slot, std::vector<CopyHash>* hashes) const;
  void FailCopyIfCorrupt(const CopyHash& hash);

  const CopySet& copies_;
  ServingState& serving_;
  CopySwitch& copy_switch_;
  LossDeclarer& loss_declarer_;
  VolumeForker& forker_;
  DiskCommands& disks_;
  PlacementService& placement_;
  const std::function<std::string()> status_json_;
};

}  // namespace sixfold::storage
