// Membership adds instances and endpoints to a running cluster with the defaults of
// store/spec/member_edits.h, and removes any instance, including the writer and the last one.
//
// Removals run one at a time. Each waits for an election in progress to end, fails over if its
// instance is the writer and a reader is ready, edits the configuration, and waits for the process
// to exit. All methods run on the event loop's thread.
#pragma once

#include <deque>
#include <string>

#include "core/control/cluster/reconfigure/reconfigurer.h"
#include "core/control/cluster/reconfigure/spec_editor.h"
#include "core/control/store/spec/member_edits.h"

namespace sixfold::control {

/// Creates, modifies or deletes one instance or endpoint.
struct ResourceChange {
  std::string name;                        // The id of an instance or the name of an endpoint.
  SpecValue values = SpecValue::object();  // The keys to replace. Null removes a key.
  bool force = false;                      // Allows the removal of the last cluster endpoint.
};

class Membership {
 public:
  struct Dependencies {
    EventLoop& loop;
    const Clock& clock;
    const ClusterConfig& config;
    const InstanceList& instances;
    FailoverCoordinator& failover;
    SpecEditor& editor;
    NewAddress new_address;
  };

  /// The dependencies must outlive the object.
  explicit Membership(Dependencies dependencies) : parts_(std::move(dependencies)) {}

  /// Creating a resource that exists with the same values succeeds without a change.
  void AddInstance(const ResourceChange& change, const ChangeCallback& done);
  void AddEndpoint(const ResourceChange& change, const ChangeCallback& done);
  /// Changes an entry of the list "instances" or "endpoints".
  void Modify(const std::string& list, const ResourceChange& change, const ChangeCallback& done);
  /// Deleting a resource that does not exist succeeds without a change.
  void DeleteInstance(const ResourceChange& change, const ChangeCallback& done);
  void DeleteEndpoint(const ResourceChange& change, const ChangeCallback& done);
  /// Removes an instance together with all references to it. A missing instance is not an error.
  void RemoveInstance(const std::string& id, const ChangeCallback& done);
  /// Removes the instance kBootstrapInstance once it has opened the volume as the writer.
  void Poll();

 private:
  struct Removal {
    std::string id;
    ChangeCallback done;
    uint64_t deadline_ms = 0;
    bool failed_over = false;
    std::optional<ChangeSummary> result = {};  // Set once the configuration has changed.
  };

  void AdvanceRemoval();
  void AdvanceRemovalLater();
  /// Returns true if the instance is the writer and can hand its role to a reader first.
  bool ShouldFailOver(const std::string& id) const;
  void EditForRemoval(Removal& removal);
  void FinishRemoval(const StatusOr<ChangeSummary>& result);

  const Dependencies parts_;
  std::deque<Removal> removals_;  // Bounded by the number of API clients.
  uint64_t next_bootstrap_removal_ms_ = 0;
  EventLoop::Watch timer_;
};

}  // namespace sixfold::control
