// Size classes of instances, as RDS has them: what one may use, by one name.
#pragma once

#include <cstdint>
#include <span>
#include <string_view>

namespace sixfold {

struct SizeClass {
  std::string_view name;
  uint64_t workers;
  uint64_t memory_bytes;
  uint64_t max_connections;
};

std::span<const SizeClass> SizeClasses();
/// Null: there is none of that name.
const SizeClass* FindSizeClass(std::string_view name);

}  // namespace sixfold
