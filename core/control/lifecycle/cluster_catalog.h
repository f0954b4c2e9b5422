// ClusterCatalog stores the records of the run-time clusters of one file-defined cluster. They form
// one StoredDocument, "clusters", so that IDs, addresses and ports are assigned atomically.
//
// Invariants
// 1. A change is applied to the newest records, and is durable when its callback receives OK.
// 2. After Unavailable, the change may or may not have been stored. Changes must be idempotent.
// 3. Callbacks never run from within Update().
//
// All methods run on the event loop's thread.
#pragma once

#include <functional>
#include <memory>

#include "core/control/lifecycle/cluster_record.h"
#include "core/control/resources/stored_document.h"

namespace sixfold::control {

class ClusterCatalog {
 public:
  /// Modifies the records, or returns an error to leave them unchanged. It may run several times.
  using Change = std::function<Status(ClusterRecords& records)>;

  /// `loop` and `state` must outlive the object. `owner` is the file-defined cluster.
  ClusterCatalog(EventLoop& loop, const ClusterConfig& owner, ControlState& state);

  /// Returns true once the records have been read.
  bool known() const { return known_; }
  /// Returns the records as they were last read or written.
  const ClusterRecords& records() const { return records_; }
  /// Returns the record with this ID if it has this volume, and otherwise null.
  const ClusterRecord* Find(const std::string& id, const std::string& volume) const;
  /// Sets the function that runs whenever records() has changed.
  void OnChange(std::function<void()> callback) { on_change_ = std::move(callback); }

  /// Queues a change. The queue is bounded by the number of API clients, operations and clusters.
  void Update(Change change, StatusCallback done);
  /// Runs `done` when records() contains every change that any host has completed so far.
  void Refresh(StatusCallback done);

 private:
  Status Load(const std::string& text);
  StoredDocument::Write WriteOf(const ClusterRecords& changed);
  void SetRecords(ClusterRecords records);

  bool known_ = false;
  ClusterRecords records_;
  std::function<void()> on_change_;
  const std::unique_ptr<StoredDocument> document_;
};

/// Sends one change at a time for an owner that may be destroyed before the change completes.
class CatalogUpdater {
 public:
  explicit CatalogUpdater(ClusterCatalog& catalog) : catalog_(catalog) {}

  bool busy() const { return *busy_; }
  /// Queues a change. `change` must not refer to the owner. `done` may, and may be empty.
  void Update(ClusterCatalog::Change change, StatusCallback done);

 private:
  ClusterCatalog& catalog_;
  const std::shared_ptr<bool> busy_ = std::make_shared<bool>(false);
};

/// Returns a change that modifies one record. It fails with NotFound if the record is gone.
ClusterCatalog::Change ChangeRecord(const std::string& id, const std::string& volume,
                                    std::function<Status(ClusterRecord& record)> modify);

}  // namespace sixfold::control
