#include "core/aws/cloud/xml_text.h"

#include <fmt/format.h>

#include <utility>

namespace sixfold::cloud {

std::optional<std::string_view> TakeXmlElement(std::string_view* xml, std::string_view name) {
  const std::string open = fmt::format("<{}>", name);
  const size_t start = xml->find(open);
  const size_t end = xml->find(fmt::format("</{}>", name), start);
  if (end == std::string_view::npos) return std::nullopt;
  const std::string_view contents = xml->substr(start + open.size(), end - start - open.size());
  xml->remove_prefix(end);
  return contents;
}

std::string XmlElementText(std::string_view xml, std::string_view name) {
  static constexpr std::pair<std::string_view, char> kEntities[] = {
      {"&amp;", '&'},   {"&lt;", '<'},  {"&gt;", '>'},  {"&quot;", '"'},
      {"&apos;", '\''}, {"&#34;", '"'}, {"&#39;", '\''}};
  std::string text;
  for (std::string_view rest = TakeXmlElement(&xml, name).value_or(""); !rest.empty();) {
    std::pair<std::string_view, char> next = {rest.substr(0, 1), rest[0]};
    for (const auto& entity : kEntities) {
      if (rest[0] == '&' && rest.starts_with(entity.first)) next = entity;
    }
    text += next.second;
    rest.remove_prefix(next.first.size());
  }
  return text;
}

}  // namespace sixfold::cloud
