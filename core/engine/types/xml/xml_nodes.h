// Parses XML into a flat list of nodes for ExtractValue and UpdateXML. Each node records its
// position in the source text. Comments and declarations are skipped, and entities are not
// expanded.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace sixfold::types {

/// An element, attribute or text node. The value of an attribute is a child text node.
struct XmlNode {
  enum class Kind : uint8_t { kElement, kAttribute, kText };
  Kind kind = Kind::kElement;
  /// The index of the parent node.
  uint32_t parent = 0;
  std::string_view text;  // The name, or the content of a text node.
  size_t begin = 0;  // The source offset of the element's '<', the attribute's name or the text.
  size_t end = 0;    // The source offset just past the end of the node.
};

/// Parses `xml` into `*nodes`, in document order, so that parents precede their children. The first
/// node is an unnamed root element that contains all others. The nodes point into `xml`. If the XML
/// is malformed, returns false and sets `*error` to a description and position.
bool ParseXml(std::string_view xml, std::vector<XmlNode>* nodes, std::string* error);

}  // namespace sixfold::types
