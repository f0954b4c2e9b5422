// LoadSamples: who was at work, looked at once a second while sixfold_performance_insights is ON:
// the "average active sessions" of Aurora's Performance Insights. Sessions that agree in all of a
// LoadKind are counted together; sixfoldd collects them by the control socket. At the main loop.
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

struct LoadKind {
  std::string wait;       // "CPU", or what it waits for, as Aurora calls it
  std::string statement;  // its digest text
  std::string user, host, schema;

  auto operator<=>(const LoadKind&) const = default;
};

class LoadSamples {
 public:
  LoadSamples(const Clock& clock, const GlobalVariables& globals,
              const ConnectionRegistry& connections)
      : clock_(clock), globals_(globals), connections_(connections) {}

  void Take();
  /// The samples taken after that second (UTC, since 1970), as JSON:
  ///   {"ok": true, "now": S, "texts": ["CPU", …], "seconds": [{"at": S, "load": [[w, s, u, h, d,
  ///   n], …]}, …]}
  /// where w to d are places in `texts` and n is a count of sessions.
  std::string Json(int64_t after_s) const;

 private:
  struct Second {
    int64_t at_s;
    std::map<LoadKind, uint32_t> load;
  };

  const Clock& clock_;
  const GlobalVariables& globals_;
  const ConnectionRegistry& connections_;
  std::deque<Second> seconds_;
};

}  // namespace sixfold::server
