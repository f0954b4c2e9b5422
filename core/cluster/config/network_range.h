// NetworkRange is a range of IPv4 or IPv6 addresses in CIDR notation (RFC 4632).
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <string>

struct sockaddr;

namespace sixfold {

class NetworkRange {
 public:
  /// Parses "10.0.0.0/8", "fd00::/8" or a single address. Returns nothing if the text is malformed
  /// or the address has bits set beyond its prefix.
  static std::optional<NetworkRange> Parse(const std::string& text);

  /// Returns true if the range contains an AF_INET or AF_INET6 address. An IPv4 address matches
  /// IPv4 ranges only, also in its IPv4-mapped form.
  bool Contains(const sockaddr& address) const;
  /// Returns the text that was parsed.
  const std::string& ToString() const { return text_; }
  bool operator==(const NetworkRange&) const = default;

 private:
  using Bytes = std::array<uint8_t, 16>;  // An IPv6 address. IPv4 addresses are IPv4-mapped.

  Bytes network_{};
  uint32_t prefix_bits_ = 0;
  std::string text_;
};

}  // namespace sixfold
