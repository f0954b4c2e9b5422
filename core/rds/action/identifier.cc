#include "core/rds/action/identifier.h"

#include <absl/strings/ascii.h>

#include <algorithm>

#include "core/rds/protocol/aws_error.h"

namespace sixfold::rds {

std::string NewIdentifier(const Parameters& parameters, std::string_view name) {
  constexpr size_t kMaxBytes = 63;
  const std::string text = parameters.RequiredText(name);
  const auto belongs = [](char c) { return absl::ascii_isalnum(c) || c == '-'; };
  if (text.size() <= kMaxBytes && absl::ascii_isalpha(text.front()) && text.back() != '-' &&
      !text.contains("--") && std::ranges::all_of(text, belongs))
    return absl::AsciiStrToLower(text);
  throw AwsError(
      kInvalidParameterValue,
      "The parameter {} is not a valid identifier. Identifiers must begin with a letter, "
      "must contain only ASCII letters, digits and hyphens, must not end with a hyphen "
      "or contain two consecutive hyphens, and must have at most {} characters.",
      name, kMaxBytes);
}

}  // namespace sixfold::rds
