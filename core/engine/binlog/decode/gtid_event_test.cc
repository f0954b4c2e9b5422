#include "core/engine/binlog/decode/gtid_event.h"

#include <absl/strings/escaping.h>
#include <gtest/gtest.h>

#include "core/engine/binlog/encode/control_events.h"
#include "core/engine/types/error/sql_error.h"

namespace sixfold::binlog {
namespace {

TEST(GtidEventTest, ReadsAndWritesTheTaggedEventOfMySql84) {
  constexpr size_t kServerVersionBytes = 3;
  const std::string body = absl::HexStringToBytes(
      "028a00000202a902a902a902a9020000fd03fd0301020102020406080ad903040317110606625f32"
      "080c0a100c7fc0634734ec63060e7f00401e18240a061011031293d009");
  const EventHeader header{.type = EventType::kTaggedGtid};
  const Origin origin = DecodeGtidEvent(header, body);
  EXPECT_EQ(origin.gtid->ToString(), "aaaaaaaa-0000-ffff-8080-0102030405f6:b_2:70000");
  EXPECT_EQ(origin.commit_time_us, 1'700'000'000'000'000);

  const GtidEvent event{.gtid = *origin.gtid,
                        .is_statement = true,
                        .last_committed = 3,
                        .sequence_number = 4,
                        .commit_time_us = 0x0663'ec34'4763'c0,
                        .original_commit_time_us = origin.commit_time_us,
                        .following_bytes = 104};
  EXPECT_EQ(event.TransactionBytes(), EventBytes(body.size()) + 104);
  EXPECT_TRUE(event.Body().starts_with(body.substr(0, body.size() - kServerVersionBytes)));
  EXPECT_THROW(DecodeGtidEvent(header, body.substr(0, 30)), SqlError);
}

}  // namespace

}  // namespace sixfold::binlog
