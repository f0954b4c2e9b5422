// Translates the source of an event from the terms of the native API into those of RDS.
#pragma once

#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "core/rds/protocol/parameters.h"

namespace sixfold::rds {

struct SourceType {
  std::string_view native;
  std::string_view aws;
  std::string_view arn_type;
};
inline constexpr SourceType kSourceTypes[] = {
    {"db-cluster", "db-cluster", "cluster"},
    {"db-instance", "db-instance", "db"},
    {"db-cluster-snapshot", "db-cluster-snapshot", "cluster-snapshot"},
    {"db-parameter-group", "db-parameter-group", "pg"},
    {"db-cluster-parameter-group", "db-parameter-group", "cluster-pg"},
};

/// Returns the type with this native name, or null.
const SourceType* FindSourceType(std::string_view native);

/// Returns the parameter `SourceType`, or an empty string. Throws InvalidParameterValue.
std::string RequestedSourceType(const Parameters& parameters);

/// Knows the clusters and instances whose identifiers differ from their native IDs.
class SourceIdentifiers {
 public:
  /// `clusters` is the result of ControlClient::ListClusters().
  explicit SourceIdentifiers(const std::vector<Json>& clusters);

  /// Returns the present identifier of a source, given the members of a native event.
  std::string Of(const std::string& cluster, std::string_view type, const std::string& id) const;

  bool operator==(const SourceIdentifiers&) const = default;

 private:
  std::map<std::string, std::string> identifiers_;
};

}  // namespace sixfold::rds
