#include "core/rds/protocol/response_text.h"

#include <fmt/format.h>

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

std::string_view XmlEntityOf(char character) {
  switch (character) {
    case '&':
      return "&amp;";
    case '<':
      return "&lt;";
    case '>':
      return "&gt;";
    case '\r':
      return "&#13;";
    default:
      return {};
  }
}

void AppendXmlText(const Json& value, std::string* xml) {
  const auto valid = ParseJsonText<Json>(FormatJsonLossy(value)).get<std::string>();
  for (std::string_view rest = valid; !rest.empty();) {
    const size_t forbidden = ForbiddenXmlBytes(rest);
    const std::string_view escaped = forbidden != 0 ? kReplacementCharacter : XmlEntityOf(rest[0]);
    xml->append(escaped.empty() ? rest.substr(0, 1) : escaped);
    rest.remove_prefix(std::max<size_t>(forbidden, 1));
  }
}

void AppendXmlElement(std::string_view name, const Json& value, std::string* xml);

void AppendXmlContent(const Json& value, std::string* xml) {
  if (value.is_string()) {
    AppendXmlText(value, xml);
  } else if (IsTimestampValue(value)) {
    xml->append(FormatUtcTime(value.front().get<int64_t>()));
  } else if (IsListValue(value)) {
    for (const Json& item : value.front())
      AppendXmlElement(value.begin().key().substr(1), item, xml);
  } else if (value.is_array()) {
    for (const Json& item : value) AppendXmlElement("member", item, xml);
  } else if (value.is_object()) {
    for (const auto& [name, member] : value.items()) AppendXmlElement(name, member, xml);
  } else {
    xml->append(FormatJson(value));
  }
}

void AppendXmlElement(std::string_view name, const Json& value, std::string* xml) {
  if (value.is_null()) return;
  xml->append(fmt::format("<{}>", name));
  AppendXmlContent(value, xml);
  xml->append(fmt::format("</{}>", name));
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
  std::string xml = fmt::format("<{} xmlns=\"{}\">", root, xml_namespace);
  AppendXmlContent(content, &xml);
  return xml + fmt::format("</{}>\n", root);
}

std::string EncodeJson(const Json& content) {
  return content.is_null() ? "{}" : FormatJsonLossy(ToPlainJson(content));
}

}  // namespace sixfold::rds
