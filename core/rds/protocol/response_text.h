// Encodes the result of an action (json.h) as XML or as JSON. Bytes that are not valid UTF-8 are
// replaced with U+FFFD.
#pragma once

#include <string>
#include <string_view>

#include "core/rds/protocol/json.h"

namespace sixfold::rds {

/// Returns an XML document whose root element has the members of `content` as its children.
/// Timestamps are in ISO 8601 format.
std::string EncodeXml(std::string_view root, std::string_view xml_namespace, const Json& content);

/// Returns a JSON document. Timestamps are Unix time in seconds.
std::string EncodeJson(const Json& content);

}  // namespace sixfold::rds
