#include "core/server/replication/forwarding/messages.h"

#include <gtest/gtest.h>

#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/text/collation.h"
#include "core/protocol/constants.h"
#include "core/server/replication/forwarding/result_relay.h"
#include "core/server/replication/forwarding/value_encoding.h"

namespace sixfold::server::forwarding {
namespace {

SessionState EmptyForwardedState() {
  return {.challenge = std::string(protocol::kScrambleBytes, '\0')};
}

std::string SampleForwardedStatement() {
  const types::DataType text{.id = types::TypeId::kVarchar, .collation = &types::kBinaryCollation};
  return Encode(ForwardedStatement{.state = EmptyForwardedState(),
                                   .transaction = txn::Isolation::kReadCommitted,
                                   .text = "DO ?",
                                   .is_prepared = true,
                                   .parameters = {{types::Value::String("abc"), text}},
                                   .using_variables = {"a"}});
}

std::string SampleCompletion() {
  return Encode(Completion{
      .state = EmptyForwardedState(),
      .position = {2, Lsn(7)},
      .error = SqlError(ErrorCode::kDupEntry, "23000", "duplicate"),
      .conditions = {{types::Severity::kNote, ErrorCode::kUnknownError, "HY000", "note"}},
      .condition_count = 1});
}

TEST(ForwardingMessages, DecodingReversesEncoding) {
  Arena arena;
  const std::string statement = SampleForwardedStatement(), completion = SampleCompletion();
  EXPECT_EQ(Encode(DecodeStatement(statement, &arena).value()), statement);
  EXPECT_EQ(Encode(DecodeCompletion(completion).value()), completion);
}

TEST(ForwardingMessages, TruncatedMessagesAreRefused) {
  Arena arena;
  const std::string statement = SampleForwardedStatement(), completion = SampleCompletion();
  for (size_t size = 0; size < statement.size(); ++size)
    EXPECT_FALSE(DecodeStatement(statement.substr(0, size), &arena).ok()) << size;
  for (size_t size = 0; size < completion.size(); ++size)
    EXPECT_FALSE(DecodeCompletion(completion.substr(0, size)).ok()) << size;
}

TEST(ResultRelay, RefusesMessagesThatAreOutOfOrderOrTruncated) {
  exec::DiscardingSink sink;
  ResultRelay relay(sink);
  std::string columns, rows;
  PutVarint(&columns, 1);
  PutColumn(&columns, {.name = "a"});
  PutFixed<uint32_t>(&rows, 2);
  PutValue(&rows, types::Value::Int(1));
  EXPECT_FALSE(relay.Relay(MessageType::kAddRows, rows).ok());
  EXPECT_FALSE(relay.Relay(MessageType::kEndProgramResult, "").ok());
  ASSERT_TRUE(relay.Relay(MessageType::kBeginRows, columns).ok());
  EXPECT_FALSE(relay.Relay(MessageType::kAddRows, rows).ok());
  PutValue(&rows, types::Value::Null());
  EXPECT_TRUE(relay.Relay(MessageType::kAddRows, rows).ok());
  EXPECT_TRUE(relay.Relay(MessageType::kEndRows, "").ok());
  EXPECT_FALSE(relay.Relay(MessageType::kBeginRows, columns).ok());
}

}  // namespace
}  // namespace sixfold::server::forwarding
