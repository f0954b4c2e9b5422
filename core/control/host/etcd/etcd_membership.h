// Decides how a host becomes a voting member of the managed etcd. A new host, a replaced host and
// one that has lost its directory take the same steps. Each step follows from the observed state,
// so any of them can be interrupted.
//
// Invariants
// 1. A host changes only its own membership.
// 2. A member that has lost its data never starts under its former ID, because it could vote twice.
// 3. A member votes only after it has caught up as a learner, so a join that fails costs no quorum.
#pragma once

#include <string>
#include <vector>

#include "core/base/status.h"

namespace sixfold::control {

/// Describes an entry in etcd's list of members.
struct EtcdPeer {
  std::string id;
  std::string name;  // It is empty until the member has started.
  std::string url;
  bool is_learner = false;
};

/// Parses the reply to the method Cluster.MemberList.
StatusOr<std::vector<EtcdPeer>> ParseEtcdPeers(const std::string& reply);

/// Returns the members in a reply to the method Maintenance.Alarm whose alarm NOSPACE the member
/// `own_id` clears after it has freed space: itself, and those that are not among `peers`.
StatusOr<std::vector<std::string>> FindAlarmsToClear(const std::string& reply,
                                                     const std::vector<EtcdPeer>& peers,
                                                     const std::string& own_id);

struct EtcdStep {
  enum Action { kNone, kRemove, kDiscardData, kAddLearner, kStart, kPromote };

  Action action = kNone;
  std::string argument =
      {};  // The ID to remove or promote, or the initial cluster with which to start.

  bool operator==(const EtcdStep&) const = default;
};

/// Returns the next step of the host with this name and peer URL. `peers` must come from a member
/// that is in contact with a quorum.
EtcdStep NextEtcdStep(const std::vector<EtcdPeer>& peers, const std::string& name,
                      const std::string& url, bool has_data);

}  // namespace sixfold::control
