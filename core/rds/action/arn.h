// Formats and parses Amazon Resource Names (ARNs):
// arn:aws:<service>:<region>:<account>:<type>:<name>.
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace sixfold::rds {

struct Arn {
  std::string service;
  std::string type;  // For RDS: "cluster", "db", "cluster-snapshot", "cluster-pg" and so on.
  std::string name;
};

/// Identifies the account and the region in which the resources appear to be.
struct Account {
  std::string id;
  std::string region;

  std::string ArnOf(std::string_view type, std::string_view name,
                    std::string_view service = "rds") const;
  /// Returns nothing unless `text` is an ARN in this account and region.
  std::optional<Arn> ParseArn(std::string_view text) const;
  /// Returns the name in `identifier` if that is the ARN of an RDS resource of this type, and
  /// `identifier` itself otherwise.
  std::string NameOf(std::string_view type, const std::string& identifier) const;
};

}  // namespace sixfold::rds
