#include <gtest/gtest.h>

#include <random>

#include "core/base/arena.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"
#include "core/engine/types/json/json_compare.h"
#include "core/engine/types/json/json_editor.h"
#include "core/engine/types/json/json_print.h"
#include "core/engine/types/json/json_schema.h"

namespace sixfold::types {
namespace {

std::string Reprinted(std::string_view text) {
  Json json;
  std::string error;
  size_t at;
  return ParseJson(text, &json, &error, &at) ? PrintJson(json) : fmt::format("{} @{}", error, at);
}

std::string BinaryOf(std::string_view text) { return EncodeJson(ParsePrintedJson(text)); }

int OrderOf(std::string_view a, std::string_view b) {
  return CompareJson(JsonView(BinaryOf(a)), JsonView(BinaryOf(b)));
}

/// Generates documents of all shapes. Some are too large for 16-bit offsets.
class RandomJson {
 public:
  explicit RandomJson(uint32_t seed) : random_(seed) {}

  size_t Below(size_t limit) { return random_() % limit; }

  Json Make(int depth) {
    if (depth == 0 || Below(3) == 0) return Scalar();
    Json json = Below(2) == 0 ? Json::Array() : Json::Object();
    for (size_t count = Below(6); count > 0; --count) {
      if (json.type == Json::Type::kArray) {
        json.items.push_back(Make(depth - 1));
      } else {
        json.SetMember(Key(), Make(depth - 1));
      }
    }
    return json;
  }

  /// Returns a random path that usually refers to an existing value in `json`.
  JsonPath PathInto(JsonView json) {
    JsonPath path;
    do {
      if (json.size() == 0) {
        path.legs.push_back({.type = JsonPathLeg::Type::kCell});
        break;
      }
      const size_t i = Below(json.size());
      path.legs.push_back(
          json.IsObject()
              ? JsonPathLeg{.type = JsonPathLeg::Type::kMember, .key = std::string(json.key(i))}
              : JsonPathLeg{.type = JsonPathLeg::Type::kCell, .from = static_cast<uint32_t>(i)});
      json = json.at(i);
    } while (!json.IsScalar() && Below(3) != 0);
    return path;
  }

 private:
  std::string Key() { return std::string(Below(3), static_cast<char>('a' + Below(4))); }

  Json Scalar() {
    switch (Below(5)) {
      case 0:
        return Below(2) == 0 ? Json() : Json::Bool(Below(2) == 0);
      case 1:
        return Json::Int((int64_t{1} << Below(63)) * (Below(2) == 0 ? 1 : -1));
      case 2:
        return ParsePrintedJson(Below(2) == 0 ? "1.5" : "-12345678901234567890.10");
      default:
        return Json::String(std::string(Below(40) == 0 ? 66'000 : Below(20), 's'));
    }
  }

  std::mt19937 random_;
};

TEST(Json, ParsesAndPrints) {
  EXPECT_EQ(Reprinted(R"( {"bb":1,"a":[1,2.50,true,null],"a":"x\u00e9\n"} )"),
            R"({"a": "xé\n", "bb": 1})");
  EXPECT_EQ(Reprinted("[1.0, 1e2, -0, 18446744073709551615, 1e-7]"),
            "[1.0, 100.0, 0, 18446744073709551615, 0.0000001]");
  EXPECT_EQ(Reprinted(""), "The document is empty. @0");
  EXPECT_EQ(Reprinted("[1,"), "Invalid value. @3");
  EXPECT_EQ(Reprinted("{\"a\" 1}"), "Missing a colon after a name of object member. @5");
  EXPECT_EQ(Reprinted("abc"), "Invalid value. @0");
  EXPECT_EQ(Reprinted("\"\\ud83d\\ude00\""), "\"😀\"");
  EXPECT_THROW(Reprinted(std::string(200, '[')), SqlError);
}

TEST(Json, Compares) {
  EXPECT_EQ(OrderOf("1", "1.0"), 0);
  EXPECT_EQ(OrderOf("1", "\"a\""), -1);
  EXPECT_EQ(OrderOf("[1, 2]", "[1, 3]"), -1);
  EXPECT_EQ(OrderOf("9007199254740993", "9007199254740992e0"), 1);
  EXPECT_EQ(HashJson(JsonView(BinaryOf("[1, 0]"))), HashJson(JsonView(BinaryOf("[1.00, -0.0]"))));
}

TEST(Json, EncodingMatchesDocumentedFormat) {
  EXPECT_EQ(ToHex(BinaryOf(R"({"a": [7, "x"]})")),
            "00"
            "0100"
            "1800"
            "0b000100"
            "020c00"
            "61"
            "0200"
            "0c00"
            "050700"
            "0c0a00"
            "0178");
}

TEST(Json, InPlaceUpdateMatchesTreeUpdate) {
  size_t in_place = 0;
  for (uint32_t seed = 0; seed < 300; ++seed) {
    Arena arena;
    RandomJson random(seed);
    JsonView document(JsonValue(random.Make(3), &arena).bytes());
    for (int step = 0; step < 8; ++step) {
      JsonEditor bytes(document, &arena), tree(document.ToTree(), &arena);
      const JsonPath path = random.PathInto(document);
      const Json value = random.Make(1);
      ASSERT_EQ(bytes.Has(path), tree.Has(path)) << seed;
      const bool replaces = bytes.Has(path) && random.Below(3) != 0;
      for (JsonEditor* editor : {&bytes, &tree})
        replaces ? editor->Replace(path, value) : editor->Remove(path);
      document = JsonView(bytes.Finish().bytes());
      const JsonView wanted(tree.Finish().bytes());
      ASSERT_EQ(EncodeJson(document.ToTree()), EncodeJson(wanted.ToTree())) << seed;
      ASSERT_EQ(HashJson(document), HashJson(wanted)) << seed;
      ASSERT_EQ(wanted.FreeBytes(), 0u) << seed;
      in_place += document.FreeBytes() > 0;
    }
  }
  EXPECT_GT(in_place, 300u);
}

TEST(Json, CorruptBytesThrowOrDecodeSafely) {
  const std::string valid = BinaryOf(R"({"a": [1, 70000, "text", 1.10, 2.5], "bb": {"c": null}})");
  size_t refused = 0;
  const auto read = [&](const std::string& bytes) {
    try {
      EXPECT_FALSE(PrintJson(JsonView(bytes)).empty());
    } catch (const SqlError& error) {
      EXPECT_EQ(error.code(), ErrorCode::kInvalidJsonBinaryData);
      ++refused;
    }
  };
  for (size_t length = 0; length < valid.size(); ++length) read(valid.substr(0, length));
  EXPECT_EQ(refused, valid.size());
  for (size_t at = 0; at < valid.size(); ++at) {
    for (const int byte : {0, 1, 2, 3, 11, 12, 15, 0x7F, 0x80, 246, 0xFF}) {
      std::string corrupt = valid;
      corrupt[at] = static_cast<char>(byte);
      read(corrupt);
    }
  }
  EXPECT_GT(refused, 2 * valid.size());
}

TEST(JsonSchemaTest, APatternCannotBacktrackForever) {
  const Json schema = ParsePrintedJson(R"({"pattern": "^(a+)+$"})");
  EXPECT_FALSE(ValidateJson(schema, ParsePrintedJson(R"("aaaa")")).has_value());
  EXPECT_TRUE(ValidateJson(schema, ParsePrintedJson(R"("")")).has_value());
  try {
    ValidateJson(schema, ParsePrintedJson('"' + std::string(64, 'a') + "b\""));
    FAIL() << "the match has ended without an error";
  } catch (const SqlError& error) {
    EXPECT_EQ(error.code(), ErrorCode::kRegexpTimeOut);
  }
}

}  // namespace
}  // namespace sixfold::types
