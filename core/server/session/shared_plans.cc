#include "core/server/session/shared_plans.h"

#include "core/base/checksum.h"

namespace sixfold::server {
namespace {

// A shard forgets all keys that it has seen when there are this many.
constexpr size_t kMaxSeen = 1024;

}  // namespace

SharedPlans::LookupResult SharedPlans::Find(std::string_view key) {
  const uint64_t hash = Checksum64(key);
  Shard& shard = shards_[hash % kShards];
  MutexLock lock(shard.mutex);
  const auto found = shard.by_key.find(key);
  if (found != shard.by_key.end()) {
    shard.entries.splice(shard.entries.begin(), shard.entries, found->second);
    return {found->second->plan, true};
  }
  if (shard.seen.size() >= kMaxSeen) shard.seen.clear();
  return {nullptr, !shard.seen.insert(hash).second};
}

void SharedPlans::Put(std::string_view key, std::shared_ptr<const SharedPlan> plan) {
  if (plan->bytes > max_shard_bytes_) return;
  Shard& shard = shards_[Checksum64(key) % kShards];
  Entries evicted;  // Declared before the lock, so that the plans are freed after it is released.
  MutexLock lock(shard.mutex);
  const auto evict = [&](Entries::iterator entry) {
    shard.mutex.AssertHeld();
    shard.bytes -= entry->plan->bytes;
    shard.by_key.erase(entry->key);
    evicted.splice(evicted.end(), shard.entries, entry);
  };
  if (const auto found = shard.by_key.find(key); found != shard.by_key.end()) evict(found->second);
  shard.bytes += plan->bytes;
  while (shard.entries.size() == kPlansPerShard || shard.bytes > max_shard_bytes_)
    evict(std::prev(shard.entries.end()));
  shard.entries.push_front({std::string(key), std::move(plan)});
  shard.by_key.emplace(shard.entries.front().key, shard.entries.begin());
}

size_t SharedPlans::size() const {
  size_t size = 0;
  for (const Shard& shard : shards_) {
    MutexLock lock(shard.mutex);
    size += shard.entries.size();
  }
  return size;
}

}  // namespace sixfold::server
