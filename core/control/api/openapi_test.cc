#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <yaml-cpp/yaml.h>

#include <set>

#include "core/cluster/config/serverless_config.h"
#include "core/cluster/config/size_class.h"
#include "core/control/api/native_api.h"
#include "core/control/api/openapi_text.h"
#include "core/control/api/permissions.h"

namespace sixfold::control {
namespace {

/// Converts "/v1/instances/{id}" to "/v1/instances/*".
std::string WithStar(std::string path) {
  const size_t begin = path.find('{');
  return begin == path.npos ? path : path.replace(begin, path.find('}') - begin + 1, "*");
}

/// Adds a line for the role of an operation, and for each query parameter and command with a role.
void AddDescribedRoles(const std::string& route, const YAML::Node& operation,
                       std::set<std::string>* lines) {
  lines->insert(fmt::format("{} for {}s", route, operation["x-role"].Scalar()));
  for (const char* key : {"x-query-roles", "x-command-roles"})
    for (const auto& entry : operation[key])
      lines->insert(
          fmt::format("{} {} for {}s", route, entry.first.Scalar(), entry.second.Scalar()));
}

TEST(OpenApi, DescribesExactlyTheDeclaredPermissions) {
  std::set<std::string> declared, described;
  for (const ApiRoute& route : NativeApi::Routes())
    declared.insert(fmt::format("{} {} for {}s", route.method, route.path, NameOf(route.role)));
  for (const Permission& row : Permissions()) {
    const std::string_view condition = row.query.empty() ? row.command : row.query;
    if (row.role == kNoRole) continue;
    declared.insert(fmt::format("{} {}{}{} for {}s", row.method, row.path,
                                condition.empty() ? "" : " ", condition, NameOf(row.role)));
  }
  const YAML::Node document = YAML::Load(std::string(OpenApiText()));
  for (const auto& path : document["paths"])
    for (const auto& operation : path.second) {
      if (!operation.second.IsMap()) continue;  // Skips the path's shared "parameters".
      std::string method = operation.first.Scalar();
      for (char& c : method) c = static_cast<char>(std::toupper(static_cast<unsigned char>(c)));
      AddDescribedRoles(method + " " + WithStar(path.first.Scalar()), operation.second, &described);
    }
  EXPECT_THAT(described, testing::ContainerEq(declared));
  EXPECT_GT(declared.size(), 20u);
}

TEST(OpenApi, AcceptsAllSizeClasses) {
  const YAML::Node document = YAML::Load(std::string(OpenApiText()));
  const std::string pattern =
      document["components"]["schemas"]["Instance"]["properties"]["class"]["pattern"].Scalar();
  for (const SizeClass& size : SizeClasses())
    EXPECT_THAT(size.name, testing::MatchesRegex(pattern));
  EXPECT_THAT(std::string(kServerlessClass), testing::MatchesRegex(pattern));
  EXPECT_THAT("db.r6g.small", testing::Not(testing::MatchesRegex(pattern)));
}

}  // namespace
}  // namespace sixfold::control
