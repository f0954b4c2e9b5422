// EngineParameters knows which parameters exist and which values they accept. It asks
// the engine's program, which it runs as a short job, so it needs no running instance. All methods
// run on the event loop's thread.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "core/control/cluster/reconfigure/config_change.h"
#include "core/control/store/operations/backup_jobs.h"
#include "core/control/store/resources/parameter_group.h"

namespace sixfold::control {

class EngineParameters {
 public:
  struct Description {
    nlohmann::json parameters;            // The array that GET /v1/engine_parameters returns.
    std::vector<std::string> versions;    // The installed major versions, if the engine has such.
    std::map<std::string, bool> dynamic;  // Tells for each name whether a change applies at once.
  };

  /// `loop` must outlive the object. The jobs write their errors to the log directory of `owner`.
  EngineParameters(EventLoop& loop, const ClusterConfig& owner, const std::string& program_dir);

  /// Describes all parameters. Only the first call for a family runs a job. An empty version
  /// stands for the newest installed one.
  void Describe(const EngineFamily& family, const ResultCallback<const Description*>& done);
  /// Validates values. `done` receives the warnings about those that will have no effect, or
  /// InvalidArgument.
  void Check(const EngineFamily& family, const TextMap& values,
             const ResultCallback<ParameterFindings>& done);

 private:
  void Run(const EngineFamily& family, const std::string& argument,
           ResultCallback<JsonObject> done);

  const std::string program_dir_;
  const std::string log_file_;
  ShortJobs jobs_;
  std::map<std::string, Description> descriptions_;  // By family.
};

}  // namespace sixfold::control
