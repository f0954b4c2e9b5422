#include "core/engine/sql/ast/statement_traits.h"

#include <gtest/gtest.h>

#include "core/engine/sql/parser.h"

namespace sixfold::sql {
namespace {

bool TextHasTrait(std::string_view text, Trait traits) {
  Arena arena;
  return HasTrait(*Parse(text, {}, &arena).statement, traits);
}

TEST(StatementTraits, OneTraitOfASetIsEnough) {
  EXPECT_TRUE(TextHasTrait("DROP USER u", Trait::kDdl | Trait::kAccountManagement));
  EXPECT_FALSE(TextHasTrait("SELECT 1", Trait::kDdl | Trait::kAccountManagement));
}

TEST(StatementTraits, DependOnClauses) {
  const struct {
    Trait trait;
    std::string_view with, without;
  } cases[] = {
      {Trait::kReturnsRows, "SELECT 1", "SELECT 1 INTO @a"},
      {Trait::kEndsTransaction, "DROP TABLE t", "DROP TEMPORARY TABLE t"},
      {Trait::kForbiddenInXa, "CREATE TABLE t (a INT)", "CREATE TEMPORARY TABLE t (a INT)"},
      {Trait::kMayChangeUnnamedTables, "CREATE TABLE t SELECT f()", "CREATE TABLE t (a INT)"},
      {Trait::kDdl, "ANALYZE TABLE t DROP HISTOGRAM ON a", "ANALYZE TABLE t"},
      {Trait::kMayCopyRows, "OPTIMIZE TABLE t", "CHECK TABLE t"},
      {Trait::kKeepsDiagnostics, "SHOW WARNINGS", "SHOW STATUS"},
      {Trait::kNeedsNoWriterLease, "SHOW STATUS", "SHOW TABLES"},
      {Trait::kCommitsNothing, "XA RECOVER", "XA COMMIT 'x'"},
      {Trait::kCommitsNoOpenTransaction, "XA END 'x'", "XA PREPARE 'x'"},
      {Trait::kForbiddenUnderLockTables, "DROP FUNCTION f", "DROP TRIGGER t"},
      {Trait::kPlannedWhenPrepared, "EXPLAIN SELECT 1", "EXPLAIN FOR CONNECTION 1"},
  };
  for (const auto& [trait, with, without] : cases) {
    EXPECT_TRUE(TextHasTrait(with, trait)) << with;
    EXPECT_FALSE(TextHasTrait(without, trait)) << without;
  }
}

}  // namespace
}  // namespace sixfold::sql
