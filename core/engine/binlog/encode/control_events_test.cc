#include "core/engine/binlog/encode/control_events.h"

#include <gtest/gtest.h>

namespace sixfold::binlog {
namespace {

TEST(ControlEventsTest, TheFormatDescriptionHasTheSizeThatMysqlWrites) {
  std::string event;
  AppendEvent({.type = EventType::kFormatDescription}, FormatDescriptionBody(/*allows_tags=*/false),
              &event);
  EXPECT_EQ(EventHeader::Parse(event)->event_bytes, 122u);
  EXPECT_TRUE(HasValidChecksum(event));
  event[30] ^= 1;
  EXPECT_FALSE(HasValidChecksum(event));
}

TEST(ControlEventsTest, TheLengthOfATransactionIncludesItsOwnField) {
  for (const uint64_t limit : {251, 1 << 16, 1 << 24}) {
    for (uint64_t following = limit - 100; following < limit; ++following) {
      const GtidEvent event{.original_commit_time_us = static_cast<int64_t>(following % 2),
                            .following_bytes = following};
      ASSERT_EQ(event.TransactionBytes(), EventBytes(event.Body().size()) + following);
    }
  }
}

}  // namespace
}  // namespace sixfold::binlog
