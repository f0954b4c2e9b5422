// Implements the checks of MySQL's validate_password component, which apply to new passwords while
// sixfold_validate_password is on. There is no dictionary file, so the STRONG policy is the same as
// MEDIUM.
//
// Source: MySQL 8.0 manual, "The Password Validation Component".
#pragma once

#include <string_view>

namespace sixfold::plan {
class SessionContext;
}

namespace sixfold::exec {

/// Returns the result of VALIDATE_PASSWORD_STRENGTH() for a UTF-8 password: 0, 25, 50 or 100.
/// Returns 0 if password validation is off.
int PasswordStrength(plan::SessionContext& session, std::string_view password);
/// Throws ER_NOT_VALID_PASSWORD (1819) if validation is on and the password does not satisfy
/// validate_password.policy.
void RequireStrongPassword(plan::SessionContext& session, std::string_view password);

}  // namespace sixfold::exec
