#include "core/server/variables/versioned_variables.h"

#include <gtest/gtest.h>

#include "core/base/versions/version_differences.h"

namespace sixfold::server {
namespace {

TEST(VersionedVariables, TheTableNamesOnlyVariablesThatExist) {
  for (const VersionDifference& row : VersionDifferences(DifferenceKind::kVariable)) {
    EXPECT_NE(FindVariable(row.name), kNoVariable) << row.name;
    if (!row.related.empty()) {
      EXPECT_NE(FindVariableIn(kNewestEngineVersion, row.related), kNoVariable) << row.related;
    }
  }
}

TEST(VersionedVariables, TheDefinitionsHaveTheDefaultsOfTheOldestVersion) {
  for (const VersionDifference& row : VersionDifferences(DifferenceKind::kDefault)) {
    ASSERT_NE(FindVariable(row.name), kNoVariable) << row.name;
    const VariableDef& def = AllVariables()[FindVariable(row.name)];
    EXPECT_EQ(VariableDefaultIn(kOriginalEngineVersion, def), VariableDefault(def)) << row.name;
    EXPECT_EQ(VariableText(def, VariableDefaultIn(kNewestEngineVersion, def)),
              row.ValueIn(kNewestEngineVersion));
  }
}

}  // namespace
}  // namespace sixfold::server
