// Describes the range of IPv4 addresses from which run-time clusters take their endpoints.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

namespace sixfold {

/// With this pool, each endpoint takes a port of its own on all addresses. Unlike an address, a
/// port can be published by a container.
inline constexpr char kPortPool[] = "0.0.0.0/32";

class AddressPool {
 public:
  /// Parses a range such as "127.6.0.0/16". Returns nullopt if it is malformed, if the prefix is
  /// shorter than 8 bits, if the address has bits set beyond the prefix, or if it is not unicast.
  static std::optional<AddressPool> Parse(const std::string& text);

  /// Returns the number of usable addresses. The first and the last address of a range with more
  /// than two are not usable.
  uint32_t size() const { return size_; }
  /// Returns a usable address in dotted form. `index` wraps around at size().
  std::string At(uint64_t index) const;

 private:
  AddressPool(uint32_t first, uint32_t size) : first_(first), size_(size) {}

  uint32_t first_;
  uint32_t size_;
};

}  // namespace sixfold
