#include "core/control/store/store_entry.h"

#include <sstream>

#include "core/aws/encryption/aead.h"
#include "core/base/check.h"

namespace sixfold::control {
namespace {

std::string AssociatedDataOfEntry(const std::string& key, uint64_t generation) {
  return fmt::format("sixfold store {} {}", generation, key);
}

}  // namespace

std::string SealEntry(const std::string& key, const StoreEntry& entry, const DeploymentKeys& keys,
                      const std::string& key_id) {
  const std::string* const secret = keys.Find(key_id);
  CHECK(secret != nullptr);
  return fmt::format("{} {}\n", entry.generation, key_id) +
         encryption::Seal(*secret, entry.value, AssociatedDataOfEntry(key, entry.generation));
}

StatusOr<StoreEntry> OpenEntry(const std::string& key, const std::string& sealed,
                               const DeploymentKeys& keys) {
  const size_t end = sealed.find('\n');
  StoreEntry entry{.sealed = sealed};
  std::string key_id;
  if (end == std::string::npos ||
      !(std::istringstream(sealed.substr(0, end)) >> entry.generation >> key_id))
    return Corrupt("the entry {} of the store is malformed", key);
  const std::string* const secret = keys.Find(key_id);
  if (secret == nullptr) return NotFound("this host lacks deployment key {}", key_id);
  auto value = encryption::Unseal(*secret, std::string_view(sealed).substr(end + 1),
                                  AssociatedDataOfEntry(key, entry.generation));
  if (!value.ok()) return Corrupt("the entry {} of the store is corrupt", key);
  entry.value = *std::move(value);
  entry.key_round = keys.RoundOf(key_id);
  return entry;
}

void StoreTransaction::Put(const std::string& key, std::string value, uint64_t min_generation) {
  const auto found = current_.find(key);
  const bool exists = found != current_.end();
  changes_.erase(key);
  if (exists ? found->second.value == value && found->second.generation >= min_generation
             : value.empty())
    return;
  const uint64_t generation = exists ? found->second.generation + 1 : 1;
  changes_[key] = {std::max(generation, min_generation), std::move(value)};
}

StatusOr<StoreWrite> StoreTransaction::Seal(const DeploymentKeys& keys, const std::string& key_id) {
  for (auto& [key, entry] : changes_) {
    if (entry.value.size() > StoreEntry::kMaxBytes)
      return FailedPrecondition(
          "the entry {} of the store would exceed {} bytes; delete some of its contents first", key,
          StoreEntry::kMaxBytes);
    write_.changes.values[key] = entry.sealed = SealEntry(key, entry, keys, key_id);
  }
  return write_;
}

}  // namespace sixfold::control
