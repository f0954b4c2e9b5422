#include "core/server/logs/journal_log.h"

#include <gtest/gtest.h>

#include "test/lib/test_journal.h"

namespace sixfold::server {
namespace {

TEST(JournalLog, AddsFieldsAndReportsDroppedEntries) {
  const TestJournal journal;
  if (!journal.available()) GTEST_SKIP() << "mounting requires root";
  JournalLog log("db-1");
  log.Append("slow", {{"SIXFOLD_USER", "ann"}, {"SIXFOLD_QUERY_TIME", "2.5"}}, "SELECT 1");
  EXPECT_EQ(journal.Next(),
            "PRIORITY=6\nSYSLOG_IDENTIFIER=sixfold\nSIXFOLD_INSTANCE=db-1\nSIXFOLD_LOG=slow\n"
            "SIXFOLD_USER=ann\nSIXFOLD_QUERY_TIME=2.5\nMESSAGE=SELECT 1\n");
  log.Append("slow", {{"SIXFOLD_USER", std::string(1 << 20, 'x')}}, "larger than a datagram");
  log.Append("general", {}, std::string(1 << 20, 'x'));
  EXPECT_EQ(journal.Next(),
            "PRIORITY=4\nSYSLOG_IDENTIFIER=sixfold\nSIXFOLD_INSTANCE=db-1\n"
            "MESSAGE=1 log entries were dropped\n");
  const std::string cut = journal.Next();
  EXPECT_TRUE(cut.ends_with("MESSAGE=" + std::string(64 << 10, 'x') + "\n")) << cut.size();
}

}  // namespace
}  // namespace sixfold::server
