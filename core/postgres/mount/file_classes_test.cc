#include "core/postgres/mount/file_classes.h"

#include <gtest/gtest.h>

namespace sixfold::postgres {
namespace {

using storage::files::FileKind;

TEST(FileClasses, StoredFilesHaveTheirKinds) {
  const std::pair<const char*, FileKind> expected[] = {
      {"base/5/16384", FileKind::kTable},
      {"base/5/16384_vm.1", FileKind::kTable},
      {"global/1262", FileKind::kTable},
      {"pg_tblspc/16400/PG_15_202209061/5/16401", FileKind::kTable},
      {"global/pg_control", FileKind::kPages},
      {"pg_xact/0000", FileKind::kPages},
      {"pg_multixact/members/0000", FileKind::kPages},
      {"pg_wal/000000010000000000000001", FileKind::kLog},
      {"pg_wal/xlogtemp.7", FileKind::kLog},
      {"base/5/pg_filenode.map", FileKind::kOrdinary},
      {"base/5/2027.csv", FileKind::kOrdinary},
      {"pg_replslot/t1/state", FileKind::kOrdinary},
      {"pg_twophase/000002E4", FileKind::kOrdinary},
      {"pg_subtrans", FileKind::kOrdinary},
      {"postgresql.auto.conf", FileKind::kOrdinary}};
  for (const auto& [path, kind] : expected) {
    EXPECT_EQ(ClassifyPath(path).kind, kind) << path;
    EXPECT_FALSE(ClassifyPath(path).is_local) << path;
  }
}

TEST(FileClasses, RuntimeFilesAreLocal) {
  for (const char* path : {"postmaster.pid", "base/pgsql_tmp", "base/5/t3_16384_fsm",
                           "global/pg_internal.init.42", "pg_subtrans/0000", "pg_stat_tmp/x"})
    EXPECT_TRUE(ClassifyPath(path).is_local) << path;
}

TEST(FileClasses, PromotionIsForbidden) {
  EXPECT_TRUE(ClassifyPath("promote").is_forbidden);
  EXPECT_TRUE(ClassifyPath("pg_wal/00000002.history").is_forbidden);
  EXPECT_FALSE(ClassifyPath("pg_wal/000000010000000000000002.00000028.backup").is_forbidden);
}

TEST(FileClasses, OnlyPagesOfMainForksWithTheSameRealLsnAreEquivalent) {
  const auto page = [](char lsn, char rest) {
    return std::string({0, 0, 0, 0, lsn, 0, 0, 0}) + std::string(8184, rest);
  };
  EXPECT_TRUE(ArePagesEquivalent("base/5/16384.1", page(2, 'a'), page(2, 'b')));
  EXPECT_FALSE(ArePagesEquivalent("base/5/16384", page(2, 'a'), page(3, 'a')));
  for (const char lsn : {0, 1})
    EXPECT_FALSE(ArePagesEquivalent("base/5/16384", page(lsn, 'a'), page(lsn, 'b')));
  for (const char* path :
       {"base/5/16384_vm", "base/5/16384_fsm", "pg_xact/0000", "global/pg_control"})
    EXPECT_FALSE(ArePagesEquivalent(path, page(2, 'a'), page(2, 'b'))) << path;
}

}  // namespace
}  // namespace sixfold::postgres
