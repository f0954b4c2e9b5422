#include "core/cluster/messages/json_struct.h"

#include <gtest/gtest.h>

namespace sixfold::control {
namespace {

struct SampleMessage {
  int id = 0;
  int level = 7;
  std::optional<int> nullable;
  std::optional<int> omitted;
};

JSON_STRUCT(SampleMessage) {
  json.Required("key", value.id);
  JSON_REQUIRED(nullable);
  JSON_OPTIONAL(level, omitted);
}

TEST(JsonStruct, PreservesAllMembers) {
  const std::string text = R"({"key":1,"level":2,"nullable":3,"omitted":4})";
  EXPECT_EQ(EncodeStruct(ParseStruct<SampleMessage>(text, "it").value()), text);
}

TEST(JsonStruct, KeepsDefaultsAndIgnoresUnknownKeys) {
  const auto parsed = ParseStruct<SampleMessage>(R"({"key":1,"nullable":null,"new":1})", "it");
  EXPECT_EQ(EncodeStruct(parsed.value()), R"({"key":1,"level":7,"nullable":null})");
}

TEST(JsonStruct, RejectsMalformedText) {
  for (const char* text :
       {"", "[]", "null", R"({"key":1})", R"({"nullable":1})",
        R"({"key":1,"nullable":1,"level":""})", R"({"key":1,"nullable":1,"omitted":null})"})
    EXPECT_TRUE(absl::IsDataLoss(ParseStruct<SampleMessage>(text, "it").status())) << text;
}

}  // namespace
}  // namespace sixfold::control
