// Parameters of the YAML on their way to the instances: one of them checks what is new before it is
// written or applied, and those of this host are told.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "core/control/reconfigure/config_change.h"
#include "core/control/supervisor/instance_list.h"

namespace sixfold::control {

class InstanceParameters {
 public:
  /// Both live longer.
  InstanceParameters(const ClusterConfig& config, const InstanceList& instances)
      : config_(config), instances_(instances) {}

  /// Receives the findings, or the reason why a parameter is refused.
  using Checked = std::function<void(StatusOr<ParameterFindings> findings)>;
  void Check(const std::vector<ParameterChange>& changes, const Checked& done) const;
  /// Another host's instances hear it from their own sixfoldd, which goes by its own YAML.
  void Tell(std::function<void()> done);
  /// Tells those that started while they changed, or were started by an earlier sixfoldd.
  void Poll(uint64_t now_ms);

 private:
  void AskOneOf(std::vector<std::string> ids, const std::string& request,
                const Call::Done& answer) const;
  void Configure(const LocalInstance& instance, const std::string& configuration,
                 std::function<void()> done);

  const ClusterConfig& config_;
  const InstanceList& instances_;
  size_t being_told_ = 0;
  uint64_t told_ms_ = 0;
};

}  // namespace sixfold::control
