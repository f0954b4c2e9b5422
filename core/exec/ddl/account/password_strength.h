// What MySQL's component validate_password asks of new passwords, while sixfold_validate_password
// is on. Source: MySQL 8.0 manual, "The Password Validation Component". There is no dictionary, so
// STRONG asks what MEDIUM does.
#pragma once

#include <string_view>

namespace sixfold::plan {
class SessionContext;
}

namespace sixfold::exec {

/// As VALIDATE_PASSWORD_STRENGTH(): 0, 25, 50 or 100; 0 while nobody judges. `password` is UTF-8.
int PasswordStrength(plan::SessionContext& session, std::string_view password);
/// Throws 1819 where it is less than validate_password.policy asks for.
void RequireStrongPassword(plan::SessionContext& session, std::string_view password);

}  // namespace sixfold::exec
