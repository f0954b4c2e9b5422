// docs/openapi.yaml, the description of the API: built into the program.
#pragma once

#include <string_view>

namespace sixfold::control {

std::string_view OpenApiText();

}  // namespace sixfold::control
