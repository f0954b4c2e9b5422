#include "core/rds/action/tags.h"

#include <absl/strings/ascii.h>
#include <absl/strings/match.h>

#include <algorithm>

#include "core/rds/protocol/aws_error.h"

namespace sixfold::rds {
namespace {

constexpr size_t kMaxTagsPerResource = 50;
constexpr size_t kMaxTagKeyBytes = 128;
constexpr size_t kMaxTagValueBytes = 256;

void CheckTag(const std::string& key, const std::string& value) {
  if (key.empty() || key.size() > kMaxTagKeyBytes || value.size() > kMaxTagValueBytes)
    throw AwsError(kInvalidParameterValue,
                   "The key of a tag must have 1 to {} bytes, and its value at most {}.",
                   kMaxTagKeyBytes, kMaxTagValueBytes);
  if (std::ranges::any_of(key + value, [](char c) { return absl::ascii_iscntrl(c); }))
    throw AwsError(kInvalidParameterValue, "A tag must not contain control characters.");
  if (absl::StartsWithIgnoreCase(key, "aws:") || absl::StartsWithIgnoreCase(key, "rds:"))
    throw AwsError(kInvalidParameterValue,
                   "The tag key {} is reserved. Keys must not begin with aws: or rds:.", key);
}

}  // namespace

TextMap ParseTags(const Parameters& parameters) {
  TextMap tags;
  for (const Parameters& tag : parameters.StructureList("Tags")) {
    tag.CheckSupported({"Key", "Value"});
    const std::string key = tag.Text("Key").value_or(""), value = tag.Text("Value").value_or("");
    CheckTag(key, value);
    tags[key] = value;
  }
  CheckTagCount(tags.size());
  return tags;
}

void CheckTagCount(size_t count) {
  if (count > kMaxTagsPerResource)
    throw AwsError(kInvalidParameterValue, "A resource can have at most {} tags.",
                   kMaxTagsPerResource);
}

Json TagList(const Json& tags) {
  Json list = Json::array();
  for (const auto& [key, value] : tags.items()) list.push_back({{"Key", key}, {"Value", value}});
  return List("Tag", std::move(list));
}

}  // namespace sixfold::rds
