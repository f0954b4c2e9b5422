#include "core/types/key_array.h"

#include <gtest/gtest.h>

#include "core/base/arena.h"
#include "core/types/json/json_view.h"
#include "core/types/text/collation.h"

namespace sixfold::types {
namespace {

std::string ArrayOf(std::string_view json, const DataType& type) {
  std::vector<std::string> keys;
  for (const Json& element : JsonOfPrinted(json).items)
    EXPECT_EQ(AddElement(JsonView(EncodeJson(element)), type, {}, &keys), ElementFit::kFits)
        << json;
  return PackKeyArray(std::move(keys));
}

ElementFit FitOf(std::string_view element, const DataType& type) {
  std::vector<std::string> keys;
  const ElementFit fit = AddElement(JsonView(EncodeJson(JsonOfPrinted(element))), type, {}, &keys);
  EXPECT_EQ(keys.size(), fit == ElementFit::kFits ? 1u : 0u) << element;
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

TEST(KeyArray, TextsDifferByEveryByte) {
  const DataType text{
      .id = TypeId::kVarchar, .length = 3, .collation = FindCollation("utf8mb4_0900_bin")};
  EXPECT_EQ(UnpackKeyArray(ArrayOf("[\"a\", \"A\", \"a \", \"\"]", text)).size(), 4u);
  EXPECT_EQ(FitOf("\"abcd\"", text), ElementFit::kTooLong);
  Arena arena;
  const std::string array = ArrayOf("[\"a b\"]", text);
  EXPECT_EQ(ElementValue(UnpackKeyArray(array)[0], text, &arena).bytes(), "a b");
}

TEST(KeyArray, TellsWhatKeepsAValueOut) {
  EXPECT_EQ(FitOf("null", kSigned), ElementFit::kInvalid);
  EXPECT_EQ(FitOf("[1]", kSigned), ElementFit::kNested);
  EXPECT_EQ(FitOf("\"1.5\"", kSigned), ElementFit::kInvalid);
  EXPECT_EQ(FitOf("-1", kUnsigned), ElementFit::kOutOfRange);
  EXPECT_EQ(FitOf("1e30", kSigned), ElementFit::kBeyond);
  EXPECT_EQ(FitOf("12345", kDecimal), ElementFit::kOutOfRange);
  EXPECT_EQ(FitOf("true", kDate), ElementFit::kNoTime);
  EXPECT_EQ(FitOf("\"2020-13-01\"", kDate), ElementFit::kNoTime);
}

}  // namespace
}  // namespace sixfold::types
