#include "core/rds/action/arn.h"

#include <absl/strings/str_split.h>
#include <fmt/format.h>

#include <vector>

namespace sixfold::rds {

std::string Account::ArnOf(std::string_view type, std::string_view name,
                           std::string_view service) const {
  return fmt::format("arn:aws:{}:{}:{}:{}:{}", service, region, id, type, name);
}

std::optional<Arn> Account::ParseArn(std::string_view text) const {
  constexpr size_t kFields = 7;
  const std::vector<std::string> fields =
      absl::StrSplit(std::string(text), absl::MaxSplits(':', kFields - 1));
  if (fields.size() != kFields || fields[0] != "arn" || fields[1] != "aws" || fields[3] != region ||
      fields[4] != id)
    return std::nullopt;
  return Arn{.service = fields[2], .type = fields[5], .name = fields[6]};
}

std::string Account::NameOf(std::string_view type, const std::string& identifier) const {
  const auto arn = ParseArn(identifier);
  return arn && arn->service == "rds" && arn->type == type ? arn->name : identifier;
}

}  // namespace sixfold::rds
