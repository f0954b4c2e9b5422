#include "core/engine/types/text/message_text.h"

#include <fmt/format.h>

#include "core/engine/types/text/charset.h"
#include "core/engine/types/text/collation.h"

namespace sixfold::types {

std::string EscapeUnprintableBytes(std::string_view bytes) {
  std::string shown;
  for (const char byte : bytes) {
    const auto c = static_cast<unsigned char>(byte);
    if (c >= 0x20 && c < 0x7F) {
      shown += byte;
    } else {
      shown += fmt::format("\\x{:02X}", c);
    }
  }
  return shown;
}

std::string ValueInMessage(std::string_view value, const Collation* collation) {
  if (collation == nullptr) return std::string(value);
  if (collation->IsBinary()) return EscapeUnprintableBytes(value);
  std::string shown;
  ConvertCharset(value, *collation->charset, kUtf8mb4Charset, &shown);
  return shown;
}

std::string WellFormedMessage(std::string_view message) {
  std::string text;
  ConvertCharset(message, kUtf8mb4Charset, *FindCharset("utf8mb3"), &text);
  return text;
}

}  // namespace sixfold::types
