// A statement's text as the query logs show it: without the passwords in it, and with the values of
// its parameters in their place.
#pragma once

#include <span>
#include <string>
#include <string_view>

#include "core/plan/expression/execution.h"

namespace sixfold::server {

/// `text` may end with blanks and a ';', which are left out. What PREPARE … FROM 'text' prepares
/// may have passwords, and is "...", as in MySQL.
std::string LoggedText(std::string_view text, std::span<const plan::Parameter> parameters,
                       uint64_t sql_mode);

}  // namespace sixfold::server
