// NodeReplacement replaces the storage daemon of an additional storage node. Its ranges are read
// from the other AZs meanwhile, so it is stopped only while one of those is complete.
#pragma once

#include <algorithm>

#include "core/control/host/peers/storage_daemons.h"
#include "core/control/host/supervisor/supervised.h"
#include "core/control/host/upgrade/replacement.h"

namespace sixfold::control {

class NodeReplacement final : public Replacement {
 public:
  using Replacement::Replacement;

 private:
  static constexpr uint64_t kStatusTimeoutMs = 2'000;
  static constexpr uint64_t kCaughtUpMs = 500;

  std::string Prerequisite(uint64_t) override {
    const StorageMonitor& monitor = context_.storage.monitor();
    for (size_t i = 0; i < context_.config.azs.size(); ++i) {
      const auto lacks_ranges = [&](const PlacedNodeStatus& node) {
        return node.az == context_.config.azs[i].name && node.absent() && node.ranges > 0;
      };
      if (i != az_index() && monitor.answers(i) &&
          std::ranges::none_of(monitor.last(i)->placement.nodes, lacks_ranges))
        return "";
    }
    return "all storage nodes of another AZ to be up";
  }
  bool HasStarted(uint64_t, uint64_t) override { return PollStatus().ok(); }
  bool HasCaughtUp(uint64_t) override {
    const StatusOr<StorageStatus>& status = PollStatus();
    return status.ok() && status->readable && status->apply_lag_ms <= kCaughtUpMs;
  }

  /// Returns the last answer of the new process, and asks again.
  const StatusOr<StorageStatus>& PollStatus() {
    // A request that is still open shares the ownership of `answer_`.
    if (answer_.use_count() == 1) {
      context_.storage.SendToNode(
          {.name = process_.subject, .host = context_.config.this_host}, R"({"cmd":"status"})",
          kStatusTimeoutMs, [answer = answer_](const StatusOr<std::string>& reply) {
            *answer = reply.ok() ? ParseStorageStatus(*reply) : reply.status();
          });
    }
    return *answer_;
  }

  const std::shared_ptr<StatusOr<StorageStatus>> answer_ =
      std::make_shared<StatusOr<StorageStatus>>();
};

}  // namespace sixfold::control
