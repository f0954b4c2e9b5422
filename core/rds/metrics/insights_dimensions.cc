#include "core/rds/metrics/insights_dimensions.h"

#include <algorithm>

#include "core/base/checksum.h"
#include "core/rds/protocol/aws_error.h"

namespace sixfold::rds {
namespace {

constexpr int64_t kDefaultGroupLimit = 10;
constexpr int64_t kMaxGroupLimit = 25;

}  // namespace

std::span<const DimensionGroup> DimensionGroups() {
  static const DimensionGroup kGroups[] = {
      {"db", "database", {"db.name"}},
      {"db.host", "host", {"db.host.id", "db.host.name"}},
      {"db.sql", "text", {"db.sql.id", "db.sql.db_id", "db.sql.statement"}},
      {"db.sql_tokenized",
       "statement",
       {"db.sql_tokenized.id", "db.sql_tokenized.db_id", "db.sql_tokenized.statement"}},
      {"db.user", "user", {"db.user.id", "db.user.name"}},
      {"db.wait_event", "wait", {"db.wait_event.name", "db.wait_event.type"}},
  };
  return kGroups;
}

const DimensionGroup& FindDimensionGroup(std::string_view name) {
  for (const DimensionGroup& group : DimensionGroups())
    if (group.name == name) return group;
  throw AwsError(kInvalidParameterValue,
                 "The dimension group {} is not available. See ListAvailableResourceDimensions.",
                 name);
}

const DimensionGroup& GroupOfDimension(std::string_view dimension) {
  for (const DimensionGroup& group : DimensionGroups())
    if (std::ranges::contains(group.dimensions, dimension)) return group;
  throw AwsError(kInvalidParameterValue,
                 "The dimension {} is not available. See ListAvailableResourceDimensions.",
                 dimension);
}

std::string DimensionValue(std::string_view dimension, const std::string& native_value) {
  if (dimension.ends_with("id")) return fmt::format("{:016X}", Checksum64(native_value));
  if (dimension.ends_with(".type")) return native_value.substr(0, native_value.find('/'));
  return native_value;
}

Grouping::Grouping(const Parameters& structure)
    : group(FindDimensionGroup(structure.RequiredText("Group"))),
      dimensions(structure.TextList("Dimensions")),
      limit(structure.Integer("Limit", 1, kMaxGroupLimit).value_or(kDefaultGroupLimit)) {
  structure.CheckSupported({"Group", "Dimensions", "Limit"});
  for (const std::string& dimension : dimensions)
    if (&GroupOfDimension(dimension) != &group)
      throw AwsError(kInvalidParameterValue, "The dimension {} is not in the group {}.", dimension,
                     group.name);
  if (dimensions.empty()) dimensions.assign(group.dimensions.begin(), group.dimensions.end());
}

Json Grouping::DimensionsOf(const std::string& native_value) const {
  Json values = Json::object();
  for (const std::string& dimension : dimensions)
    values[dimension] = DimensionValue(dimension, native_value);
  return values;
}

}  // namespace sixfold::rds
