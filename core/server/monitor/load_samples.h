// LoadSamples samples the active sessions once a second while sixfold_performance_insights is ON.
// The samples give the "average active sessions" metric of Aurora's Performance Insights. sixfoldd
// collects them through the control socket.
//
// LoadSamples must be used on the main loop only.
#pragma once

#include <compare>
#include <cstdint>
#include <deque>
#include <map>
#include <string>

#include "core/base/clock.h"

namespace sixfold::server {

class ConnectionRegistry;
class GlobalVariables;

/// The dimensions by which load is grouped. Sessions that agree in all of them are counted
/// together.
struct LoadDimensions {
  std::string wait;       // Aurora's name for the wait event, or "CPU".
  std::string statement;  // The digest text of the running statement.
  std::string user, host, schema;
  std::string text;  // The running statement with its literals, but without passwords.

  auto operator<=>(const LoadDimensions&) const = default;
};

class LoadSamples {
 public:
  LoadSamples(const Clock& clock, const GlobalVariables& globals,
              const ConnectionRegistry& connections)
      : clock_(clock), globals_(globals), connections_(connections) {}

  /// Samples the active sessions, unless sixfold_performance_insights is OFF. A sample without
  /// active sessions is discarded. The last 120 samples are retained.
  void TakeSample();
  /// Returns the samples taken after `after_s` (seconds since the Unix epoch), as a
  /// messages::LoadReply.
  std::string Json(int64_t after_s) const;

 private:
  struct Sample {
    int64_t at_s;
    std::map<LoadDimensions, uint32_t> load;
  };

  const Clock& clock_;
  const GlobalVariables& globals_;
  const ConnectionRegistry& connections_;
  std::deque<Sample> samples_;
};

}  // namespace sixfold::server
