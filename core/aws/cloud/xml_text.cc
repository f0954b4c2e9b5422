#include "core/aws/cloud/xml_text.h"

#include <absl/strings/str_replace.h>

#include <pugixml.hpp>
#include <sstream>

namespace sixfold::cloud {

std::optional<std::string> XmlElementText(std::string_view xml, std::string_view name) {
  pugi::xml_document document;
  if (!document.load_buffer(xml.data(), xml.size())) return std::nullopt;
  const pugi::xml_node found =
      document.find_node([&](pugi::xml_node node) { return node.name() == name; });
  return found ? std::optional<std::string>(found.child_value()) : std::nullopt;
}

std::string FormatXml(const pugi::xml_node& element) {
  std::ostringstream text;
  element.print(text, "", pugi::format_raw | pugi::format_no_empty_element_tags);
  // pugixml does not escape a carriage return in text, and a parser would read it as a line feed.
  return absl::StrReplaceAll(text.str(), {{"\r", "&#13;"}});
}

}  // namespace sixfold::cloud
