#include "core/protocol/proxy_header.h"

#include <arpa/inet.h>

#include <bit>

#include "core/base/bytes.h"

namespace sixfold::protocol {
namespace {

constexpr std::string_view kProxySignature("\r\n\r\n\0\r\nQUIT\n", 12);
constexpr size_t kFixedBytes = 16;
constexpr uint8_t kVersionLocal = 0x20;
constexpr uint8_t kVersionProxy = 0x21;
constexpr uint8_t kTcp4 = 0x11;
constexpr uint8_t kTcp6 = 0x21;
/// An empty TLV of the first type that the protocol reserves for applications.
constexpr std::string_view kExpectsWriterTlv("\xE0\0\0", 3);

uint16_t LoadBig16(std::string_view bytes) {
  return std::byteswap(LoadFixed<uint16_t>(bytes.data()));
}

void PutBig16(std::string* out, uint16_t value) { PutFixed(out, std::byteswap(value)); }

std::string AddressText(int family, std::string_view bytes) {
  char text[INET6_ADDRSTRLEN] = {};
  return inet_ntop(family, bytes.data(), text, sizeof(text)) != nullptr ? text : "";
}

}  // namespace

bool StartsLikeProxyHeader(std::string_view bytes) {
  const size_t compared = std::min(bytes.size(), kProxySignature.size());
  return compared > 0 && bytes.substr(0, compared) == kProxySignature.substr(0, compared);
}

StatusOr<ProxyHeader> ParseProxyHeader(std::string_view bytes) {
  if (bytes.size() < kFixedBytes) {
    if (!bytes.empty() && !StartsLikeProxyHeader(bytes)) return InvalidArgument("no PROXY header");
    return Unavailable("PROXY header incomplete");
  }
  if (!StartsLikeProxyHeader(bytes)) return InvalidArgument("no PROXY header");
  const auto version = static_cast<uint8_t>(bytes[12]);
  const auto family = static_cast<uint8_t>(bytes[13]);
  const size_t length = LoadBig16(bytes.substr(14, 2));
  if (version != kVersionLocal && version != kVersionProxy) {
    return InvalidArgument("unsupported PROXY header version {:#x}", version);
  }
  if (kFixedBytes + length > kMaxProxyHeaderBytes) {
    return InvalidArgument("PROXY header is too long ({} bytes)", length);
  }
  if (bytes.size() < kFixedBytes + length) return Unavailable("PROXY header incomplete");
  const std::string_view body = bytes.substr(kFixedBytes, length);
  ProxyHeader header;
  header.local = version == kVersionLocal;
  header.header_bytes = kFixedBytes + length;
  size_t address_bytes = 0;
  if (!header.local && (family == kTcp4 || family == kTcp6)) {
    const size_t size = family == kTcp4 ? 4 : 16;
    address_bytes = 2 * size + 4;
    if (length < address_bytes) return InvalidArgument("PROXY header: short IP addresses");
    header.address = AddressText(family == kTcp4 ? AF_INET : AF_INET6, body);
    header.port = LoadBig16(body.substr(2 * size, 2));
  }
  header.expects_writer = body.substr(address_bytes).starts_with(kExpectsWriterTlv);
  return header;
}

std::string EncodeProxyHeader(std::string_view address, uint16_t port, bool expects_writer) {
  const std::string text(address);
  char raw[16];
  const bool v4 = inet_pton(AF_INET, text.c_str(), raw) == 1;
  const bool v6 = !v4 && inet_pton(AF_INET6, text.c_str(), raw) == 1;
  std::string body;
  if (v4 || v6) {
    const size_t size = v4 ? 4 : 16;
    body.append(raw, size);
    body.append(size, '\0');  // The destination address is not used.
    PutBig16(&body, port);
    PutBig16(&body, 0);
  }
  if (expects_writer) body += kExpectsWriterTlv;
  std::string out(kProxySignature);
  out.push_back(static_cast<char>(v4 || v6 ? kVersionProxy : kVersionLocal));
  out.push_back(static_cast<char>(v4 ? kTcp4 : v6 ? kTcp6 : 0));
  PutBig16(&out, static_cast<uint16_t>(body.size()));
  return out + body;
}

}  // namespace sixfold::protocol
