// StoredDocument keeps one small text durable for all hosts of a file-defined cluster: in the
// control state on one host, and in etcd on several (etcd_document.h). Its owner parses the text
// and keeps the result in memory.
//
// Invariants
// 1. A change runs after the owner has loaded the newest text, and is durable when its callback
//    receives OK.
// 2. After Unavailable, the change may or may not have been stored. Changes must be idempotent.
// 3. Callbacks never run from within Update().
//
// All methods run on the event loop's thread.
#pragma once

#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "core/base/runtime/event_loop.h"
#include "core/cluster/config/cluster_config.h"
#include "core/control/supervisor/callbacks.h"

namespace sixfold::control {

class ControlState;

class StoredDocument {
 public:
  struct Options {
    /// The key in the control state. The key in etcd is /sixfold-<name>/<file-defined cluster>.
    std::string name;
    std::string description;  // A plural noun phrase for messages.
    /// Receives the text when it is first read, and whenever another host has changed it. A
    /// document that does not exist has the text "{}".
    std::function<Status(const std::string& text)> load;
  };

  /// Describes a new version of the document.
  struct Write {
    std::string text;
    std::function<void()> on_stored;  // Runs instead of `load` on this host.
    /// The cluster IDs to reserve in etcd in the same transaction, each with its volume.
    std::map<std::string, std::string> claimed_clusters = {};
    /// The clusters whose keys the same transaction deletes from etcd.
    std::vector<std::string> released_clusters = {};
  };
  /// Returns the new version, nothing if the document stays as it is, or an error to refuse the
  /// change. It may run several times.
  using Change = std::function<StatusOr<std::optional<Write>>()>;

  /// Opens a document of the file-defined cluster `owner`. On one host, `options.load` runs before
  /// the function returns; if it fails, every change fails with the same error. `loop` and `state`
  /// must outlive the object.
  static std::unique_ptr<StoredDocument> Open(EventLoop& loop, const ClusterConfig& owner,
                                              ControlState& state, Options options);
  virtual ~StoredDocument() = default;

  /// Queues a change. The queue is bounded by the number of API clients, operations and clusters.
  void Update(Change change, StatusCallback done);

 protected:
  struct PendingChange {
    Change change;
    StatusCallback done;
  };

  /// Arranges for the queue to be processed.
  virtual void Wake() = 0;
  void CompleteFirst(const Status& status);

  std::deque<PendingChange> queue_;
};

}  // namespace sixfold::control
