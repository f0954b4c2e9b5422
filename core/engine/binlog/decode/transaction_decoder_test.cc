#include "core/engine/binlog/decode/transaction_decoder.h"

#include <gtest/gtest.h>

#include "core/base/bytes.h"
#include "core/engine/binlog/decode/column_value.h"
#include "core/engine/binlog/decode/json_column.h"
#include "core/engine/types/error/sql_error.h"
#include "core/engine/types/temporal/temporal.h"

namespace sixfold::binlog {
namespace {

using namespace std::string_view_literals;

constexpr int kCorrupt = 1610, kBadChecksum = 1743, kFatal = 13117;

template <typename Body>
int DecodingErrorOf(Body body) {
  try {
    body();
  } catch (const SqlError& error) {
    // Any error is compared by the caller.
    return error.number();
  }
  return 0;
}

class TransactionDecoderTest : public testing::Test {
 protected:
  std::string Event(EventType type, std::string_view body, uint16_t flags = 0) {
    end_ += kEventHeaderBytes + body.size() + kChecksumBytes;
    std::string event;
    AppendEvent({.type = type, .end_position = static_cast<uint32_t>(end_), .flags = flags}, body,
                &event);
    return event;
  }
  std::unique_ptr<SourceTransaction> Add(EventType type, std::string_view body,
                                         uint16_t flags = 0) {
    return decoder_.Add(Event(type, body, flags));
  }
  std::unique_ptr<SourceTransaction> AddQuery(std::string_view text) {
    return Add(EventType::kQuery, std::string(14, '\0').append(text));
  }
  /// Begins a transaction on the table d.t, which has one column of the given type.
  void BeginOnTable(char type) {
    ASSERT_EQ(AddQuery("BEGIN"), nullptr);
    const std::string map = std::string("\7\0\0\0\0\0\0\0\1d\0\1t\0\1"sv) + type + '\0' + '\1';
    ASSERT_EQ(Add(EventType::kTableMap, map), nullptr);
  }
  void AddInsert(std::string_view rows) {
    Add(EventType::kWriteRows, std::string("\7\0\0\0\0\0\1\0\2\0\1\1"sv).append(rows));
  }

  uint64_t end_ = UINT32_MAX - 60;
  TransactionDecoder decoder_{{.start = {"binlog.000001", end_}}};
};

TEST_F(TransactionDecoderTest, ReturnsATransactionAtItsEndEvenBeyondFourGiB) {
  BeginOnTable(static_cast<char>(SourceType::kShort));
  AddInsert("\0\x34\x12\1"sv);
  const auto transaction = Add(EventType::kXid, "12345678");
  ASSERT_NE(transaction, nullptr);
  EXPECT_EQ(transaction->end, (SourcePosition{"binlog.000001", end_}));
  const auto& rows = std::get<RowsEvent>(transaction->changes.at(0).event);
  ASSERT_EQ(rows.rows, 2u);
  EXPECT_EQ(rows.After(0)[0].uint_value(), 0x1234u);
  EXPECT_TRUE(rows.After(1)[0].is_null());
}

TEST_F(TransactionDecoderTest, RefusesAWrongChecksum) {
  std::string event = Event(EventType::kXid, "12345678");
  event[kEventHeaderBytes] ^= 1;
  EXPECT_EQ(DecodingErrorOf([&] { decoder_.Add(event); }), kBadChecksum);
}

TEST_F(TransactionDecoderTest, RefusesATruncatedRow) {
  BeginOnTable(static_cast<char>(SourceType::kShort));
  EXPECT_EQ(DecodingErrorOf([&] { AddInsert("\0\x34"sv); }), kCorrupt);
}

TEST_F(TransactionDecoderTest, RefusesRowsWithoutATableMap) {
  EXPECT_EQ(DecodingErrorOf([&] { AddInsert("\1"); }), kCorrupt);
}

TEST_F(TransactionDecoderTest, RefusesATransactionThatNeverEnds) {
  AddQuery("BEGIN");
  EXPECT_EQ(DecodingErrorOf([&] { Add(EventType::kAnonymousGtid, std::string(25, '\0')); }),
            kCorrupt);
}

TEST_F(TransactionDecoderTest, SkipsAnUnknownEventOnlyIfItIsIgnorable) {
  const auto unknown = static_cast<EventType>(99);
  EXPECT_EQ(Add(unknown, "", kEventIgnorable)->kind, SourceTransaction::Kind::kPosition);
  EXPECT_EQ(DecodingErrorOf([&] { Add(unknown, ""); }), kFatal);
}

TEST_F(TransactionDecoderTest, LeavesAnUnknownColumnTypeToTheFilters) {
  BeginOnTable(100);
  AddInsert("anything");
  const auto transaction = AddQuery("COMMIT");
  EXPECT_NE(std::get<RowsEvent>(transaction->changes.at(0).event).table->unsupported, "");
}

TEST(SourceColumnValue, ReadsTheTemporalFormatsOfMySql55) {
  Arena arena;
  std::string bytes;
  PutFixed<uint64_t>(&bytes, 20010203040506);
  PutFixed<int32_t>(&bytes, -10203);
  EventReader in(bytes);
  EXPECT_EQ(ReadColumnValue({SourceType::kOldDatetime}, in, &arena).int_value(),
            types::PackDatetime({2001, 2, 3, 4, 5, 6}));
  EXPECT_EQ(ReadColumnValue({SourceType::kOldTime}, in, &arena).int_value(), -3723'000'000);
}

TEST(SourceColumnValue, RefusesValuesOutsideTheirType) {
  const std::pair<SourceColumn, std::string_view> invalid[] = {
      {{SourceType::kDecimal, 2}, "\xe4"},  // 100
      {{SourceType::kDate}, "\xff\xff\xff"},
      {{SourceType::kBit, 3}, "\x08"},
      {{SourceType::kVarchar, 1}, "\2ab"},
      {{SourceType::kFloat}, "\xff\xff\xff\x7f"}};
  for (const auto& value : invalid) {
    Arena arena;
    EventReader in(value.second);
    EXPECT_EQ(DecodingErrorOf([&] { ReadColumnValue(value.first, in, &arena); }), kCorrupt);
  }
}

TEST(SourceJson, RefusesElementsThatShareTheirBytes) {
  const auto array = std::string("\2\2\0\x1f\0\x0c\x0a\0\x0c\x0a\0\x14"sv) + std::string(20, 'x');
  EXPECT_EQ(DecodingErrorOf([&] { DecodeSourceJson(array); }), kCorrupt);
}

}  // namespace
}  // namespace sixfold::binlog
