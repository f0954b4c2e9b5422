// ResourceStore keeps the named records that belong to no cluster, such as parameter groups. All
// clusters and hosts of a deployment share them.
//
// The key resources/<family> of the store holds {"<kind>": {"<name>": <record>}} for the kinds that
// are equal up to the first slash. It is meant for a few hundred small records. A change is durable
// when its callback receives OK. After Unavailable, it may or may not have been stored.
//
// Each host reads its own copy of the records. A change therefore asks the other hosts to refresh
// theirs before it completes. A host that does not answer finds the change at its next poll of
// etcd.
//
// All methods run on the event loop's thread. Callbacks run later, possibly after the run-time
// cluster that passed them has been destroyed.
#pragma once

#include <functional>
#include <map>
#include <string>
#include <vector>

#include "core/control/host/supervisor/callbacks.h"
#include "core/control/store/store_entry.h"
#include "core/control/store/store_replica.h"

namespace sixfold::control {

/// Maps the names of the records of one kind to their JSON text.
using Resources = std::map<std::string, std::string>;

class ResourceStore {
 public:
  /// Makes the other hosts call Refresh(), and runs `done` when it has waited for them.
  using Announce = std::function<void(const std::function<void()>& done)>;

  /// `store` must outlive the object.
  explicit ResourceStore(StoreReplica& store);

  /// Stores all records of a document of the form above.
  static Status Import(const std::string& document, StoreTransaction& transaction);

  /// Returns true once the records have been read. Until then the store appears to be empty.
  bool known() const { return store_.known(); }
  /// Returns a number that grows whenever the records are read or changed.
  uint64_t version() const { return version_; }
  /// Returns the records of one kind as they were last read or written. The results of List() and
  /// Find() are valid until control returns to the event loop.
  const Resources& List(const std::string& kind) const;
  /// Returns a record, or null if there is none.
  const std::string* Find(const std::string& kind, const std::string& name) const;
  /// Adds a function that runs whenever the records have changed. It must stay valid for as long as
  /// the event loop runs; a part of a run-time cluster polls version() instead.
  void OnChange(std::function<void()> callback) { on_change_.push_back(std::move(callback)); }
  void set_announce(Announce announce) { announce_ = std::move(announce); }

  /// Runs `done` when List() contains every change that any host has completed so far.
  void Refresh(StatusCallback done);
  /// Adds a record. Fails with AlreadyExists if there is one with this name.
  void Create(const std::string& kind, const std::string& name, const std::string& json,
              StatusCallback done);
  /// Adds or replaces a record.
  void Put(const std::string& kind, const std::string& name, const std::string& json,
           StatusCallback done);
  /// Deletes a record. Fails with NotFound if there is none.
  void Delete(const std::string& kind, const std::string& name, StatusCallback done);
  /// Changes the newest records of one kind atomically. `change` may run several times, and returns
  /// an error to leave them as they are. Fails with InvalidArgument if a name is not valid UTF-8 or
  /// a record is not JSON, and with FailedPrecondition if they would become too large.
  void Update(const std::string& kind, std::function<Status(Resources& records)> change,
              StatusCallback done);

 private:
  using Kinds = std::map<std::string, Resources>;

  void Load();

  StoreReplica& store_;
  uint64_t version_ = 0;
  Kinds kinds_;
  const Resources none_;
  std::vector<std::function<void()>> on_change_;
  Announce announce_;  // It may be null.
};

}  // namespace sixfold::control
