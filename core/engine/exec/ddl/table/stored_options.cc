#include "core/engine/exec/ddl/table/stored_options.h"

#include <absl/strings/ascii.h>
#include <fmt/format.h>

#include <algorithm>
#include <sstream>

#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"
#include "core/engine/types/json/json_print.h"

namespace sixfold::exec {
namespace {

using OptionKind = sql::TableOptionKind;

struct StoredOption {
  OptionKind kind;
  std::string_view name;
  bool has_zero = false;  // True if zero differs from the default.
};

constexpr StoredOption kStoredOptions[] = {
    {OptionKind::kMinRows, "MIN_ROWS"},
    {OptionKind::kMaxRows, "MAX_ROWS"},
    {OptionKind::kAverageRowLength, "AVG_ROW_LENGTH"},
    {OptionKind::kPackKeys, "PACK_KEYS", true},
    {OptionKind::kStatsPersistent, "STATS_PERSISTENT", true},
    {OptionKind::kStatsAutoRecalc, "STATS_AUTO_RECALC", true},
    {OptionKind::kStatsSamplePages, "STATS_SAMPLE_PAGES"},
    {OptionKind::kChecksum, "CHECKSUM"},
    {OptionKind::kDelayKeyWrite, "DELAY_KEY_WRITE"},
    {OptionKind::kKeyBlockSize, "KEY_BLOCK_SIZE"},
    {OptionKind::kEncryption, kEncryptionOptionName}};

/// Returns the NAME=number entry for `name` in `stored`, or an empty string if there is none.
std::string FindStoredOption(const std::string& stored, std::string_view name) {
  std::istringstream words(stored);
  for (std::string word; words >> word;) {
    if (word.size() > name.size() && word.starts_with(name) && word[name.size()] == '=')
      return word;
  }
  return {};
}

}  // namespace

void StoreTableOption(const sql::TableOption& option, std::string* stored) {
  std::string options;
  for (const StoredOption& known : kStoredOptions) {
    std::string text = FindStoredOption(*stored, known.name);
    if (known.kind == option.kind) {
      const uint64_t number = std::min<uint64_t>(option.integer, UINT32_MAX);
      const bool is_set = !option.is_default && (number != 0 || known.has_zero);
      text = is_set ? fmt::format("{}={}", known.name, number) : "";
    }
    if (text.empty()) continue;
    if (!options.empty()) options += ' ';
    options += text;
  }
  *stored = std::move(options);
}

void StoreEncryptionOption(std::string_view value, std::string* stored) {
  stored->resize(std::min(stored->find(kEncryptionOptionName), stored->size()));
  if (stored->ends_with(' ')) stored->pop_back();
  if (value.empty()) return;
  *stored += fmt::format("{}{}='{}'", stored->empty() ? "" : " ", kEncryptionOptionName, value);
}

std::string NormalizeEngineAttribute(std::string_view written) {
  if (written.empty()) return {};
  types::Json json;
  std::string error;
  size_t at = 0;
  if (!types::ParseJson(written, &json, &error, &at))
    throw MakeError(ErrorCode::kInvalidJsonAttribute, error, at, written.substr(at));
  return types::PrintJson(json);
}

std::string NormalizeOptionKeyword(std::string_view written) {
  std::string word = absl::AsciiStrToUpper(std::string(written));
  if (word == "DEFAULT") word.clear();
  return word;
}

}  // namespace sixfold::exec
