#include "core/aws/cloud/object_name.h"

#include <algorithm>

namespace sixfold::cloud {
namespace {

constexpr size_t kMaxNamePartBytes = 255;

bool IsValidNamePart(std::string_view part) {
  return !part.empty() && part.size() <= kMaxNamePartBytes && !part.starts_with('.') &&
         std::ranges::none_of(part, [](unsigned char c) { return c < 0x20 || c == 0x7f; });
}

}  // namespace

Status CheckObjectName(std::string_view name) {
  for (size_t start = 0; start <= name.size();) {
    const size_t end = std::min(name.find('/', start), name.size());
    if (!IsValidNamePart(name.substr(start, end - start)))
      return InvalidArgument("'{}' is not a valid object name", name);
    start = end + 1;
  }
  return OkStatus();
}

Status CheckObjectPrefix(std::string_view prefix) {
  if (prefix.empty()) return OkStatus();
  if (!prefix.ends_with('/')) return InvalidArgument("the prefix '{}' must end with /", prefix);
  return CheckObjectName(prefix.substr(0, prefix.size() - 1));
}

}  // namespace sixfold::cloud
