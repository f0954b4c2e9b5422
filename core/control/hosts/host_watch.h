// What the sixfoldds of the other hosts said last of their hosts, asked ten times a second. A host
// that has not answered for host_timeout_ms is silent: nothing is known of it any more.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <string>

#include "core/base/clock.h"
#include "core/config/cluster_config.h"
#include "core/control/hosts/host_links.h"
#include "core/control/hosts/host_report.h"

namespace sixfold::control {

class HostWatch {
 public:
  HostWatch(const Clock& clock, const ClusterConfig& config, HostLinks& links);

  void Poll();
  /// Null once it is silent, or before its first answer.
  const HostReport* report(const std::string& host) const;
  /// It answered nothing for host_timeout_ms (counted from the start, at first).
  bool silent(const std::string& host) const;
  /// When the last answer was asked for.
  uint64_t seen_ms(const std::string& host) const { return hosts_.at(host).seen_ms; }

 private:
  struct Host {
    std::optional<HostReport> last;
    uint64_t asked_ms = 0;
    uint64_t seen_ms = 0;
    uint64_t heard_ms = 0;
    Call call;
  };
  void Ask(const std::string& name, Host& host);

  const Clock& clock_;
  const ClusterConfig& config_;
  HostLinks& links_;
  std::map<std::string, Host> hosts_;
};

}  // namespace sixfold::control
