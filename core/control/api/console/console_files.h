// Provides the web console's files, which the build embeds in the program (embed.cmake).
#pragma once

#include <optional>
#include <string_view>

namespace sixfold::control {

/// Returns the contents of the file at a URL path such as "/" or "/console.js", or nothing if there
/// is no such file.
std::optional<std::string_view> ConsoleFile(std::string_view path);

}  // namespace sixfold::control
