#include "core/engine/types/metadata.h"

#include <gtest/gtest.h>

#include "core/engine/types/sql_mode.h"
#include "core/engine/types/text/collation.h"

namespace sixfold::types {
namespace {

TEST(MetadataTest, ColumnTypeStrings) {
  auto members =
      std::make_shared<const std::vector<std::string>>(std::vector<std::string>{"a", "it's"});
  EXPECT_EQ(ColumnTypeText({.id = TypeId::kInt}), "int");
  EXPECT_EQ(ColumnTypeText({.id = TypeId::kInt, .is_unsigned = true}), "int unsigned");
  EXPECT_EQ(
      ColumnTypeText({.id = TypeId::kInt, .is_unsigned = true, .zerofill = true, .length = 5}),
      "int(5) unsigned zerofill");
  EXPECT_EQ(ColumnTypeText({.id = TypeId::kTinyInt, .length = 1}), "tinyint(1)");
  EXPECT_EQ(ColumnTypeText({.id = TypeId::kDecimal, .precision = 10, .scale = 2}), "decimal(10,2)");
  EXPECT_EQ(ColumnTypeText({.id = TypeId::kDouble, .scale = 31}), "double");
  EXPECT_EQ(ColumnTypeText({.id = TypeId::kVarchar, .length = 20, .collation = &kUtf8mb4Collation}),
            "varchar(20)");
  EXPECT_EQ(ColumnTypeText({.id = TypeId::kDatetime, .scale = 6}), "datetime(6)");
  EXPECT_EQ(
      ColumnTypeText({.id = TypeId::kEnum, .collation = &kUtf8mb4Collation, .members = members}),
      "enum('a','it''s')");
  EXPECT_EQ(ColumnTypeText({.id = TypeId::kYear, .is_unsigned = true}), "year");
}

TEST(MetadataTest, Wire) {
  const Collation* results = FindCollation("utf8mb4_general_ci");
  WireMetadata m = WireMetadataOf({.id = TypeId::kInt, .nullable = false}, results, true);
  EXPECT_EQ(m.type, 3);
  EXPECT_EQ(m.length, 11u);
  EXPECT_EQ(m.flags, column_flag::kNotNull);
  EXPECT_EQ(m.collation, 63);
  m = WireMetadataOf(
      {.id = TypeId::kVarchar, .length = 20, .collation = FindCollation("latin1_swedish_ci")},
      results, true);
  EXPECT_EQ(m.type, 253);
  EXPECT_EQ(m.length, 80u);
  EXPECT_EQ(m.collation, 45);
  m = WireMetadataOf({.id = TypeId::kBlob, .collation = &kBinaryCollation}, results, true);
  EXPECT_EQ(m.type, 252);
  EXPECT_EQ(m.length, 65535u);
  EXPECT_EQ(m.flags, column_flag::kBlob | column_flag::kBinary);
  m = WireMetadataOf({.id = TypeId::kDecimal, .precision = 10, .scale = 2}, results, true);
  EXPECT_EQ(m.length, 12u);
  EXPECT_EQ(m.decimals, 2);
  m = WireMetadataOf({.id = TypeId::kDatetime, .scale = 3}, results, true);
  EXPECT_EQ(m.length, 23u);
}

// A value computed by a function gets the type code for its length. A column value that only passes
// through an expression keeps a column's type code.
TEST(MetadataTest, WireOfComputedStrings) {
  const Collation* results = FindCollation("utf8mb4_general_ci");
  const auto text = [&](TypeId id, uint32_t length) {
    return WireMetadataOf({.id = id, .length = length, .collation = &kUtf8mb4Collation}, results,
                          false);
  };
  WireMetadata m = text(TypeId::kVarchar, 20);
  EXPECT_EQ(m.type, 253);
  EXPECT_EQ(m.length, 80u);
  EXPECT_EQ(m.decimals, kNotFixedDecimals);
  m = text(TypeId::kMediumText, 70000);  // LEFT(a LONGTEXT, 70000)
  EXPECT_EQ(m.type, 250);
  EXPECT_EQ(m.length, 1120000u);
  EXPECT_EQ(m.flags, 0);
  EXPECT_EQ(text(TypeId::kLongText, 16777216).type, 251);  // SPACE(n)
  m = text(TypeId::kLongText, 255);                        // COALESCE(a TINYTEXT, …)
  EXPECT_EQ(m.type, 252);
  EXPECT_EQ(m.length, 4080u);
  m = WireMetadataOf({.id = TypeId::kJson}, results, false);
  EXPECT_EQ(m.length, 4294967292u);
  EXPECT_EQ(m.collation, results->id);
  EXPECT_EQ(m.flags, column_flag::kBinary);
}

// A date that a function selects from several arguments is described like a string. A date column
// or the result of a date function has no character set.
TEST(MetadataTest, WireOfDates) {
  const Collation* results = FindCollation("utf8mb4_general_ci");
  const DataType chosen{.id = TypeId::kDatetime, .scale = 3, .collation = &kUtf8mb4Collation};
  WireMetadata m = WireMetadataOf(chosen, results, false);
  EXPECT_EQ(m.length, 92u);
  EXPECT_EQ(m.decimals, 3);
  EXPECT_EQ(m.collation, results->id);
  EXPECT_EQ(m.flags, 0);
  m = WireMetadataOf({.id = TypeId::kTime, .length = 8}, results, false);  // CURTIME()
  EXPECT_EQ(m.length, 8u);
  EXPECT_EQ(m.flags, column_flag::kBinary);
  m = WireMetadataOf({.id = TypeId::kYear, .is_unsigned = true}, results, true);
  EXPECT_EQ(m.flags, column_flag::kUnsigned | column_flag::kZerofill);
  m = WireMetadataOf({.id = TypeId::kYear, .length = 5}, results, false);  // CAST(x AS YEAR)
  EXPECT_EQ(m.length, 5u);
  EXPECT_EQ(m.flags, column_flag::kBinary);
}

TEST(SqlModeTest, ParsesAndPrints) {
  EXPECT_EQ(PrintSqlMode(kSqlModeDefault),
            "ONLY_FULL_GROUP_BY,STRICT_TRANS_TABLES,NO_ZERO_IN_DATE,NO_ZERO_DATE,ERROR_FOR_"
            "DIVISION_BY_ZERO,NO_ENGINE_SUBSTITUTION");
  EXPECT_EQ(ParseSqlMode(PrintSqlMode(kSqlModeDefault), nullptr), kSqlModeDefault);
  EXPECT_EQ(PrintSqlMode(*ParseSqlMode("ansi", nullptr)),
            "REAL_AS_FLOAT,PIPES_AS_CONCAT,ANSI_QUOTES,IGNORE_SPACE,ONLY_FULL_GROUP_BY,ANSI");
  std::string bad;
  EXPECT_EQ(ParseSqlMode("ANSI,NONSENSE", &bad), std::nullopt);
  EXPECT_EQ(bad, "NONSENSE");
  EXPECT_EQ(ParseSqlMode("", nullptr), 0u);
}

}  // namespace
}  // namespace sixfold::types
