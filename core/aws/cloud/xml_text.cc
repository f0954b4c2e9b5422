#include "core/aws/cloud/xml_text.h"

#include <pugixml.hpp>

namespace sixfold::cloud {

std::optional<std::string> XmlElementText(std::string_view xml, std::string_view name) {
  pugi::xml_document document;
  if (!document.load_buffer(xml.data(), xml.size())) return std::nullopt;
  const pugi::xml_node found =
      document.find_node([&](pugi::xml_node node) { return node.name() == name; });
  return found ? std::optional<std::string>(found.child_value()) : std::nullopt;
}

}  // namespace sixfold::cloud
