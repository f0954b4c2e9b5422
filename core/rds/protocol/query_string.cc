#include "core/rds/protocol/query_string.h"

#include <absl/strings/ascii.h>
#include <absl/strings/str_split.h>

#include <algorithm>
#include <charconv>
#include <vector>

#include "core/aws/signature/signature_v4.h"
#include "core/base/json_text.h"
#include "core/rds/protocol/aws_error.h"

namespace sixfold::rds {
namespace {

constexpr ErrorCode kMalformedQueryString{"MalformedQueryString"};
constexpr size_t kMaxFormFields = 10'000;
constexpr size_t kMaxNameLevels = 16;
constexpr size_t kMaxFieldNameBytes = 256;

std::string DecodeFormText(std::string_view text) {
  if (auto bytes = signature::PercentDecode(text)) return *std::move(bytes);
  throw AwsError(kMalformedQueryString, "A percent sign is not followed by two hex digits.");
}

/// Returns true for UTF-8 text that an XML response can repeat.
bool IsXmlText(const std::string& text) {
  const auto is_control = [](unsigned char c) {
    return c < ' ' && c != '\t' && c != '\n' && c != '\r';
  };
  const Json value = text;
  return std::ranges::none_of(text, is_control) &&
         ParseJsonText<Json>(FormatJsonLossy(value)) == value;
}

/// One level of the names of a form. Exactly one of the members is set in a valid request.
struct FormNode {
  const std::string* value = nullptr;
  std::map<std::string, FormNode> members;
  std::map<size_t, FormNode> elements;
};

/// Returns the number that a level of a name consists of, or 0 if it is not a list index.
size_t ListIndexOf(const std::string& level) {
  size_t index = 0;
  const char* const end = level.data() + level.size();
  return !level.starts_with('0') && std::from_chars(level.data(), end, index).ptr == end ? index
                                                                                         : 0;
}

void InsertField(const std::string& name, const std::string& value, FormNode* node) {
  const std::vector<std::string> levels = absl::StrSplit(name, '.');
  if (levels.size() > kMaxNameLevels || name.size() > kMaxFieldNameBytes || !IsXmlText(name))
    throw AwsError(kMalformedQueryString, "The name of a parameter is too long or is not text.");
  if (!IsXmlText(value))
    throw AwsError(kInvalidParameterValue,
                   "The parameter {} must be UTF-8 text without control characters.", name);
  for (size_t i = 0; i < levels.size(); ++i) {
    const size_t index = i > 0 && i + 1 < levels.size() ? ListIndexOf(levels[i + 1]) : 0;
    node = index == 0 ? &node->members[levels[i]] : &node->elements[index];
    if (index != 0) ++i;
  }
  if (std::exchange(node->value, &value) != nullptr)
    throw AwsError(kMalformedQueryString, "The parameter {} appears more than once.", name);
}

Json FormNodeToJson(const FormNode& node, const std::string& name) {
  if ((node.value != nullptr) + !node.members.empty() + !node.elements.empty() > 1)
    throw AwsError(kMalformedQueryString, "The parameter {} has values of different types.", name);
  if (node.value != nullptr) return *node.value;
  Json tree = node.elements.empty() ? Json::object() : Json::array();
  for (const auto& [member, child] : node.members) tree[member] = FormNodeToJson(child, member);
  for (const auto& [index, child] : node.elements) {
    if (index != tree.size() + 1)
      throw AwsError(kMalformedQueryString, "The list {} has no element {}.", name,
                     tree.size() + 1);
    tree.push_back(FormNodeToJson(child, name));
  }
  return tree;
}

}  // namespace

std::map<std::string, std::string> DecodeForm(std::string_view text) {
  std::map<std::string, std::string> fields;
  while (!text.empty()) {
    const std::string_view field = text.substr(0, text.find('&'));
    text.remove_prefix(std::min(text.size(), field.size() + 1));
    if (field.empty()) continue;
    const std::string_view name = field.substr(0, field.find('='));
    const std::string_view value = field.substr(std::min(field.size(), name.size() + 1));
    if (!fields.emplace(DecodeFormText(name), DecodeFormText(value)).second)
      throw AwsError(kMalformedQueryString, "The parameter {} appears more than once.",
                     name.substr(0, kMaxFieldNameBytes));
    if (fields.size() > kMaxFormFields)
      throw AwsError(kMalformedQueryString, "The request has more than {} parameters.",
                     kMaxFormFields);
  }
  return fields;
}

Json BuildParameterTree(const std::map<std::string, std::string>& fields) {
  FormNode root;
  for (const auto& [name, value] : fields) InsertField(name, value, &root);
  return FormNodeToJson(root, "");
}

}  // namespace sixfold::rds
