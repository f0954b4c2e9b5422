// Reads and writes the XML documents of the AWS protocols. Received documents are untrusted input.
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace pugi {
class xml_node;
}  // namespace pugi

namespace sixfold::cloud {

/// Returns the text of the first element called `name`, at any depth. Returns nullopt if there is
/// none, or if the document is malformed.
std::optional<std::string> XmlElementText(std::string_view xml, std::string_view name);

/// Returns the text of an element, without an XML declaration or added white space. Its values must
/// be UTF-8 with only the characters that XML 1.0 allows.
std::string FormatXml(const pugi::xml_node& element);

}  // namespace sixfold::cloud
