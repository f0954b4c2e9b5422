#include "core/server/mysql/client_text.h"

#include <fmt/format.h>

#include <utility>

#include "core/engine/types/text/charset.h"
#include "core/engine/types/text/collation.h"
#include "core/engine/types/text/message_text.h"

namespace sixfold::server {
namespace {

bool NeedsNoConversion(std::string_view text, const types::Collation* results) {
  return results == nullptr || results->IsBinary() || results->charset->IsUtf8() ||
         (results->charset->IsAsciiBased() && types::IsAscii(text));
}

}  // namespace

void CopyStatementText(std::string_view sent, const types::Collation& client, std::string* text) {
  if (client.charset->IsUtf8() || types::IsAscii(sent)) {
    text->assign(sent);
  } else {
    text->clear();
    types::ConvertCharset(sent, *client.charset, types::kUtf8mb4Charset, text);
  }
}

std::string_view NameForClient(std::string_view name, const types::Collation* results,
                               std::string* scratch) {
  if (NeedsNoConversion(name, results)) return name;
  scratch->clear();
  types::ConvertCharset(name, types::kUtf8mb4Charset, *results->charset, scratch);
  return *scratch;
}

std::string_view MessageForClient(std::string_view message, const types::Collation* results,
                                  std::string* scratch) {
  *scratch = types::WellFormedMessage(message);
  if (NeedsNoConversion(*scratch, results)) return *scratch;
  const std::string text = std::exchange(*scratch, {});
  const char* at = text.data();
  const char* const end = at + text.size();
  while (at < end) {
    const uint32_t code_point = types::DecodeChar(types::kUtf8mb4Charset, &at, end);
    if (code_point < types::kInvalidBase &&
        types::EncodeChar(*results->charset, code_point, scratch))
      continue;
    for (const char c : fmt::format("\\{:04X}", code_point))
      types::EncodeChar(*results->charset, static_cast<unsigned char>(c), scratch);
  }
  return *scratch;
}

}  // namespace sixfold::server
