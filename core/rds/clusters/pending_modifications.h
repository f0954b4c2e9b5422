// Implements `ApplyImmediately`. Without it, the parameters that Aurora changes only in the
// maintenance window become pending, and all others take effect at once. With it, the pending
// parameters take effect too. A request for the current value cancels a pending one.
//
// A pending value is an annotation of its cluster or instance. maintenance/due_modifications.h
// applies it when the window opens.
#pragma once

#include <string>
#include <vector>

#include "core/rds/clusters/db_cluster.h"
#include "core/rds/protocol/parameters.h"

namespace sixfold::rds {

/// Names a parameter that only DueModifications passes. It restricts `ApplyImmediately` to one of
/// the results of PendingParameters().
inline constexpr char kOnlyPendingParameter[] = "OnlyPendingParameter";

/// Divides the parameters of a request into those that apply now and those that become pending. It
/// does not validate their values.
class Modification {
 public:
  static Modification OfCluster(const Parameters& request, const DbCluster& cluster);
  static Modification OfInstance(const Parameters& request, const DbCluster& cluster,
                                 const Json& instance);

  const Parameters& immediate() const { return immediate_; }
  /// Adds the changes of the pending values to the configuration keys of a native request.
  void AddPendingValues(Json* keys) const;
  /// Returns `error` with a note on each pending value that the request applies without naming it.
  AwsError Explain(const AwsError& error) const;

 private:
  struct Deferrable {
    const char* name;
    std::string current;
  };

  /// Throws InvalidParameterCombination if a parameter would wait for a window that does not exist.
  Modification(const Parameters& request, const Json& resource, bool has_window,
               const std::vector<Deferrable>& deferrable);

  Parameters immediate_{Json::object()};
  Json annotations_ = Json::object();
  std::string notes_;  // See Explain().
};

/// Returns the pending parameters of an instance, or of the `config` of a cluster. A renaming is
/// last.
std::vector<std::string> PendingParameters(const Json& resource);

/// Returns the member `PendingModifiedValues` for an instance, or for the `config` of a cluster.
Json PendingModifiedValues(const Json& resource);

/// Returns the maintenance window of an instance: its own, that of its cluster, or null.
Json MaintenanceWindowOf(const DbCluster& cluster, const Json& instance);

}  // namespace sixfold::rds
