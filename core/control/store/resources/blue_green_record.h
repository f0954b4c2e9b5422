// BlueGreenRecord describes one blue/green deployment (docs/internals/blue-green.md). The store
// holds it under blue_green/<ID>, and BlueGreenCatalog presents those keys.
//
// clang-format off
//   creating --> available --> switching --> moving --> available     the roles are exchanged
//                    ^-------------'                                  the switchover is abandoned
//
//   any state --> deleting
// clang-format on
//
// All methods run on the loop's thread.
#pragma once

#include <functional>
#include <map>
#include <string>
#include <vector>

#include "core/cluster/messages/blue_green.h"
#include "core/control/store/store_replica.h"

namespace sixfold::control {

inline constexpr char kBlueGreenPrefix[] = "blue_green/";

using messages::BlueGreenMember;

enum class BlueGreenState { kCreating, kAvailable, kSwitching, kMoving, kDeleting };
std::string_view ToString(BlueGreenState state);

/// Describes the latest request for a switchover.
struct Switchover {
  uint64_t term = 0;  // The term in which it was requested, or 0 if there has been none.
  uint64_t timeout_s = 0;
  /// The reason why it is abandoned, unless production has already given up its role.
  std::string failure = {};
  bool is_complete = false;
  std::vector<std::string> warnings = {};
};

struct BlueGreenRecord {
  std::string id;
  std::string name;
  int64_t created_us = 0;
  std::map<std::string, std::string> tags = {};
  BlueGreenMember blue = {};
  BlueGreenMember green = {};
  std::string password = {};  // See BlueGreenRoles.

  BlueGreenState state = BlueGreenState::kCreating;
  uint64_t term = 0;
  bool green_is_production = false;
  Switchover switchover = {};
  /// True if a host did not confirm the last move of the endpoints. It may still send the
  /// application to the standby, which must therefore not become writable.
  bool has_outdated_hosts = false;
  bool deletes_green = false;  // In the state `deleting`: an operation deletes the green cluster.

  const BlueGreenMember& production() const { return green_is_production ? green : blue; }
  const BlueGreenMember& standby() const { return green_is_production ? blue : green; }
  bool HasMember(const std::string& storage_id) const {
    return blue.storage_id == storage_id || green.storage_id == storage_id;
  }
  /// Returns the roles that the clusters have in the record's term.
  messages::BlueGreenRoles Roles() const;
};

class BlueGreenCatalog {
 public:
  using Modify = std::function<Status(BlueGreenRecord& record, StoreTransaction& transaction)>;

  /// `store` must outlive the object. `on_change` runs whenever records() has changed.
  BlueGreenCatalog(StoreReplica& store, std::function<void()> on_change);

  StoreReplica& store() const { return store_; }
  const std::map<std::string, BlueGreenRecord>& records() const { return records_; }  // By ID.
  /// Returns the record with this ID or name, or null.
  const BlueGreenRecord* Find(const std::string& id_or_name) const;
  /// Returns the record that has this cluster as a member, or null.
  const BlueGreenRecord* FindByMember(const std::string& storage_id) const;

  /// Returns a change that adds a record. It fails if the name or the blue cluster is in use.
  StoreReplica::Change Add(const BlueGreenRecord& record) const;
  /// Returns a change that modifies a record. It fails with NotFound if that is gone.
  StoreReplica::Change ChangeRecord(const std::string& id, Modify modify) const;
  /// Works like ChangeRecord(), but fails with Aborted unless the record still has the state and
  /// the term of `seen`.
  StoreReplica::Change Advance(const BlueGreenRecord& seen, Modify modify) const;
  static StoreReplica::Change Erase(const std::string& id);

 private:
  void Load();

  StoreReplica& store_;
  std::map<std::string, BlueGreenRecord> records_;
};

Status BlueGreenDeploymentNotFound(const std::string& name);

/// Returns FailedPrecondition if a cluster is in a deployment that is not being deleted. `id` and
/// `storage_id` identify the same cluster.
Status CheckNotInBlueGreen(const StoreReplica& store, const std::string& id,
                           const std::string& storage_id);

}  // namespace sixfold::control
