// HostUpgrade is the part of an upgrade that the clusters of one sixfoldd share: the installed
// programs, and the replacement of sixfoldd itself. That replacement is the first step of whichever
// cluster upgrades first. The new program must accept the configuration file and the feature level
// of every running cluster before it replaces the old one.
//
// All methods run on the event loop's thread.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "core/control/host/upgrade/installed_programs.h"
#include "core/control/store/operations/job.h"

namespace sixfold::control {

class ClusterUpgrade;

class HostUpgrade {
 public:
  /// `arguments` are those with which sixfoldd was started, without the program. `restart` must end
  /// the event loop and execute the installed sixfoldd.
  HostUpgrade(EventLoop& loop, std::string program_dir, std::vector<std::string> arguments,
              std::function<void()> restart);

  /// Each ClusterUpgrade registers itself for its lifetime.
  void Add(ClusterUpgrade* cluster) { clusters_.push_back(cluster); }
  void Remove(ClusterUpgrade* cluster) { std::erase(clusters_, cluster); }
  const std::vector<ClusterUpgrade*>& clusters() const { return clusters_; }

  const InstalledPrograms& programs() const { return programs_; }
  /// Returns an error if the installed programs are incomplete, or do not support the feature level
  /// of one of the clusters.
  Status CheckPrograms() const;
  /// Tells all clusters that programs have been installed. Each follows its policy.
  void AnnouncePrograms();
  /// Returns what must happen before sixfoldd may be replaced, or an empty string.
  std::string WaitReason() const;
  /// Checks the installed sixfoldd and then restarts as that program. If the check fails, the
  /// upgrades that are running fail, and `log_file` has the details. Does nothing while a check is
  /// in progress.
  void ReplaceDaemon(const std::string& log_file);

 private:
  EventLoop& loop_;
  const InstalledPrograms programs_;
  const std::vector<std::string> arguments_;
  const std::function<void()> restart_;
  std::vector<ClusterUpgrade*> clusters_;
  std::unique_ptr<Job> check_;
};

/// Describes what this host knows of another host's claim.
struct PeerClaim {
  std::string host;
  bool reachable = false;
  bool claims = false;
  uint64_t requested_ms = 0;  // When the report was requested.
  bool has_failed = false;
};

/// HostTurn lets one host of a cluster at a time replace its processes, so that an upgrade never
/// takes down two AZs at once. It is the one-bit algorithm of Burns and Lamport, with the host
/// reports as the shared variables:
///
/// 1. A host publishes a claim in its report.
/// 2. It has the turn once every other host has sent a report without a claim, in answer to a
///    request from after step 1. Of two hosts that claim, at least one thus sees the other's claim.
/// 3. A host that sees the claim of a host with a smaller name withdraws its own, and starts again
///    when that claim has gone.
///
/// No host gets the turn while another is unreachable or its upgrade has failed, so a broken
/// release harms only one host. A single host always has the turn.
class HostTurn {
 public:
  explicit HostTurn(std::string this_host) : this_host_(std::move(this_host)) {}

  /// Tries to get the turn. Returns an empty string if this host has it, and otherwise describes
  /// what it is waiting for.
  std::string Acquire(const std::vector<PeerClaim>& peers, uint64_t now_ms);
  void Release();
  /// Returns the claim that this host must publish.
  bool claims() const { return claimed_ms_.has_value(); }

 private:
  const std::string this_host_;
  std::optional<uint64_t> claimed_ms_;
  bool held_ = false;
};

}  // namespace sixfold::control
