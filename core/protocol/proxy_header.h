// Encodes and parses the PROXY protocol v2 header. A relay sends it before the client's bytes to
// tell the instance the client's address. See section 2.2 of HAProxy's doc/proxy-protocol.txt.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "core/base/status.h"

namespace sixfold::protocol {

/// Holds the contents of a parsed header.
struct ProxyHeader {
  bool local = false;   // True for a LOCAL header, which names no client.
  std::string address;  // The client's IP address; empty for other address families.
  uint16_t port = 0;
  bool expects_writer = false;  // True for a client of a cluster endpoint.
  size_t header_bytes = 0;      // The header's length. The client's bytes follow it.
};

/// The size of the largest header that is accepted.
inline constexpr size_t kMaxProxyHeaderBytes = 536;

/// Returns true if `bytes` start with the header's signature or are a non-empty prefix of it. A
/// MySQL client's first packet never does.
bool StartsLikeProxyHeader(std::string_view bytes);
/// Parses the header at the start of `bytes`. Returns Unavailable if more bytes are needed, and
/// InvalidArgument if the header is malformed.
StatusOr<ProxyHeader> ParseProxyHeader(std::string_view bytes);
/// Returns the header for a client with an IPv4 or IPv6 `address` in text form. Returns a LOCAL
/// header for any other address.
std::string EncodeProxyHeader(std::string_view address, uint16_t port, bool expects_writer = false);

}  // namespace sixfold::protocol
