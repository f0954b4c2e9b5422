#include "core/control/host/upgrade/host_turn.h"

#include <fmt/format.h>

namespace sixfold::control {

std::string HostTurn::Acquire(const std::vector<PeerClaim>& peers, uint64_t now_ms) {
  if (held_) return "";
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
