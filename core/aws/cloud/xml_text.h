// Reads single values from the XML documents that AWS returns. They are untrusted input.
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace sixfold::cloud {

/// Returns the text of the first element called `name`, at any depth. Returns nullopt if there is
/// none, or if the document is malformed.
std::optional<std::string> XmlElementText(std::string_view xml, std::string_view name);

}  // namespace sixfold::cloud
