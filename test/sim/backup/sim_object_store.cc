#include "test/sim/backup/sim_object_store.h"

#include <optional>
#include <utility>

#include "test/sim/backup/blocking_worker.h"

namespace sixfold::sim {

bool SimObjectStore::is_exact() const {
  return inspecting_ || BlockingWorker::Current() == nullptr;
}

uint64_t SimObjectStore::Bytes() const {
  uint64_t bytes = 0;
  for (const auto& [name, object] : objects_) bytes += object.bytes.size();
  return bytes;
}

void SimObjectStore::Inspect(const std::function<void()>& check) {
  const bool before = std::exchange(inspecting_, true);
  check();
  inspecting_ = before;
}

template <typename Result>
Result SimObjectStore::Request(const std::string& name, std::function<Result()> apply) {
  if (is_exact()) return apply();
  BlockingWorker& worker = *BlockingWorker::Current();
  const Status timeout = Unavailable("{}/{}: the request timed out", url(), name);
  if (worker.stopping()) return timeout;
  const bool fails =
      faults_.unreachable || (faults_.failure_one_in != 0 && world_.Chance(faults_.failure_one_in));
  const uint64_t there_ns = world_.Between(10 * kUs, faults_.latency_ns);
  const uint64_t back_ns = world_.Between(10 * kUs, faults_.latency_ns);
  auto result = std::make_shared<std::optional<Result>>();
  if (!faults_.unreachable && !(fails && world_.Chance(2))) {
    const uint64_t effect_ns =
        fails && world_.Chance(2) ? world_.Between(1, kMaxDelayNs) : there_ns;
    world_.Schedule(nullptr, effect_ns, [result, apply = std::move(apply), alive = alive_] {
      if (*alive) result->emplace(apply());
    });
  }
  if (!worker.Sleep(there_ns + back_ns) || fails) return timeout;
  return std::move(result->value());
}

void SimObjectStore::Store(const std::string& name, std::string bytes) {
  const auto [object, is_new] = objects_.try_emplace(name);
  object->second.bytes = std::move(bytes);
  if (is_new && faults_.lists_late)
    object->second.listed_from_ns = world_.now_ns() + world_.Between(0, kMaxDelayNs);
}

Status SimObjectStore::Put(const std::string& name, std::string_view bytes) {
  return Request<Status>(name, [this, name, bytes = std::string(bytes)] {
    Store(name, bytes);
    return OkStatus();
  });
}

Status SimObjectStore::PutIfAbsent(const std::string& name, std::string_view bytes) {
  return Request<Status>(name, [this, name, bytes = std::string(bytes)] {
    if (Contains(name)) return Status(StatusCode::kAlreadyExists, name + " exists");
    Store(name, bytes);
    return OkStatus();
  });
}

StatusOr<std::string> SimObjectStore::Get(const std::string& name) {
  return Request<StatusOr<std::string>>(name, [this, name]() -> StatusOr<std::string> {
    const auto object = objects_.find(name);
    if (object == objects_.end()) return NotFound("{}/{} does not exist", url(), name);
    return object->second.bytes;
  });
}

StatusOr<std::vector<cloud::ObjectInfo>> SimObjectStore::List(const std::string& prefix) {
  using Listing = std::vector<cloud::ObjectInfo>;
  return Request<StatusOr<Listing>>(prefix, [this, prefix, exact = is_exact()] {
    Listing listing;
    for (auto object = objects_.lower_bound(prefix);
         object != objects_.end() && object->first.starts_with(prefix); ++object) {
      if (exact || object->second.listed_from_ns <= world_.now_ns())
        listing.push_back({object->first, object->second.bytes.size()});
    }
    return listing;
  });
}

Status SimObjectStore::Delete(const std::string& name) {
  return Request<Status>(name, [this, name] {
    deletions_ += objects_.erase(name);
    return OkStatus();
  });
}

}  // namespace sixfold::sim
