// A commit marker is a row that the holder of the epoch adds to each commit of another writer, its
// peer (see core/engine/txn/multi_writer/README.md). If the reply is lost, the peer reads the
// marker to learn whether the commit is durable.
//
//   key     00 00 10 | instance name | 00 | slot (u32, big-endian)
//   value   connection (u64) | call (u64)
//
// A peer gives each commit in flight a slot of its own, and reuses the slot once the outcome is
// known. An instance therefore has as many markers as it has ever had commits in flight.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "core/base/bytes.h"
#include "storage/log/system_keys.h"

namespace sixfold::storage {

/// Identifies a commit of a peer.
struct CommitMarker {
  /// The number of the connection. Numbers increase over the life of the volume.
  uint64_t connection = 0;
  uint64_t call = 0;

  static std::string Key(std::string_view instance, uint32_t slot) {
    std::string key(kCommitMarkerPrefix);
    key.append(instance).push_back('\0');
    PutBigEndian32(&key, slot);
    return key;
  }

  std::string Encode() const {
    std::string value;
    PutFixed(&value, connection);
    PutFixed(&value, call);
    return value;
  }

  static CommitMarker Decode(std::string_view value) {
    ByteReader in(value);
    return {in.Fixed<uint64_t>(), in.Fixed<uint64_t>()};
  }

  bool operator==(const CommitMarker&) const = default;
};

}  // namespace sixfold::storage
