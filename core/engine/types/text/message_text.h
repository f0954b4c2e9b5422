// Prepares text for error and warning messages. Messages are UTF-8 inside the server, and are
// converted to character_set_results when they are sent.
#pragma once

#include <string>
#include <string_view>

namespace sixfold::types {

struct Collation;

/// Returns `bytes` with each byte that is not printable ASCII written as \xHH.
std::string EscapeUnprintableBytes(std::string_view bytes);

/// Returns a string value as a message quotes it. Text is converted from the character set of
/// `collation`, which is null for numbers and dates. The bytes of a binary string that are not
/// printable ASCII are written as \xHH.
std::string ValueInMessage(std::string_view value, const Collation* collation);

/// Returns `message` as clients see it. As in MySQL, whose messages are utf8mb3, invalid bytes and
/// supplementary characters become '?'.
std::string WellFormedMessage(std::string_view message);

}  // namespace sixfold::types
