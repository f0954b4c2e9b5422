#include "core/control/api/api_tokens.h"

#include <absl/strings/str_split.h>
#include <openssl/crypto.h>
#include <openssl/hmac.h>

#include <algorithm>
#include <sstream>

#include "core/aws/encryption/aead.h"
#include "core/base/bytes.h"
#include "core/control/store/state/control_state.h"

namespace sixfold::control {
namespace {

constexpr std::string_view kPrefix = "sixfold-";
constexpr std::string_view kStateKey = "api/key";
constexpr std::string_view kTokenListKey = "api/tokens";
constexpr size_t kKeyBytes = 32;
constexpr size_t kTokenIdBytes = 8;
constexpr size_t kMaxValidTokens = 10'000;
constexpr uint64_t kInvalidTokenWindowMs = 10'000;
constexpr uint32_t kMaxInvalidTokens = 10;
constexpr size_t kMaxTrackedAddresses = 10'000;  // Bounds the memory used by the counts.

}  // namespace

std::string_view NameOf(ApiRole role) {
  constexpr std::string_view kNames[] = {"none", "viewer", "operator", "admin"};
  return kNames[static_cast<size_t>(role)];
}

std::string TokenIdOf(std::string_view token) {
  const std::vector<std::string> fields = absl::StrSplit(std::string(token), '-');
  return fields.size() == 5 ? fields[3] : "";
}

std::optional<ApiRole> ParseApiRole(std::string_view name) {
  for (const ApiRole role : {ApiRole::kViewer, ApiRole::kOperator, ApiRole::kAdmin})
    if (name == NameOf(role)) return role;
  return std::nullopt;
}

StatusOr<std::unique_ptr<ApiTokens>> ApiTokens::Open(ControlState& state) {
  std::unique_ptr<ApiTokens> tokens(new ApiTokens(state));
  ASSIGN_OR_RETURN(const auto key, state.Get(kStateKey));
  if (key) {
    tokens->key_ = *key;
  } else {
    RETURN_IF_ERROR(tokens->ReplaceKey());
  }
  ASSIGN_OR_RETURN(const auto list, state.Get(kTokenListKey));
  std::istringstream lines(list.value_or(""));
  std::string role;
  for (Entry entry; lines >> entry.id >> role >> entry.until_s;) {
    entry.role = ParseApiRole(role).value_or(ApiRole::kUnauthenticated);
    tokens->entries_.push_back(entry);
  }
  return tokens;
}

Status ApiTokens::ReplaceKey() {
  std::string key = encryption::RandomBytes(kKeyBytes);
  RETURN_IF_ERROR(state_.Put(kStateKey, key));
  key_ = std::move(key);
  return OkStatus();
}

Status ApiTokens::Store(std::vector<Entry> entries) {
  std::string lines;
  for (const Entry& entry : entries)
    lines += fmt::format("{} {} {}\n", entry.id, NameOf(entry.role), entry.until_s);
  RETURN_IF_ERROR(state_.Put(kTokenListKey, lines));
  entries_ = std::move(entries);
  return OkStatus();
}

std::string ApiTokens::Signature(std::string_view text) const {
  unsigned char digest[EVP_MAX_MD_SIZE];
  unsigned int size = 0;
  HMAC(EVP_sha256(), key_.data(), static_cast<int>(key_.size()),
       reinterpret_cast<const unsigned char*>(text.data()), text.size(), digest, &size);
  return ToHex({reinterpret_cast<const char*>(digest), size});
}

StatusOr<ApiTokens::Issued> ApiTokens::Issue(ApiRole role, int64_t until_s, int64_t now_s) {
  std::vector<Entry> entries = List(now_s);
  if (entries.size() >= kMaxValidTokens)
    return FailedPrecondition(
        "{} tokens are valid, which is the limit. Revoke some with `sixfoldctl token delete`",
        entries.size());
  const std::string id = ToHex(encryption::RandomBytes(kTokenIdBytes));
  entries.push_back({id, role, until_s});
  RETURN_IF_ERROR(Store(std::move(entries)));
  const std::string text = fmt::format("{}{}-{}-{}-", kPrefix, NameOf(role), until_s, id);
  return Issued{id, text + Signature(text)};
}

std::vector<ApiTokens::Entry> ApiTokens::List(int64_t now_s) const {
  std::vector<Entry> valid = entries_;
  std::erase_if(valid, [now_s](const Entry& entry) { return entry.until_s <= now_s; });
  return valid;
}

Status ApiTokens::Revoke(std::string_view id, int64_t now_s) {
  std::vector<Entry> entries = List(now_s);
  if (std::erase_if(entries, [id](const Entry& entry) { return entry.id == id; }) == 0)
    return NotFound("no valid token has that id; `sixfoldctl token list` shows the ids");
  return Store(std::move(entries));
}

Status ApiTokens::RevokeAll() {
  RETURN_IF_ERROR(ReplaceKey());
  return Store({});
}

ApiRole ApiTokens::Check(std::string_view token, int64_t now_s) const {
  const size_t end = token.rfind('-');
  if (!token.starts_with(kPrefix) || end == std::string_view::npos || end < kPrefix.size())
    return ApiRole::kUnauthenticated;
  const std::string_view signed_text = token.substr(0, end + 1), signature = token.substr(end + 1);
  const std::string expected = Signature(signed_text);
  if (signature.size() != expected.size() ||
      CRYPTO_memcmp(signature.data(), expected.data(), expected.size()) != 0)
    return ApiRole::kUnauthenticated;
  const auto entry = std::ranges::find(entries_, TokenIdOf(token), &Entry::id);
  return entry != entries_.end() && entry->until_s > now_s ? entry->role
                                                           : ApiRole::kUnauthenticated;
}

bool InvalidTokenLimiter::Exceeded(const std::string& address, uint64_t now_ms) {
  if (now_ms - since_ms_ >= kInvalidTokenWindowMs) {
    invalid_tokens_.clear();
    since_ms_ = now_ms;
  }
  const auto found = invalid_tokens_.find(address);
  return invalid_tokens_.size() >= kMaxTrackedAddresses ||
         (found != invalid_tokens_.end() && found->second >= kMaxInvalidTokens);
}

}  // namespace sixfold::control
