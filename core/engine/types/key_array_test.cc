#include "core/engine/types/key_array.h"

#include <gtest/gtest.h>

#include "core/base/arena.h"
#include "core/engine/types/json/json_view.h"
#include "core/engine/types/text/collation.h"

namespace sixfold::types {
namespace {

std::string ArrayOf(std::string_view json, const DataType& type) {
  std::vector<std::string> keys;
  for (const Json& element : ParsePrintedJson(json).items)
    EXPECT_EQ(AddElement(JsonView(EncodeJson(element)), type, {}, &keys), ElementStatus::kOk)
        << json;
  return PackKeyArray(std::move(keys));
}

ElementStatus StatusOf(std::string_view element, const DataType& type) {
  std::vector<std::string> keys;
  const ElementStatus fit =
      AddElement(JsonView(EncodeJson(ParsePrintedJson(element))), type, {}, &keys);
  EXPECT_EQ(keys.size(), fit == ElementStatus::kOk ? 1u : 0u) << element;
  return fit;
}

const DataType kSigned{.id = TypeId::kBigInt};
const DataType kUnsigned{.id = TypeId::kBigInt, .is_unsigned = true};
const DataType kDecimal{.id = TypeId::kDecimal, .precision = 5, .scale = 2};
const DataType kDate{.id = TypeId::kDate};

TEST(KeyArray, HoldsEachElementOnceInTheKeysOrder) {
  EXPECT_EQ(KeyArrayText(ArrayOf("[3, -1, 3, \"2\"]", kSigned), kSigned), "[-1, 2, 3]");
  EXPECT_EQ(ArrayOf("[1, 2]", kSigned), ArrayOf("[2.0, true]", kSigned));
  EXPECT_EQ(KeyArrayText(ArrayOf("[1.239, \"7\"]", kDecimal), kDecimal), "[1.24, 7.00]");
  EXPECT_EQ(KeyArrayText(ArrayOf("[\"2020-01-02 10:00:00\", 20200101]", kDate), kDate),
            "[\"2020-01-01\", \"2020-01-02\"]");
}

TEST(KeyArray, StringsCompareBytewise) {
  const DataType text{
      .id = TypeId::kVarchar, .length = 3, .collation = FindCollation("utf8mb4_0900_bin")};
  EXPECT_EQ(UnpackKeyArray(ArrayOf("[\"a\", \"A\", \"a \", \"\"]", text)).size(), 4u);
  EXPECT_EQ(StatusOf("\"abcd\"", text), ElementStatus::kTooLong);
  Arena arena;
  const std::string array = ArrayOf("[\"a b\"]", text);
  EXPECT_EQ(ElementValue(UnpackKeyArray(array)[0], text, &arena).bytes(), "a b");
}

TEST(KeyArray, ReportsWhyAnElementIsRejected) {
  EXPECT_EQ(StatusOf("null", kSigned), ElementStatus::kInvalid);
  EXPECT_EQ(StatusOf("[1]", kSigned), ElementStatus::kNested);
  EXPECT_EQ(StatusOf("\"1.5\"", kSigned), ElementStatus::kInvalid);
  EXPECT_EQ(StatusOf("-1", kUnsigned), ElementStatus::kOutOfRange);
  EXPECT_EQ(StatusOf("1e30", kSigned), ElementStatus::kExceeds64Bits);
  EXPECT_EQ(StatusOf("12345", kDecimal), ElementStatus::kOutOfRange);
  EXPECT_EQ(StatusOf("true", kDate), ElementStatus::kInvalidTemporal);
  EXPECT_EQ(StatusOf("\"2020-13-01\"", kDate), ElementStatus::kInvalidTemporal);
}

}  // namespace
}  // namespace sixfold::types
