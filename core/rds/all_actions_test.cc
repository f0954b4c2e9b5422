#include "core/rds/all_actions.h"

#include <absl/strings/str_split.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <fstream>
#include <map>

namespace sixfold::rds {
namespace {

/// Returns the roles in the rows of the form "| `Action`, `Action` | role | ... |", by action.
std::map<std::string, std::string> DocumentedRoles() {
  std::map<std::string, std::string> roles;
  std::ifstream page("docs/reference/aws-actions.md");
  for (std::string line; std::getline(page, line);) {
    const std::vector<std::string> cells = absl::StrSplit(line, " | ");
    if (cells.size() < 3 || !control::ParseApiRole(cells[1])) continue;
    const std::string names = cells[0].substr(0, cells[0].find(" with "));  // A parameter follows.
    for (const auto name : absl::StrSplit(names, absl::ByAnyChar("|`, "), absl::SkipEmpty()))
      roles[std::string(name)] = cells[1];
  }
  return roles;
}

TEST(AllActions, RequireTheDocumentedRoles) {
  std::map<std::string, std::string> declared;
  const ActionTable table = AllActions();
  for (const auto& [service, action] : table.entries()) {
    if (service == Service::kDataApi) {
      EXPECT_EQ(action.role, ApiRole::kViewer) << action.name;  // The key's db_users decides.
    } else {
      declared[std::string(action.name)] = NameOf(action.role);
    }
  }
  EXPECT_THAT(declared, testing::ContainerEq(DocumentedRoles()));
}

}  // namespace
}  // namespace sixfold::rds
