// Extracts elements from the simple XML documents that AWS returns. They are untrusted input.
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace sixfold::cloud {

/// Returns the contents of the next element called `name`, and advances `*xml` past it.
std::optional<std::string_view> TakeXmlElement(std::string_view* xml, std::string_view name);

/// Returns the text of the first element called `name`, or an empty string if there is none.
std::string XmlElementText(std::string_view xml, std::string_view name);

}  // namespace sixfold::cloud
