// MetricsChannel publishes the finished minutes of the cluster's history of metrics. As in Aurora,
// an instance's value is published under three sets of dimensions, and the volume's under the
// first:
//
// clang-format off
//   DBClusterIdentifier
//   DBClusterIdentifier, Role
//   DBInstanceIdentifier
// clang-format on
//
// On several hosts, a minute is published by the host that is the leader when it finishes. If
// there is no leader then, the next one publishes it.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "core/publisher/channel.h"

namespace sixfold::publisher {

class MetricsChannel final : public Channel {
 public:
  explicit MetricsChannel(const ChannelContext& context) : context_(context) {}

  Status Publish(Cursor& cursor, Round* round) override;

 private:
  struct Datum {
    int64_t minute_s = 0;
    std::string metric;
    std::string unit;
    std::map<std::string, std::string> dimensions;
    double value = 0;
  };

  /// Returns the values of the minutes in [from_s, to_s) by time, in a reproducible order.
  StatusOr<std::vector<Datum>> ReadHistory(int64_t from_s, int64_t to_s) const;
  void AddSeries(const nlohmann::json& series, const std::string& role,
                 std::vector<Datum>* data) const;
  Status PublishMinutes(int64_t from_s, int64_t to_s, Cursor& cursor, Round* round) const;
  Status Put(const std::vector<Datum>& data) const;

  const ChannelContext& context_;
  uint64_t retain_until_ms_ = 0;  // Until then, no minute is left to another host.
};

}  // namespace sixfold::publisher
