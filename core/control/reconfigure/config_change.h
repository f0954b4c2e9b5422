// What a new YAML changes of a cluster that runs: instances and endpoints come, go and change, some
// settings and parameters count at once and others from a process's next start. Where the data is,
// and who the hosts are, cannot change.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "core/config/cluster_config.h"

namespace sixfold::control {

/// A system variable that the YAML sets to another value than before, or no more.
struct ParameterChange {
  std::string instance;  // empty: of all
  std::string name;
  std::optional<std::string> value;

  bool operator==(const ParameterChange&) const = default;
};

/// An instance's findings about valid parameter changes.
struct ParameterFindings {
  std::vector<std::string> static_names = {};  // take effect at an instance's next start
  std::vector<std::string> warnings = {};      // about parameters that will have no effect
};

struct ConfigChange {
  std::vector<InstanceConfig> new_instances;
  std::vector<std::string> gone_instances;
  std::vector<ParameterChange> parameters;  // only an instance knows whether they can be
  bool proxy = false;                       // it has to hear of it
  bool instance_settings = false;           // instances that run were started with others
  std::vector<std::string> done;            // in words: what is so at once …
  std::vector<std::string> later;           // … and what waits for a start
  std::vector<std::string> warnings;

  bool empty() const { return done.empty() && later.empty() && parameters.empty(); }
  /// Puts the parameters in words. The static ones wait for an instance's start.
  void TellParameters(const ParameterFindings& findings);
};

/// What a target of auto scaling counts, in words; `metric` as the YAML has it.
std::string_view UnitOf(std::string_view metric);

/// Returns FailedPrecondition if `running` has a cluster endpoint and `wanted` has none.
Status CheckClusterEndpointRemains(const ClusterConfig& running, const ClusterConfig& wanted);

/// FailedPrecondition names what cannot change while the cluster runs, and what to do.
StatusOr<ConfigChange> CompareClusters(const ClusterConfig& running, const ClusterConfig& wanted);

}  // namespace sixfold::control
