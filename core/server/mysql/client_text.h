// Converts statements from character_set_client to utf8mb4, and names and error messages from
// utf8mb4 to character_set_results.
#pragma once

#include <string>
#include <string_view>

namespace sixfold::types {
struct Collation;
}

namespace sixfold::server {

/// Sets `*text` to the statement `sent`, converted to utf8mb4, which the parser expects.
void CopyStatementText(std::string_view sent, const types::Collation& client, std::string* text);

/// Returns `name` in the character set of `results`, or unchanged if `results` is null. If a
/// conversion is needed, the result points into `*scratch`.
std::string_view NameForClient(std::string_view name, const types::Collation* results,
                               std::string* scratch);
/// Converts an error message like NameForClient(). A character that the character set lacks is
/// written as a backslash and its code point in hexadecimal.
std::string_view MessageForClient(std::string_view message, const types::Collation* results,
                                  std::string* scratch);

}  // namespace sixfold::server
