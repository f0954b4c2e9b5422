// One connection to the storage daemon: a writer, a candidate or a peer.
#pragma once

#include <memory>
#include <string>

#include "core/base/net/network.h"
#include "storage/copy/transfer/base_image.h"
#include "storage/node/state/compared_bases.h"
#include "storage/node/storage_node.h"

namespace sixfold::storage {

struct StorageNode::Session {
  std::unique_ptr<Connection> connection;
  std::string sender;   // empty until its hello
  bool remote = false;  // of another host: its monotonic clock says nothing here
  bool writes = false;  // it asked for a promise
  Epoch epoch;          // promised to it by a copy here
  /// The last space report that this writer got had a limit.
  bool space_limited = false;
  // A peer that catches up: log from here on is kept for it, until it is silent for a while. The
  // lowest position it asked for in this span of time and in the one before.
  Lsn pinned = kMaxLsn;
  Lsn pinned_before = kMaxLsn;
  uint64_t pins_since_ms = 0;
  // A base being read out for a peer.
  std::unique_ptr<BaseImage> image;
  uint64_t image_id = 0;
  // Bases that a peer compares with its own.
  std::shared_ptr<ComparedBases> compared;
  uint64_t compared_id = 0;
  uint64_t compared_ms = 0;
};

}  // namespace sixfold::storage
