#include "core/control/api/permissions.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <set>

#include "core/cluster/messages/storage_commands.h"
#include "core/control/api/native_api.h"

namespace sixfold::control {
namespace {

constexpr ApiRoute kStorageRoute{"POST", "/v1/storage/*"};

bool MaySendToStorage(ApiRole role, std::string_view command,
                      const std::vector<std::string>& arguments = {}) {
  return AuthorizeCommand(role, kStorageRoute, command, arguments).ok();
}

TEST(Permissions, EveryRouteDeclaresOneRole) {
  const std::vector<ApiRoute> routes = NativeApi::Routes();
  for (const ApiRoute& route : routes) {
    EXPECT_NE(route.role, kNoRole) << route.path;
    EXPECT_EQ(std::ranges::count(routes, route), 1) << route.path;
  }
  for (const Permission& row : Permissions()) {
    EXPECT_EQ(std::ranges::count(routes, row.route()), 1) << row.path;
    EXPECT_NE(row.query.empty(), row.command.empty()) << row.path;
  }
}

TEST(Permissions, EveryCommandOfTheStorageDaemonIsDeclaredOnce) {
  const std::multiset<std::string_view> served(std::begin(messages::kStorageCommands),
                                               std::end(messages::kStorageCommands));
  std::multiset<std::string_view> declared;
  for (const Permission& row : Permissions())
    if (row.route() == kStorageRoute && !row.command.empty()) declared.insert(row.command);
  EXPECT_THAT(declared, testing::ContainerEq(served));
}

TEST(Permissions, AnythingUndeclaredIsRefusedEvenToAnAdministrator) {
  EXPECT_TRUE(AuthorizeRoute(ApiRole::kAdmin, {"GET", "/v1/status", ApiRole::kViewer}, {}).ok());
  EXPECT_FALSE(AuthorizeRoute(ApiRole::kAdmin, {"PUT", "/v1/status"}, {}).ok());
  EXPECT_FALSE(AuthorizeRoute(ApiRole::kAdmin, {"GET", "/v1/new"}, {}).ok());
  EXPECT_TRUE(MaySendToStorage(ApiRole::kAdmin, "checkpoint"));
  EXPECT_FALSE(MaySendToStorage(ApiRole::kAdmin, "checkpoint", {"action"}));
  EXPECT_FALSE(MaySendToStorage(ApiRole::kAdmin, "checkpoint", {""}));
  for (const char* command : {"", "new", "Status", "disk"})
    EXPECT_FALSE(MaySendToStorage(ApiRole::kAdmin, command)) << command;
}

TEST(Permissions, ARequestHasNoRoleUntilOneIsEstablished) {
  for (const ApiRoute& route : NativeApi::Routes())
    EXPECT_FALSE(AuthorizeRoute(ApiRequest().role, route, {}).ok()) << route.path;
  EXPECT_FALSE(Permits(ApiRole::kAdmin, ApiRole()));
}

TEST(Permissions, AParameterOrACommandCanRequireAHigherRole) {
  constexpr ApiRoute kLoad{"GET", "/v1/load", ApiRole::kViewer};
  EXPECT_TRUE(AuthorizeRoute(ApiRole::kViewer, kLoad, {{"by", "user"}, {"user", "text"}}).ok());
  EXPECT_FALSE(AuthorizeRoute(ApiRole::kViewer, kLoad, {{"by", "text"}}).ok());
  EXPECT_FALSE(AuthorizeRoute(ApiRole::kViewer, kLoad, {{"text", ""}}).ok());
  EXPECT_TRUE(AuthorizeRoute(ApiRole::kOperator, kLoad, {{"by", "text"}}).ok());
  EXPECT_TRUE(MaySendToStorage(ApiRole::kOperator, "detach", {"copy"}));
  EXPECT_FALSE(MaySendToStorage(ApiRole::kOperator, "replace", {"mount"}));
  EXPECT_TRUE(MaySendToStorage(ApiRole::kAdmin, "replace", {"mount"}));
}

}  // namespace
}  // namespace sixfold::control
