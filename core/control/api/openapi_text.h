// Provides docs/openapi.yaml, which the build embeds in the program (console/embed.cmake).
#pragma once

#include <string_view>

namespace sixfold::control {

/// Returns the OpenAPI description of the native API, in YAML.
std::string_view OpenApiText();

}  // namespace sixfold::control
