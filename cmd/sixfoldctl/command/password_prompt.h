// Reads a new password without exposing it in the process list, the shell history or on the screen.
#pragma once

#include <string>
#include <string_view>

#include "core/base/status.h"

namespace sixfold::control {

/// Prompts twice without echo if standard input is a terminal; otherwise reads its first line.
/// Returns InvalidArgument if the password is empty or the two entries differ.
StatusOr<std::string> ReadNewPassword(std::string_view user);

}  // namespace sixfold::control
