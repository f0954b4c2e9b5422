// Keeps the logs of an additional node current. It always has one request waiting at a first node
// (log_relay.h), preferably that of its own AZ. It turns to the next one if that node is silent,
// has lost the writer, or is behind. Wide gaps in one copy, and log that all first nodes have
// recycled, are left to PeerCatchUp.
//
// Must be used only on the home thread, which runs the daemon's event loop.
#pragma once

#include "storage/node/state/serving_state.h"
#include "storage/stream/log_reader.h"

namespace sixfold::storage {

class LogFollower {
 public:
  /// The references must outlive this object.
  LogFollower(const NodeSeams& seams, const NodeOptions& options, CopySet& copies,
              ServingState& serving);

  /// Sends a request unless one is being answered. Call it at every tick.
  void Tick();

 private:
  /// Returns the copies that can take more log now.
  std::vector<CopyHost*> Receivers() const;
  void SendRequest();
  void OnLog(const LogReply& reply);
  Status Append(const LogReply& reply);

  const NodeSeams& seams_;
  CopySet& copies_;
  ServingState& serving_;
  PeerLinks links_;  // These connections carry nothing else, so no transfer delays the log.
  LogReader reader_;
  /// True if the log for the copy that is behind was recycled, so that only the other is served.
  bool skips_slower_copy_ = false;
};

}  // namespace sixfold::storage
