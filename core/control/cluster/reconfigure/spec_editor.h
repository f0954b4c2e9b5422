// SpecEditor changes the spec of a running cluster, on one host or many. Changes run one at a time,
// in these steps:
//
//   1. Read the store, and compute the new spec (store/spec/spec_change.h).
//   2. Validate it on this host, and then on every other host that is reachable.
//   3. Store it if the previous spec is still the same. Otherwise start again.
//   4. Apply it here, ask the other hosts to apply it, and report the outcome of each.
//
// A failure before step 3 changes nothing. After it, every host applies the spec sooner or later,
// whatever happens to this one. All methods run on the event loop's thread.
#pragma once

#include <deque>

#include "core/base/clock.h"
#include "core/base/status.h"
#include "core/cluster/config/cluster_config.h"
#include "core/control/cluster/reconfigure/reconfigurer.h"
#include "core/control/cluster/reconfigure/spec_follower.h"
#include "core/control/host/peers/peer_hosts.h"
#include "core/control/host/supervisor/call.h"
#include "core/control/host/supervisor/callbacks.h"
#include "core/control/host/supervisor/lifetime.h"
#include "core/control/store/spec/spec_catalog.h"
#include "core/control/store/spec/spec_change.h"

namespace sixfold::control {

/// Asks another host to validate a proposal in step 2. The reply is its RevisionReport.
struct ValidateSpecCommand {
  static constexpr char kCommand[] = "validate_spec";
  StoredSpec spec;
  uint64_t revision = 0;  // The revision on which the proposal is based.
};
JSON_STRUCT(ValidateSpecCommand) { JSON_REQUIRED(spec, revision); }

class SpecEditor {
 public:
  struct Dependencies {
    const Clock& clock;
    const ClusterConfig& config;
    SpecCatalog& specs;
    SpecFollower& follower;
    Reconfigurer& reconfigurer;
    PeerHosts& peers;
  };

  /// The dependencies must outlive the object.
  explicit SpecEditor(const Dependencies& dependencies) : parts_(dependencies) {}

  /// Queues a change. The queue is bounded by the number of API clients and operations.
  void Submit(SpecChange change, ChangeCallback done);
  void Edit(SpecEdit edit, EditPermissions permissions, ChangeCallback done) {
    Submit({.edit = std::move(edit), .permissions = permissions}, std::move(done));
  }
  /// Answers the unfinished changes and refuses later ones, because the cluster is stopping.
  void Stop();

  void AnswerValidate(const ValidateSpecCommand& command, const Call::Done& answer) const;
  void AnswerFollow(const Call::Done& answer);

 private:
  struct Request {
    SpecChange change;
    ChangeCallback done;
    int conflicts = 0;
  };

  /// Returns a callback that continues with `step`, or else finishes the request with the error.
  StatusCallback Then(void (SpecEditor::*step)());
  void Begin();
  void CatchUp();
  void Propose();
  void ValidateOnOtherHosts();
  void Commit();
  void ApplyHere();
  void ApplyOnOtherHosts();
  void Finish(StatusOr<ChangeSummary> summary);
  const SpecChange& change() const { return requests_.front().change; }

  const Dependencies parts_;
  std::deque<Request> requests_;
  SpecProposal proposal_;  // This and `summary_` belong to the first request.
  ChangeSummary summary_;
  bool stopped_ = false;
  Lifetime lifetime_;
};

}  // namespace sixfold::control
