// Checks the wire format of the commands, which processes of different releases share.
#include <gtest/gtest.h>

#include "core/cluster/messages/backup_contents.h"
#include "core/cluster/messages/instance_commands.h"
#include "core/cluster/messages/storage_commands.h"

namespace sixfold::messages {
namespace {

TEST(Commands, KeepTheirWireFormat) {
  EXPECT_EQ(EncodeCommand(StatusCommand{}), R"({"cmd":"status"})");
  EXPECT_EQ(EncodeCommand(CheckpointCommand{}), R"({"cmd":"checkpoint"})");
  EXPECT_EQ(EncodeCommand(DetachCommand{{5}}), R"({"cmd":"detach","copy":5})");
  EXPECT_EQ(EncodeCommand(ConfigureCommand{{{"a", "1"}}, {}, "z", "c"}),
            R"({"cmd":"configure","cluster":{"a":"1"},"instance":{},"az":"z","class":"c"})");
  EXPECT_EQ(EncodeSuccess(), R"({"ok":true})");
  EXPECT_EQ(EncodeRefusal(NotFound("no")), R"({"code":5,"error":"no","ok":false})");
  EXPECT_EQ(EncodeStorageOutcome(NotFound("no")), R"({"error":"NOT_FOUND: no"})");
}

TEST(Commands, MalformedRequestHasNoName) {
  for (const char* text : {"", "{", "7", "[]", "{}", R"({"cmd":["status"]})"})
    EXPECT_FALSE(ReceivedCommand(text).name()) << text;
}

TEST(Commands, OnlyAnUnsignedIntegerNamesACopy) {
  for (const std::string id : {"2", "2.5", "-1", "true", "null", "\"2\""}) {
    const ReceivedCommand detach(R"({"cmd":"detach","copy":)" + id + "}");
    EXPECT_EQ(detach.As<DetachCommand>()->copy.has_value(), id == "2") << id;
    EXPECT_EQ(ParseStruct<DeclareLostCommand>(R"({"copies":[)" + id + "]}", "").ok(), id == "2")
        << id;
  }
}

TEST(Commands, RefusalIsNeverOk) {
  EXPECT_EQ(StatusOfReply(EncodeRefusal(NotFound("no"))), NotFound("no"));
  EXPECT_EQ(StatusOfReply(R"({"ok":false,"error":"no","code":0})"), FailedPrecondition("no"));
  EXPECT_EQ(ParseStorageOutcome(EncodeStorageOutcome(Unavailable("a: b"))), Unavailable("a: b"));
  for (const char* text : {"", "[]", "{}", R"({"ok":1})"})
    EXPECT_TRUE(absl::IsInternal(StatusOfReply(text))) << text;
}

TEST(SnapshotAttributes, DamagedKeysAreIgnored) {
  const auto attributes = ParseStruct<SnapshotAttributes>(R"({"tags":7,"master_user":"u"})", "");
  EXPECT_EQ(EncodeStruct(attributes.value()), R"({"master_user":"u"})");
}

}  // namespace
}  // namespace sixfold::messages
