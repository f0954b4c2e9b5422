// Defines the size classes of instances. Like an RDS instance class, each one gives a name to a set
// of resource limits.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <string_view>

namespace sixfold {

/// Holds the limits that replace the cluster's settings of the same names for one instance.
struct SizeClass {
  std::string name;
  uint64_t workers;
  uint64_t memory_bytes;
  uint64_t max_connections;
};

/// Returns all provisioned size classes. The families of one type, such as db.r5 and db.r6g, have
/// the same limits, because the hardware is that of the host.
std::span<const SizeClass> SizeClasses();
/// Returns the size class with this name, or null if there is none.
const SizeClass* FindSizeClass(std::string_view name);

}  // namespace sixfold
