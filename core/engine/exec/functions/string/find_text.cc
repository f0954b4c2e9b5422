#include "core/engine/exec/functions/string/find_text.h"

#include <algorithm>

#include "core/base/work_monitor.h"
#include "core/engine/types/text/charset.h"
#include "core/engine/types/text/find_bytes.h"

namespace sixfold::exec {

size_t FindText(const types::Charset& charset, std::string_view text, std::string_view needle,
                size_t from) {
  if (charset.IsSelfSynchronizing()) return types::FindBytes(text, needle, from);
  const char* at = text.data() + std::min(from, text.size());
  const char* end = text.data() + text.size();
  while (at < end && static_cast<size_t>(end - at) >= needle.size()) {
    CountWork(needle.size());
    if (std::string_view(at, needle.size()) == needle) return at - text.data();
    types::DecodeChar(charset, &at, end);
  }
  return std::string_view::npos;
}

size_t FindLastText(const types::Charset& charset, std::string_view text, std::string_view needle,
                    size_t end) {
  if (end < needle.size()) return std::string_view::npos;
  if (charset.IsSelfSynchronizing()) {
    for (size_t at = std::min(end, text.size()); at >= needle.size(); --at) {
      CountWork(needle.size());
      if (text.substr(0, at).ends_with(needle)) return at - needle.size();
    }
    return std::string_view::npos;
  }
  size_t last = std::string_view::npos;
  for (size_t at = 0;
       (at = FindText(charset, text.substr(0, end), needle, at)) != std::string_view::npos;
       at += types::PrefixBytes(charset, text.substr(at), 1))
    last = at;
  return last;
}

}  // namespace sixfold::exec
