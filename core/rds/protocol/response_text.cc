#include "core/rds/protocol/response_text.h"

#include <pugixml.hpp>

#include "core/aws/cloud/xml_text.h"
#include "core/base/json_text.h"
#include "core/base/utc_time.h"

namespace sixfold::rds {
namespace {

constexpr std::string_view kReplacementCharacter = "\xef\xbf\xbd";

bool IsTimestampValue(const Json& value) {
  return value.is_object() && value.size() == 1 && value.begin().key() == kTimestampMarker;
}

bool IsListValue(const Json& value) {
  return value.is_object() && value.size() == 1 && value.begin().key().starts_with(kListMarker) &&
         value.front().is_array();
}

/// Returns the length of the character at the start of `text` if XML 1.0 forbids it, otherwise 0.
size_t ForbiddenXmlBytes(std::string_view text) {
  if (text.starts_with("\xef\xbf\xbe") || text.starts_with("\xef\xbf\xbf")) return 3;
  const auto first = static_cast<unsigned char>(text.front());
  return first < ' ' && first != '\t' && first != '\n' && first != '\r' ? 1 : 0;
}

/// Replaces invalid UTF-8 and forbidden characters, for which pugixml does not check.
std::string ToXmlCharacters(const Json& value) {
  const auto valid = ParseJsonText<Json>(FormatJsonLossy(value)).get<std::string>();
  std::string text;
  for (std::string_view rest = valid; !rest.empty();) {
    const size_t forbidden = ForbiddenXmlBytes(rest);
    text.append(forbidden != 0 ? kReplacementCharacter : rest.substr(0, 1));
    rest.remove_prefix(std::max<size_t>(forbidden, 1));
  }
  return text;
}

void SetXmlContent(pugi::xml_node element, const Json& value) {
  const auto append = [&](const std::string& name, const Json& child) {
    if (!child.is_null()) SetXmlContent(element.append_child(name.c_str()), child);
  };
  if (value.is_string()) {
    element.text() = ToXmlCharacters(value).c_str();
  } else if (IsTimestampValue(value)) {
    element.text() = FormatUtcTime(value.front().get<int64_t>()).c_str();
  } else if (IsListValue(value)) {
    for (const Json& item : value.front()) append(value.begin().key().substr(1), item);
  } else if (value.is_array()) {
    for (const Json& item : value) append("member", item);
  } else if (value.is_object()) {
    for (const auto& [name, member] : value.items()) append(name, member);
  } else {
    element.text() = FormatJson(value).c_str();
  }
}

Json ToPlainJson(const Json& value) {
  if (IsTimestampValue(value)) return value.front().get<double>() / 1e6;
  if (IsListValue(value)) return ToPlainJson(value.front());
  if (!value.is_structured()) return value;
  Json plain = value.is_array() ? Json::array() : Json::object();
  for (const auto& [name, member] : value.items()) {
    if (value.is_array()) {
      plain.push_back(ToPlainJson(member));
    } else if (!member.is_null()) {
      plain[name] = ToPlainJson(member);
    }
  }
  return plain;
}

}  // namespace

std::string EncodeXml(std::string_view root, std::string_view xml_namespace, const Json& content) {
  pugi::xml_document document;
  pugi::xml_node element = document.append_child(std::string(root).c_str());
  element.append_attribute("xmlns") = std::string(xml_namespace).c_str();
  SetXmlContent(element, content);
  return cloud::FormatXml(element) + "\n";
}

std::string EncodeJson(const Json& content) {
  return content.is_null() ? "{}" : FormatJsonLossy(ToPlainJson(content));
}

}  // namespace sixfold::rds
