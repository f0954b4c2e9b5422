#include "core/engine/exec/ddl/account/password_strength.h"

#include <absl/strings/ascii.h>

#include <algorithm>

#include "core/engine/plan/session_context.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"

namespace sixfold::exec {
namespace {

using plan::SessionContext;

constexpr int kUseless = 0, kTooShort = 25, kLongEnough = 50, kMixed = 100;
constexpr uint64_t kLowPolicy = 0;
constexpr uint64_t kMinCharacters = 4;

struct PasswordCounts {
  uint64_t characters = 0, lower = 0, upper = 0, digits = 0, special = 0;
};

PasswordCounts CountsOf(std::string_view password) {
  PasswordCounts counts;
  for (const unsigned char c : password) {
    if ((c & 0xC0) != 0x80) ++counts.characters;
    if (absl::ascii_islower(c)) {
      ++counts.lower;
    } else if (absl::ascii_isupper(c)) {
      ++counts.upper;
    } else if (absl::ascii_isdigit(c)) {
      ++counts.digits;
    } else {
      ++counts.special;
    }
  }
  return counts;
}

PasswordCounts RequiredCounts(SessionContext& session) {
  PasswordCounts required;
  required.lower = required.upper = session.UnsignedVariable("validate_password.mixed_case_count");
  required.digits = session.UnsignedVariable("validate_password.number_count");
  required.special = session.UnsignedVariable("validate_password.special_char_count");
  required.characters =
      std::max(session.UnsignedVariable("validate_password.length"),
               required.lower + required.upper + required.digits + required.special);
  return required;
}

/// Returns true if validate_password.check_user_name is on and the password equals the current
/// user's name or its reverse.
bool IsUserName(SessionContext& session, std::string_view password) {
  const std::string& user = session.user();
  return session.UnsignedVariable("validate_password.check_user_name") != 0 && !user.empty() &&
         (password == user || password == std::string(user.rbegin(), user.rend()));
}

bool IsPasswordValidationOn(SessionContext& session) {
  return session.UnsignedVariable("sixfold_validate_password") != 0;
}

int StrengthOf(SessionContext& session, std::string_view password) {
  if (IsUserName(session, password)) return kUseless;
  const PasswordCounts has = CountsOf(password), required = RequiredCounts(session);
  if (has.characters < required.characters) return kTooShort;
  const bool mixed = has.lower >= required.lower && has.upper >= required.upper &&
                     has.digits >= required.digits && has.special >= required.special;
  return mixed ? kMixed : kLongEnough;
}

}  // namespace

int PasswordStrength(SessionContext& session, std::string_view password) {
  const bool validated =
      IsPasswordValidationOn(session) && CountsOf(password).characters >= kMinCharacters;
  return validated ? StrengthOf(session, password) : kUseless;
}

void RequireStrongPassword(SessionContext& session, std::string_view password) {
  if (!IsPasswordValidationOn(session)) return;
  const bool low = session.UnsignedVariable("validate_password.policy") == kLowPolicy;
  if (StrengthOf(session, password) < (low ? kLongEnough : kMixed))
    throw MakeError(ErrorCode::kNotValidPassword);
}

}  // namespace sixfold::exec
