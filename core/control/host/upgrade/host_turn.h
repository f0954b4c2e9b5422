// HostTurn lets one host of a cluster at a time replace its processes, so that an upgrade never
// takes down two AZs at once. It is the one-bit algorithm of Burns and Lamport, with the host
// reports as the shared variables:
//
// 1. A host publishes a claim in its report.
// 2. It has the turn once every other host has sent a report without a claim, in answer to a
//    request from after step 1. Of two hosts that claim, at least one thus sees the other's claim.
// 3. A host that sees the claim of a host with a smaller name withdraws its own, and starts again
//    when that claim has gone.
//
// No host gets the turn while another is unreachable. A single host always has it.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace sixfold::control {

/// Describes what this host knows of another host's claim.
struct PeerClaim {
  std::string host;
  bool reachable = false;
  bool claims = false;
  uint64_t requested_ms = 0;  // When the report was requested.
};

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
