#include "core/engine/txn/multi_writer/client_owners.h"

#include <algorithm>

#include "core/base/check.h"
#include "core/base/sim_hooks.h"
#include "core/engine/txn/multi_writer/messages.h"

namespace sixfold::txn {
namespace {

/// Limits the cached row locks of one owner. Metadata locks are always cached.
constexpr size_t kMaxCachedGrants = 4096;

}  // namespace

bool ClientOwner::Holds(std::string_view key, LockMode mode) const {
  const auto found = granted.find(absl::string_view(key.data(), key.size()));
  if (found != granted.end() && Covers(found->second, mode)) return true;
  return std::ranges::any_of(
      unsent, [&](const auto& lock) { return lock.first == key && Covers(lock.second, mode); });
}

void ClientOwner::RecordGrant(std::string&& key, LockMode mode) {
  if (granted.size() >= kMaxCachedGrants && !IsMetadataLockPrefix(key)) return;
  LockMode& held = granted.try_emplace(std::move(key), mode).first->second;
  if (!Covers(held, mode)) held = mode;
}

void ClientOwners::Activate(const std::shared_ptr<ClientOwner>& owner, LockMode mode) {
  owner->needs_locks |= mode != LockMode::kIntendShared;
  if (owner->number != 0) return;
  owner->number = ++last_number_;
  active_.emplace_hint(active_.end(), owner->number, owner);
}

void ClientOwners::Open(ClientOwner& owner, std::string* out) {
  DCHECK(owner.number != 0);
  if (std::exchange(owner.is_open, true)) return;
  const uint64_t related = owner.related == nullptr ? 0 : owner.related->number;
  if (related != 0) Open(*owner.related, out);
  AppendMessage(out, OpenOwnerMessage{owner.number, related});
}

void ClientOwners::Transfer(ClientOwner& owner, std::string* out) {
  Open(owner, out);
  for (auto& [key, mode] : std::exchange(owner.unsent, {})) {
    AppendMessage(out, TransferMessage{owner.number, key, mode});
    owner.RecordGrant(std::move(key), mode);
  }
}

void ClientOwners::TransferAll(std::string* out) {
  for (const auto& [number, owner] : active_) {
    if (!owner->unsent.empty()) Transfer(*owner, out);
  }
}

void ClientOwners::Lower(ClientOwner& owner, std::string_view key, std::optional<LockMode> mode,
                         std::string* out) {
  if (owner.number == 0) return;
  const auto has_key = [key](const auto& lock) { return lock.first == key; };
  if (mode != LockMode::kNone && std::ranges::any_of(owner.unsent, has_key)) Transfer(owner, out);
  std::erase_if(owner.unsent, has_key);
  const bool was_cached = owner.granted.erase(absl::string_view(key.data(), key.size())) != 0;
  if (!owner.is_open || (!was_cached && IsMetadataLockPrefix(key))) return;
  AppendMessage(out,
                LowerMessage{owner.number, key, !mode.has_value(), mode.value_or(LockMode::kNone)});
  if (was_cached && mode.value_or(LockMode::kNone) != LockMode::kNone)
    owner.RecordGrant(std::string(key), *mode);
}

void ClientOwners::End(ClientOwner& owner) {
  const uint64_t number = owner.number;
  owner = {.related = std::move(owner.related)};
  active_.erase(number);
}

std::map<uint64_t, OwnerIdentity> ClientOwners::Identities() const {
  std::map<uint64_t, OwnerIdentity> identities;
  for (const auto& [number, owner] : active_) identities[number] = owner->identity;
  return identities;
}

size_t ClientOwners::LoseAll() {
  size_t lost = 0;
  for (const auto& [number, owner] : std::exchange(active_, {})) {
    const bool needs_locks = owner->needs_locks && !SIM_BROKEN(kLostOwnerCommits);
    End(*owner);
    owner->has_lost_locks = needs_locks;
    lost += needs_locks;
  }
  return lost;
}

}  // namespace sixfold::txn
