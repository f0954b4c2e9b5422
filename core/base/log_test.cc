#include "core/base/log.h"

#include <gtest/gtest.h>

#include "core/base/bytes.h"
#include "test/lib/test_journal.h"

namespace sixfold {
namespace {

TEST(Log, WarningsOfAServiceAlsoGoToTheJournal) {
  const TestJournal journal;
  if (!journal.available()) GTEST_SKIP() << "mounting the test journal requires root";
  ::setenv("JOURNAL_STREAM", "0:0", 1);
  log::Init("compute db-1", log::Level::kInfo);
  ::unsetenv("JOURNAL_STREAM");
  log::Info("not worth it");
  log::Warning("a disk\nis slow");
  std::string expected =
      "PRIORITY=4\nSYSLOG_IDENTIFIER=sixfold\nSIXFOLD_PROCESS=compute db-1\nMESSAGE\n";
  PutFixed<uint64_t>(&expected, 14);
  EXPECT_EQ(journal.Next(), expected + "a disk\nis slow\n");
  EXPECT_EQ(journal.TryNext(), "");
}

}  // namespace
}  // namespace sixfold
