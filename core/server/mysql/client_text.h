// Names and messages on their way to a client that reads another character set than utf8mb4.
#pragma once

#include <string>
#include <string_view>

namespace sixfold::types {
struct Collation;
}

namespace sixfold::server {

/// The name in character_set_results; *scratch keeps it where it had to be converted. results: null
/// sends names as they are.
std::string_view NameForClient(std::string_view name, const types::Collation* results,
                               std::string* scratch);
/// The same of an error's message; characters the set does not have are shown as \XXXX.
std::string_view MessageForClient(std::string_view message, const types::Collation* results,
                                  std::string* scratch);

}  // namespace sixfold::server
