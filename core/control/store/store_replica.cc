#include "core/control/store/store_replica.h"

#include <algorithm>

#include "core/base/check.h"
#include "core/base/log.h"

namespace sixfold::control {
namespace {

/// The rounds before that of the deployment key that encrypts this entry are retired.
constexpr char kKeyRoundKey[] = "key_round";
constexpr uint64_t kStoreRetryMs = 200;
/// This is long enough for etcd to elect a leader, and for the client to try its other members.
constexpr uint64_t kStoreRequestTimeoutMs = 5'000;
constexpr size_t kMaxEntriesPerRepair = 64;  // etcd allows 128 operations in a transaction.

}  // namespace

Status StoreReplica::LoadCopy() {
  Status loaded;
  parts_.copy.Read("", [&](const StatusOr<std::optional<StoreContents>>& contents) {
    loaded = contents.status();
    if (!loaded.ok() || !contents->has_value()) return;
    unsaved_.expected_version = (*contents)->version;
    for (const auto& [key, sealed] : (*contents)->values) {
      auto entry = OpenEntry(key, sealed, parts_.keys);
      loaded.Update(entry.status());
      if (entry.ok()) entries_[key] = *std::move(entry);
    }
  });
  return loaded;
}

void StoreReplica::Start(uint64_t poll_ms, Change first, std::function<void()> started) {
  CHECK(!std::exchange(started_, true));
  poll_ms_ = poll_ms;
  const auto done = [this, started = std::move(started)](const Status&) {
    known_ = true;
    started();
    for (const auto& [prefix, changed] : watchers_) changed();
  };
  requests_.push_front({std::move(first), done, UINT64_MAX});
  BeginRound();
}

const StoreEntry* StoreReplica::Find(const std::string& key) const {
  const auto found = entries_.find(key);
  return found == entries_.end() || found->second.value.empty() ? nullptr : &found->second;
}

std::map<std::string, std::string> StoreReplica::List(const std::string& prefix) const {
  std::map<std::string, std::string> values;
  for (auto at = entries_.lower_bound(prefix);
       at != entries_.end() && at->first.starts_with(prefix); ++at)
    if (!at->second.value.empty()) values[at->first.substr(prefix.size())] = at->second.value;
  return values;
}

bool StoreReplica::Matches(const std::string& key) const {
  const auto own = entries_.find(key);
  const auto stored = stored_.values.find(key);
  return own != entries_.end() && stored != stored_.values.end() &&
         stored->second == own->second.sealed;
}

void StoreReplica::Watch(std::string prefix, std::function<void()> changed) {
  watchers_.emplace_back(std::move(prefix), std::move(changed));
}

void StoreReplica::Update(Change change, StatusCallback done) {
  requests_.push_back({std::move(change), std::move(done),
                       parts_.clock.MonotonicMillis() + kStoreRequestTimeoutMs});
  if (!in_round_ && problem_.ok()) ScheduleRound(0);
}

void StoreReplica::Refresh(StatusCallback done) {
  Update([](StoreTransaction&) { return OkStatus(); }, std::move(done));
}

void StoreReplica::ScheduleRound(uint64_t delay_ms) {
  next_round_ = parts_.loop.After(delay_ms * 1000, [this] { BeginRound(); });
}

void StoreReplica::BeginRound() {
  if (std::exchange(in_round_, true)) return;
  if (!started_) return EndRound(Unavailable("etcd has not answered since sixfoldd started"));
  for (Request& request : requests_) request.has_read = true;
  parts_.store.Read(stored_.version, [this](StatusOr<std::optional<StoreContents>> contents) {
    if (!contents.ok()) return EndRound(contents.status());
    if (contents->has_value()) stored_ = **std::move(contents);
    ProcessContents(/*may_fetch_keys=*/true);
  });
}

void StoreReplica::ProcessContents(bool may_fetch_keys) {
  const Status readable = Absorb(stored_);
  if (absl::IsNotFound(readable) && may_fetch_keys)
    return hooks_.fetch_keys([this] { ProcessContents(/*may_fetch_keys=*/false); });
  if (!readable.ok())
    return EndRound(
        Unavailable("{}. Start the other hosts, or see \"If the store is unreadable\" in the guide "
                    "to disaster recovery",
                    MessageOf(readable)));
  if (!Repair()) ProcessRequests();
}

void StoreReplica::EndRound(const Status& outcome) {
  problem_ = outcome;
  std::deque<Request> expired;
  const uint64_t now_ms = parts_.clock.MonotonicMillis();
  for (Request& request : std::exchange(requests_, {}))
    (!outcome.ok() && now_ms >= request.deadline_ms ? expired : requests_)
        .push_back(std::move(request));
  for (const Request& request : expired)
    request.done(Unavailable("the store is unavailable: {}", MessageOf(outcome)));
  in_round_ = false;
  if (!outcome.ok()) return ScheduleRound(kStoreRetryMs);
  if (!requests_.empty()) return ScheduleRound(0);
  if (poll_ms_ != 0) ScheduleRound(poll_ms_);
}

uint64_t StoreReplica::oldest_key_round() const {
  const auto found = entries_.find(kKeyRoundKey);
  return found == entries_.end() ? 0 : found->second.key_round;
}

uint64_t StoreReplica::OldestKeyRoundWith(const StoreContents& contents) const {
  const auto found = contents.values.find(kKeyRoundKey);
  if (found == contents.values.end()) return oldest_key_round();
  return std::max(
      oldest_key_round(),
      OpenEntry(kKeyRoundKey, found->second, parts_.keys).value_or(StoreEntry()).key_round);
}

Status StoreReplica::RetireOldKeys(StoreTransaction& transaction) const {
  const uint64_t oldest = oldest_key_round(), latest = parts_.keys.latest_round();
  size_t bytes = 0;
  for (const auto& [key, entry] : entries_) {
    if (key == kKeyRoundKey || key.starts_with(kRemovalNoticePrefix)) continue;
    if (entry.key_round < oldest || entry.key_round == latest) continue;
    bytes += entry.value.size();
    if (bytes > StoreEntry::kMaxBytes || transaction.changes().size() == kMaxEntriesPerRepair)
      break;
    transaction.Put(key, entry.value, entry.generation + 1);
  }
  if (transaction.changes().empty() && oldest < latest)
    transaction.Put(kKeyRoundKey, std::to_string(latest), GenerationOf(Find(kKeyRoundKey)) + 1);
  return OkStatus();
}

Status StoreReplica::Absorb(const StoreContents& contents) {
  const uint64_t oldest_round = OldestKeyRoundWith(contents);
  const auto round = contents.values.find(kKeyRoundKey);
  is_locked_out_ = round != contents.values.end() &&
                   absl::IsNotFound(OpenEntry(kKeyRoundKey, round->second, parts_.keys).status());
  Status readable;
  std::vector<std::string> keys;
  for (const auto& [key, sealed] : contents.values) {
    const auto own = entries_.find(key);
    const bool has_own = own != entries_.end() && own->second.key_round >= oldest_round;
    if (has_own && own->second.sealed == sealed) continue;
    auto entry = OpenEntry(key, sealed, parts_.keys);
    // Repair() replaces a corrupt entry if this host has an intact one.
    if (!has_own || !absl::IsDataLoss(entry.status())) readable.Update(entry.status());
    if (!entry.ok() || entry->key_round < oldest_round ||
        (has_own && own->second.generation > entry->generation))
      continue;
    if (is_locked_out_ && !key.starts_with(kRemovalNoticePrefix)) continue;
    entries_[key] = *std::move(entry);
    if (&parts_.copy != &parts_.store) unsaved_.changes.values[key] = sealed;
    keys.push_back(key);
  }
  SaveCopy();
  for (const auto& watcher : watchers_) {
    if (std::ranges::any_of(keys, [&](const auto& key) { return key.starts_with(watcher.first); }))
      watcher.second();
  }
  return readable;
}

/// A full disk must not keep the host from following the store, so the next round tries again.
void StoreReplica::SaveCopy() {
  if (unsaved_.changes.values.empty()) return;
  const bool is_retry = !unsaved_.changes.version.empty();
  unsaved_.changes.version = "copy";
  Status saved;
  parts_.copy.Write(unsaved_, [&saved](const Status& status) { saved = status; });
  if (saved.ok()) {
    unsaved_ = {.expected_version = "copy"};
  } else if (!is_retry) {
    log::Warning("cannot update this host's copy of the store; retrying: {}", MessageOf(saved));
  }
}

bool StoreReplica::Repair() {
  StoreWrite write;
  auto& values = write.changes.values;
  size_t bytes = 0;
  for (const auto& [key, entry] : entries_) {
    if (Matches(key) || entry.key_round < oldest_key_round()) continue;
    bytes += entry.value.size();
    if (bytes > StoreEntry::kMaxBytes || values.size() == kMaxEntriesPerRepair) break;
    values[key] = entry.sealed;
  }
  if (values.empty()) return false;
  Send(write, [this, count = values.size()](const Status& written) {
    if (written.ok()) hooks_.repaired(count);
    EndRound(absl::IsAborted(written) ? OkStatus() : written);
  });
  return true;
}

void StoreReplica::ProcessRequests() {
  while (!requests_.empty() && requests_.front().has_read) {
    const auto write = PrepareWrite(requests_.front());
    if (!write.ok() && !known_) return EndRound(write.status());
    if (!write.ok() || !write->has_value()) {
      CompleteFirst(write.status());
      continue;
    }
    return Send(**write, [this](const Status& written) {
      if (absl::IsUnavailable(written)) return EndRound(written);
      requests_.front().in_doubt.pop_back();
      if (absl::IsAborted(written)) return EndRound(OkStatus());
      if (!written.ok() && !known_) return EndRound(written);
      CompleteFirst(written);
      EndRound(OkStatus());
    });
  }
  EndRound(OkStatus());
}

StatusOr<std::optional<StoreWrite>> StoreReplica::PrepareWrite(Request& request) {
  if (known_) {  // The first change is repeated in any case.
    ASSIGN_OR_RETURN(const bool stored, WasStored(request));
    if (stored) return std::nullopt;
  } else {
    request.in_doubt.clear();
  }
  StoreTransaction transaction(entries_);
  RETURN_IF_ERROR(request.change(transaction));
  if (transaction.changes().empty()) return std::nullopt;
  ASSIGN_OR_RETURN(const std::string key_id, ChooseKey());
  ASSIGN_OR_RETURN(StoreWrite write, transaction.Seal(parts_.keys, key_id));
  request.in_doubt.push_back(transaction.changes());
  return write;
}

StatusOr<bool> StoreReplica::WasStored(const Request& request) const {
  StatusOr<bool> stored = false;
  for (const StoreEntries& attempt : request.in_doubt) {
    const auto& [key, sent] = *attempt.begin();
    const auto now = entries_.find(key);
    if (now == entries_.end()) continue;
    if (now->second.sealed == sent.sealed) return true;
    if (now->second.generation > sent.generation)
      stored = Unavailable("the reply of the store was lost");
  }
  return stored;
}

/// A version begins with the ID of the deployment key in use, so that the hosts settle on one.
StatusOr<std::string> StoreReplica::ChooseKey() {
  auto key_id = parts_.keys.ChooseForWriting(stored_.version.substr(0, stored_.version.find(' ')));
  return key_id.ok() ? key_id : Unavailable("{}", MessageOf(key_id.status()));
}

void StoreReplica::Send(StoreWrite write, StatusCallback done) {
  write.expected_version = stored_.version;
  write.changes.version =
      fmt::format("{} {:016x}", ChooseKey().value_or(""), parts_.random.Next64());
  parts_.store.Write(write, [this, changes = write.changes, done](const Status& written) {
    if (!written.ok()) return done(written);
    stored_.version = changes.version;
    for (const auto& [key, sealed] : changes.values) stored_.values[key] = sealed;
    done(Absorb(changes));
  });
}

void StoreReplica::CompleteFirst(const Status& outcome) {
  const StatusCallback done = std::move(requests_.front().done);
  requests_.pop_front();
  done(outcome);
}

}  // namespace sixfold::control
