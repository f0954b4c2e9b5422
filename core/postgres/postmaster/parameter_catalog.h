// ParameterCatalog knows which settings an installed PostgreSQL has, and which values they accept.
// It runs the program `postgres` in a sandbox for that, and needs no server. Thread-safe.
#pragma once

#include <map>
#include <nlohmann/json_fwd.hpp>
#include <string>

#include "core/cluster/config/cluster_config.h"
#include "core/postgres/postmaster/installation.h"

namespace sixfold::postgres {

class ParameterCatalog {
 public:
  /// `directory` must have the sub-directories of sandbox_layout.h. Blocks.
  static StatusOr<ParameterCatalog> Load(Installation installation, std::string directory);

  /// Returns true if a change applies without a restart. That is assumed for the parameters of
  /// extensions, whose names have a dot.
  bool IsDynamic(const std::string& name) const;
  /// Returns InvalidArgument if PostgreSQL would not accept the parameters. Blocks.
  Status Check(const TextMap& parameters) const;
  /// Returns the array of GET /v1/engine_parameters. PostgreSQL does not tell the defaults.
  nlohmann::json Describe() const;

 private:
  struct Parameter {
    bool is_dynamic = false;
    std::string type;
    std::string allowed;
    std::string description;
  };

  ParameterCatalog(Installation installation, std::string directory)
      : installation_(std::move(installation)), directory_(std::move(directory)) {}
  void AddLine(std::string_view line);

  Installation installation_;
  std::string directory_;
  std::map<std::string, Parameter> parameters_;
};

}  // namespace sixfold::postgres
