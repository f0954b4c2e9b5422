#include "core/cluster/config/network_range.h"

#include <arpa/inet.h>
#include <gtest/gtest.h>

namespace sixfold {
namespace {

bool RangeContains(const std::string& range, const char* address) {
  sockaddr_in ipv4{.sin_family = AF_INET};
  sockaddr_in6 ipv6{.sin6_family = AF_INET6};
  const NetworkRange parsed = NetworkRange::Parse(range).value();
  if (::inet_pton(AF_INET, address, &ipv4.sin_addr) == 1)
    return parsed.Contains(reinterpret_cast<sockaddr&>(ipv4));
  EXPECT_EQ(::inet_pton(AF_INET6, address, &ipv6.sin6_addr), 1);
  return parsed.Contains(reinterpret_cast<sockaddr&>(ipv6));
}

TEST(NetworkRange, MatchesThePrefix) {
  EXPECT_TRUE(RangeContains("10.16.0.0/12", "10.31.255.255"));
  EXPECT_FALSE(RangeContains("10.16.0.0/12", "10.32.0.0"));
  EXPECT_TRUE(RangeContains("10.0.0.1", "10.0.0.1"));
  EXPECT_FALSE(RangeContains("10.0.0.1", "10.0.0.2"));
  EXPECT_TRUE(RangeContains("fd00::/8", "fd12::1"));
  EXPECT_FALSE(RangeContains("fd00::/8", "fe80::1"));
}

TEST(NetworkRange, KeepsTheAddressFamiliesApart) {
  EXPECT_TRUE(RangeContains("0.0.0.0/0", "::ffff:1.2.3.4"));
  EXPECT_FALSE(RangeContains("0.0.0.0/0", "::1"));
  EXPECT_FALSE(RangeContains("::/0", "1.2.3.4"));
}

TEST(NetworkRange, RefusesMalformedText) {
  for (const char* text : {"", "10.0.0/8", "10.0.0.0/", "10.0.0.0/33", "10.0.0.1/8", "::/129",
                           "10.0.0.0/8x", "10.0.0.0/-1", "localhost"})
    EXPECT_FALSE(NetworkRange::Parse(text)) << text;
}

}  // namespace
}  // namespace sixfold
