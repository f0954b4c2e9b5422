// The console's page and what it needs, from core/control/console: built into the program.
#pragma once

#include <optional>
#include <string_view>

namespace sixfold::control {

/// "/" or "/console.js"; nothing for another path.
std::optional<std::string_view> ConsoleFile(std::string_view path);

}  // namespace sixfold::control
