// An XML text as a flat list of its nodes, as ExtractValue and UpdateXML read it: each node with
// the place it has in the text. Comments and declarations are passed over; entities stay as
// written.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace sixfold::types {

struct XmlNode {
  enum class Kind : uint8_t { kElement, kAttribute, kText };
  Kind kind = Kind::kElement;
  uint32_t parent = 0;
  std::string_view text;  // the name; of kText the text itself. An attribute's value is its child
  size_t begin = 0;       // the source from the element's '<' or the attribute's name …
  size_t end = 0;         // … to behind its end
};

/// nodes[0] is the root, an element without a name that all others are below; parents stand before
/// their children, in the order of the text. False: *error says what is wrong, and where. The nodes
/// point into `xml`.
bool ParseXml(std::string_view xml, std::vector<XmlNode>* nodes, std::string* error);

}  // namespace sixfold::types
