// Finds the other nodes that should hold a key, for copying or comparing its rows. Must be used
// only on the home thread, which runs the daemon's event loop.
#pragma once

#include "storage/node/placement/placement_watch.h"
#include "storage/stream/peer_links.h"

namespace sixfold::storage {

class RangeSources {
 public:
  /// The references must outlive this object.
  RangeSources(const NodeOptions& options, const PlacementWatch& watch, PeerLinks& links)
      : options_(options), watch_(watch), links_(links) {}

  /// Returns a connected owner of `key`, or null if there is none. `turn` counts the caller's
  /// attempts: at 0 the owner in this AZ is preferred, and later calls cycle through the AZs.
  PeerLinks::Peer* Next(std::string_view key, size_t* turn);
  /// Returns the addresses of all nodes among which Next() chooses, connected or not.
  std::vector<std::string> Addresses(std::string_view key) const;
  /// Returns the first key after `key` at which the owner changes in any AZ, or an empty string.
  std::string NextBoundary(std::string_view key) const;

 private:
  /// Returns the address of the owner of `key` in an AZ, or an empty string if it is no source.
  std::string OwnerAddress(uint32_t az, std::string_view key) const;

  const NodeOptions& options_;
  const PlacementWatch& watch_;
  PeerLinks& links_;
};

}  // namespace sixfold::storage
