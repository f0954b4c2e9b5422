// GlobalCatalog keeps this region's copies of the records of all global clusters, in the
// ResourceStore. It also keeps the addresses of the region's global writer endpoints, which the
// other regions do not need.
//
// The record of a deleted global cluster is kept, so that a region that was unreachable cannot
// bring it back. All methods run on the event loop's thread.
#pragma once

#include <functional>
#include <map>
#include <string>

#include "core/control/fleet/global/global_record.h"
#include "core/control/store/resources/resource_store.h"

namespace sixfold::control {

/// Maps UUIDs to records.
using GlobalRecords = std::map<std::string, GlobalRecord>;

class GlobalCatalog {
 public:
  /// Modifies the newest records, or returns an error to leave them. It may run several times.
  using Change = std::function<Status(GlobalRecords& records)>;

  /// `on_change` runs whenever the store has changed.
  GlobalCatalog(ResourceStore& store, std::function<void()> on_change);

  bool known() const { return store_.known(); }
  /// Returns true while a change is being stored.
  bool busy() const { return pending_changes_ != 0; }
  const GlobalRecords& records() const { return records_; }
  /// Returns the global cluster with this ID or UUID, NotFound, or FailedPrecondition if several
  /// have the ID.
  StatusOr<const GlobalRecord*> Find(const std::string& id) const;

  /// Changes the records. The change is durable when `done` receives OK.
  void Update(Change change, StatusCallback done);
  /// Changes one record. Fails with NotFound if the global cluster has been deleted.
  void UpdateRecord(const std::string& uuid, std::function<Status(GlobalRecord&)> change,
                    StatusCallback done);
  /// Merges records from another region, if they contain anything new.
  void Merge(const GlobalRecords& received);

  /// Returns the address of a global writer endpoint, or an empty string.
  std::string EndpointOf(const std::string& uuid) const;
  /// Stores the address. An empty one removes the endpoint.
  void SetEndpoint(const std::string& uuid, const std::string& address, StatusCallback done);

 private:
  /// Counts a change as pending until its callback has run.
  StatusCallback Track(StatusCallback done);

  ResourceStore& store_;
  GlobalRecords records_;
  size_t pending_changes_ = 0;
};

/// Logs a change that could not be stored. Its origin repeats it.
void LogGlobalChange(const Status& status);

}  // namespace sixfold::control
