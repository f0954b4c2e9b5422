#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <yaml-cpp/yaml.h>

#include <set>

#include "core/config/serverless_config.h"
#include "core/config/size_class.h"
#include "core/control/api/native_api.h"
#include "core/control/api/openapi_text.h"

namespace sixfold::control {
namespace {

/// Converts "/v1/instances/{id}" to "/v1/instances/*".
std::string WithStar(std::string path) {
  const size_t begin = path.find('{');
  return begin == path.npos ? path : path.replace(begin, path.find('}') - begin + 1, "*");
}

TEST(OpenApi, DescribesExactlyTheServedRoutes) {
  std::set<std::string> served, described;
  for (const auto& route : NativeApi::Routes())
    served.insert(
        fmt::format("{} {} for {}s", route.method, route.path, NameOf(route.required_role)));
  const YAML::Node document = YAML::Load(std::string(OpenApiText()));
  for (const auto& path : document["paths"])
    for (const auto& operation : path.second) {
      if (!operation.second.IsMap()) continue;  // Skips the path's shared "parameters".
      std::string method = operation.first.Scalar();
      for (char& c : method) c = static_cast<char>(std::toupper(static_cast<unsigned char>(c)));
      described.insert(fmt::format("{} {} for {}s", method, WithStar(path.first.Scalar()),
                                   operation.second["x-role"].Scalar()));
    }
  EXPECT_THAT(described, testing::ContainerEq(served));
  EXPECT_GT(served.size(), 20u);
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
