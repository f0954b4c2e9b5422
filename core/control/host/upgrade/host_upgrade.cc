#include "core/control/host/upgrade/host_upgrade.h"

#include <fmt/format.h>

#include "core/base/log.h"
#include "core/cluster/release/feature_level.h"
#include "core/control/host/upgrade/cluster_upgrade.h"

namespace sixfold::control {
namespace {

constexpr uint64_t kDaemonCheckTimeoutMs = 60'000;

}  // namespace

HostUpgrade::HostUpgrade(EventLoop& loop, std::string program_dir,
                         std::vector<std::string> arguments, std::function<void()> restart)
    : loop_(loop),
      programs_(std::move(program_dir)),
      arguments_(std::move(arguments)),
      restart_(std::move(restart)) {}

Status HostUpgrade::CheckPrograms() const {
  ASSIGN_OR_RETURN(const Release release, programs_.CommonRelease());
  for (const ClusterUpgrade* const cluster : clusters_)
    RETURN_IF_ERROR(CheckFeatureLevel("the installed release", release, cluster->cluster_id(),
                                      cluster->level()));
  return OkStatus();
}

void HostUpgrade::AnnouncePrograms() {
  for (ClusterUpgrade* const cluster : clusters_) cluster->OnProgramsInstalled();
}

std::string HostUpgrade::WaitReason() const {
  const auto locked_out =
      std::ranges::find_if_not(clusters_, &ClusterUpgrade::master_key_is_usable);
  if (locked_out == clusters_.end()) return "";
  return fmt::format(
      "sixfoldd: waiting for the master key of cluster {} to be restored or replaced",
      (*locked_out)->cluster_id());
}

void HostUpgrade::ReplaceDaemon(const std::string& log_file) {
  if (check_ != nullptr) return;
  JobSpec spec{{programs_.PathOf(kDaemonProgram), "--check"}, log_file, "", kDaemonCheckTimeoutMs};
  spec.arguments.insert(spec.arguments.end(), arguments_.begin(), arguments_.end());
  check_ = std::make_unique<Job>(
      loop_, std::move(spec), nullptr, [this](const StatusOr<JsonObject>& result) {
        if (result.ok()) return restart_();
        log::Warning("sixfoldd cannot restart: {}", MessageOf(result.status()));
        for (ClusterUpgrade* const cluster : clusters_)
          if (cluster->running())
            cluster->Fail(WithContext(result.status(), "the new sixfoldd cannot start"));
        check_.reset();
      });
}

std::string HostTurn::Acquire(const std::vector<PeerClaim>& peers, uint64_t now_ms) {
  if (held_) return "";
  if (const auto failed = std::ranges::find_if(peers, &PeerClaim::has_failed);
      failed != peers.end()) {
    Release();
    return fmt::format(
        "waiting for host {}, whose upgrade has failed; see `sixfoldctl upgrade show` there",
        failed->host);
  }
  const auto other_upgrade = [](const PeerClaim& peer) {
    return fmt::format("waiting for host {} to finish its upgrade", peer.host);
  };
  for (const PeerClaim& peer : peers) {
    if (!peer.claims || peer.host > this_host_) continue;
    Release();
    return other_upgrade(peer);
  }
  claimed_ms_ = claimed_ms_.value_or(now_ms);
  for (const PeerClaim& peer : peers) {
    if (peer.claims) return other_upgrade(peer);
    if (!peer.reachable || peer.requested_ms <= *claimed_ms_)
      return fmt::format("waiting for an answer from host {}", peer.host);
  }
  held_ = true;
  return "";
}

void HostTurn::Release() {
  claimed_ms_.reset();
  held_ = false;
}

}  // namespace sixfold::control
