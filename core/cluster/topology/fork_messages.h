// Defines the commands with which sixfoldd makes the storage daemons fork a volume for a clone
// (docs/internals/formats/control-api.md). fork_coordinator.h describes the protocol.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/ids.h"
#include "core/base/status.h"
#include "core/base/uuid.h"

namespace sixfold::topology {

/// Identifies the clone.
struct ForkTarget {
  std::string cluster_id;
  Uuid volume;
};

/// The place in the parent's log at which the clone branches off.
struct ForkPoint {
  Lsn lsn;
  Epoch epoch;          // At least the epoch that wrote `lsn`.
  int64_t time_us = 0;  // At least the commit time of `lsn`.
};

enum class ForkStep { kPrepare, kLocate, kSeed, kAbort };

struct ForkRequest {
  ForkStep step = ForkStep::kPrepare;
  uint64_t attempt = 0;  // Increases from one attempt for a clone to the next.
  ForkTarget target;
  /// For kLocate, the lowest acceptable LSN. For kSeed, the fork point.
  ForkPoint point;
};

struct ForkReply {
  /// For kPrepare, the lowest LSN at which this daemon can fork. For kLocate, the fork point.
  ForkPoint point;
  /// For kPrepare, the copies that can take part. For kSeed, the copies that were seeded.
  uint64_t copies = 0;
  std::string warning;  // The reason why a copy was not seeded, or empty.
  /// For kPrepare and kSeed, this node and the others of its AZ that own keys. It is empty if the
  /// daemon's release cannot clone a volume with additional nodes.
  std::vector<std::string> owners;
};

std::string EncodeForkRequest(const ForkRequest& request);
/// Returns InvalidArgument if the request is malformed.
StatusOr<ForkRequest> ParseForkRequest(std::string_view text);

std::string EncodeForkReply(const StatusOr<ForkReply>& reply);
/// Returns the daemon's error with its code, or Internal if the reply is malformed.
StatusOr<ForkReply> ParseForkReply(std::string_view text);

}  // namespace sixfold::topology
