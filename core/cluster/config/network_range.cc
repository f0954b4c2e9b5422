#include "core/cluster/config/network_range.h"

#include <arpa/inet.h>
#include <netinet/in.h>

#include <algorithm>
#include <charconv>
#include <cstring>

namespace sixfold {
namespace {

using AddressBytes = std::array<uint8_t, 16>;

constexpr uint32_t kIpv6Bits = 128;
constexpr uint32_t kMappedPrefixBits = 96;
constexpr AddressBytes kMappedPrefix = {0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0xff, 0xff};

AddressBytes MapIpv4(const in_addr& address) {
  AddressBytes bytes = kMappedPrefix;
  std::memcpy(bytes.data() + kMappedPrefixBits / 8, &address, sizeof(address));
  return bytes;
}

AddressBytes KeepPrefix(AddressBytes bytes, uint32_t bits) {
  for (uint8_t& byte : bytes) {
    const uint32_t kept = std::min(bits, 8u);
    byte &= static_cast<uint8_t>(0xff00 >> kept);
    bits -= kept;
  }
  return bytes;
}

bool IsMappedIpv4(const AddressBytes& bytes) {
  return KeepPrefix(bytes, kMappedPrefixBits) == kMappedPrefix;
}

}  // namespace

std::optional<NetworkRange> NetworkRange::Parse(const std::string& text) {
  const size_t slash = text.find('/');
  const std::string address = text.substr(0, slash);
  NetworkRange range;
  range.text_ = text;
  uint32_t implied_bits = 0;
  if (in_addr ipv4{}; ::inet_pton(AF_INET, address.c_str(), &ipv4) == 1) {
    range.network_ = MapIpv4(ipv4);
    implied_bits = kMappedPrefixBits;
  } else if (::inet_pton(AF_INET6, address.c_str(), range.network_.data()) != 1) {
    return std::nullopt;
  }
  uint32_t bits = kIpv6Bits - implied_bits;
  if (slash != std::string::npos) {
    const char* const end = text.data() + text.size();
    const auto parsed = std::from_chars(text.data() + slash + 1, end, bits);
    if (parsed.ec != std::errc() || parsed.ptr != end) return std::nullopt;
  }
  if (bits > kIpv6Bits - implied_bits) return std::nullopt;
  range.prefix_bits_ = implied_bits + bits;
  if (KeepPrefix(range.network_, range.prefix_bits_) != range.network_) return std::nullopt;
  return range;
}

bool NetworkRange::Contains(const sockaddr& address) const {
  AddressBytes bytes{};
  if (address.sa_family == AF_INET) {
    bytes = MapIpv4(reinterpret_cast<const sockaddr_in&>(address).sin_addr);
  } else if (address.sa_family == AF_INET6) {
    std::memcpy(bytes.data(), &reinterpret_cast<const sockaddr_in6&>(address).sin6_addr,
                bytes.size());
  } else {
    return false;
  }
  return IsMappedIpv4(bytes) == IsMappedIpv4(network_) &&
         KeepPrefix(bytes, prefix_bits_) == network_;
}

}  // namespace sixfold
