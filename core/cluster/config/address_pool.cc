#include "core/cluster/config/address_pool.h"

#include <arpa/inet.h>
#include <fmt/format.h>

#include <charconv>

namespace sixfold {

std::optional<AddressPool> AddressPool::Parse(const std::string& text) {
  const size_t slash = text.find('/');
  in_addr address{};
  if (slash == std::string::npos ||
      ::inet_pton(AF_INET, text.substr(0, slash).c_str(), &address) != 1)
    return std::nullopt;
  unsigned bits = 0;
  const char* const end = text.data() + text.size();
  const auto [rest, error] = std::from_chars(text.data() + slash + 1, end, bits);
  if (error != std::errc() || rest != end || bits < 8 || bits > 32) return std::nullopt;
  const uint32_t first = ntohl(address.s_addr), size = 1u << (32 - bits);
  if (first % size != 0 || first >> 24 == 0 || first >> 24 >= 224) return std::nullopt;
  return size <= 2 ? AddressPool(first, size) : AddressPool(first + 1, size - 2);
}

std::string AddressPool::At(uint64_t index) const {
  const uint32_t address = first_ + static_cast<uint32_t>(index % size_);
  return fmt::format("{}.{}.{}.{}", address >> 24, address >> 16 & 255, address >> 8 & 255,
                     address & 255);
}

}  // namespace sixfold
