#include "core/server/handoff/session_state.h"

#include <gtest/gtest.h>

#include <random>

#include "core/engine/types/text/collation.h"

namespace sixfold::server {
namespace {

SessionState Sample() {
  SessionState state;
  state.connection_id = 4711;
  state.seen_lsn = uint64_t{1} << 40;
  state.challenge = "01234567890123456789";
  state.user = "ann";
  state.account = {"ann", "10.%"};
  state.roles = {{"reader", "%"}, {"writer", "%"}};
  state.must_change_password = true;
  state.capabilities = 0x01020304;
  state.attributes = {{"program_name", "shop"}};
  state.schema = "shop";
  state.client_collation = 255;
  state.connection_collation = 45;
  state.variables = {{"sql_mode", "ANSI_QUOTES"}, {"character_set_results", "", true}};
  state.fixed_time_us = -5;
  state.next_isolation = 3;
  state.last_insert_id = 17;
  state.found_rows = 18;
  state.row_count = -1;
  state.null_is_last_id = true;
  SessionState::UserVariable number{"n", {}, types::ValueKind::kInt, uint64_t(-3), ""};
  number.type.id = types::TypeId::kBigInt;
  SessionState::UserVariable text{"t", {}, types::ValueKind::kString, 0, std::string("a\0b", 3)};
  text.type.id = types::TypeId::kVarchar;
  text.type.length = 3;
  text.type.collation = &types::kUtf8mb4Bin;
  state.user_variables = {number, text};
  state.next_statement_id = 9;
  SessionState::Statement statement;
  statement.id = 8;
  statement.text = "SELECT ?";
  statement.schema = "shop";
  statement.sql_mode = 4;
  statement.parameter_count = 1;
  statement.parameter_types = {{protocol::FieldType::kLongLong, true}};
  state.statements = {statement, {0, "by_name", "DO 1"}};
  return state;
}

TEST(SessionState, RoundTrips) {
  const SessionState sample = Sample();
  const std::string bytes = EncodeSessionState(sample);
  const auto read = DecodeSessionState(bytes);
  ASSERT_TRUE(read.ok()) << ToString(read.status());
  EXPECT_EQ(EncodeSessionState(*read), bytes);
  EXPECT_EQ(read->connection_id, sample.connection_id);
  EXPECT_EQ(read->seen_lsn, sample.seen_lsn);
  EXPECT_EQ(read->account, sample.account);
  EXPECT_EQ(read->roles, sample.roles);
  EXPECT_EQ(read->attributes, sample.attributes);
  EXPECT_EQ(read->schema, "shop");
  EXPECT_EQ(read->variables, sample.variables);
  EXPECT_EQ(read->fixed_time_us, -5);
  EXPECT_EQ(read->next_isolation, 3);
  EXPECT_EQ(read->row_count, -1);
  ASSERT_EQ(read->user_variables.size(), 2u);
  EXPECT_EQ(read->user_variables[0].bits, uint64_t(-3));
  EXPECT_EQ(read->user_variables[1].bytes, std::string_view("a\0b", 3));
  EXPECT_EQ(read->user_variables[1].type.collation, &types::kUtf8mb4Bin);
  ASSERT_EQ(read->statements.size(), 2u);
  EXPECT_EQ(read->statements[0].text, "SELECT ?");
  EXPECT_TRUE(read->statements[0].parameter_types[0].is_unsigned);
  EXPECT_EQ(read->statements[1].name, "by_name");
}

TEST(SessionState, RejectsOtherVersion) {
  std::string bytes = EncodeSessionState(Sample());
  ++bytes[4];
  const auto read = DecodeSessionState(bytes);
  ASSERT_FALSE(read.ok());
  EXPECT_NE(MessageOf(read.status()).find("version 2 instead of 1"), std::string_view::npos);
}

TEST(SessionState, RejectsTruncatedOrTrailingBytes) {
  const std::string bytes = EncodeSessionState(Sample());
  for (size_t length = 0; length < bytes.size(); ++length)
    EXPECT_FALSE(DecodeSessionState(std::string_view(bytes).substr(0, length)).ok()) << length;
  EXPECT_FALSE(DecodeSessionState(bytes + '\0').ok());
}

// Corrupt input must either be rejected or decode to a state that can be encoded again.
TEST(SessionState, HandlesCorruptInput) {
  const std::string sample = EncodeSessionState(Sample());
  std::mt19937 random(6);
  int read = 0, refused = 0;
  for (int round = 0; round < 20'000; ++round) {
    std::string bytes = sample;
    for (int changes = 1 + static_cast<int>(random() % 4); changes > 0; --changes)
      bytes[6 + random() % (bytes.size() - 6)] = static_cast<char>(random());
    const auto state = DecodeSessionState(bytes);
    ++(state.ok() ? read : refused);
    if (state.ok()) {
      EXPECT_TRUE(DecodeSessionState(EncodeSessionState(*state)).ok());
    }
  }
  EXPECT_GT(read, 0);
  EXPECT_GT(refused, 0);
}

TEST(SessionState, RejectsExcessiveListLength) {
  SessionState state;
  state.challenge = Sample().challenge;
  std::string bytes = EncodeSessionState(state);
  ASSERT_TRUE(DecodeSessionState(bytes).ok());
  // The number of roles follows the magic number, the version, two integers, the challenge and
  // three empty strings.
  bytes.replace(4 + 2 + 8 + 8 + 21 + 3, 1, "\xff\xff\xff\xff\xff\xff\xff\xff\x7f");
  const auto read = DecodeSessionState(bytes);
  ASSERT_FALSE(read.ok());
  EXPECT_NE(MessageOf(read.status()).find("a list"), std::string_view::npos);
}

}  // namespace
}  // namespace sixfold::server
