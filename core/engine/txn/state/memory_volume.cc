#include "core/engine/txn/state/memory_volume.h"

#include <algorithm>

#include "core/base/check.h"

namespace sixfold::txn {

using storage::RowView;

class MemoryCursor final : public storage::RowCursor {
 public:
  MemoryCursor(MemoryVolume& volume, const Lsn& lsn, std::string_view begin, std::string_view end)
      : volume_(volume), lsn_(lsn), begin_(begin), end_(end) {}

  Status SeekForward(std::string_view target) override {
    MutexLock lock(volume_.mutex_);
    Forward(volume_.rows_.lower_bound(std::max(target, std::string_view(begin_))));
    return OkStatus();
  }
  Status SeekBackward(std::string_view target) override {
    MutexLock lock(volume_.mutex_);
    const bool open = target.empty() || (!end_.empty() && target > end_);
    const std::string_view limit = open ? std::string_view(end_) : target;
    Backward(limit.empty() ? volume_.rows_.end() : volume_.rows_.lower_bound(limit));
    return OkStatus();
  }
  Status Next() override {
    MutexLock lock(volume_.mutex_);
    Forward(volume_.rows_.upper_bound(row_.key));
    return OkStatus();
  }
  Status Prev() override {
    MutexLock lock(volume_.mutex_);
    Backward(volume_.rows_.lower_bound(row_.key));
    return OkStatus();
  }
  bool Valid() const override { return valid_; }
  const RowView& row() const override { return row_; }

 private:
  bool Take(MemoryVolume::Rows::iterator it) {
    const auto* version = MemoryVolume::Visible(it->second, lsn_);
    if (version == nullptr) return false;
    row_ = {it->first, version->value, version->lsn};
    return valid_ = true;
  }
  void Forward(MemoryVolume::Rows::iterator it) ABSL_EXCLUSIVE_LOCKS_REQUIRED(volume_.mutex_) {
    valid_ = false;
    for (; it != volume_.rows_.end() && (end_.empty() || it->first < end_); ++it) {
      if (Take(it)) return;
    }
  }
  void Backward(MemoryVolume::Rows::iterator it) ABSL_EXCLUSIVE_LOCKS_REQUIRED(volume_.mutex_) {
    valid_ = false;
    while (it != volume_.rows_.begin()) {
      --it;
      if (it->first < begin_) return;
      if (Take(it)) return;
    }
  }

  MemoryVolume& volume_;
  const Lsn& lsn_;  // That of the view, which Renew() may change.
  std::string begin_, end_;
  bool valid_ = false;
  RowView row_;
};

class MemoryView final : public storage::ReadView {
 public:
  MemoryView(MemoryVolume& volume, Lsn lsn) : volume_(volume), lsn_(lsn) {}

  Lsn lsn() const override { return lsn_; }
  StatusOr<bool> Get(std::string_view key, RowView* row) override {
    MutexLock lock(volume_.mutex_);
    const auto it = volume_.rows_.find(key);
    if (it == volume_.rows_.end()) return false;
    const auto* version = MemoryVolume::Visible(it->second, lsn_);
    if (version == nullptr) return false;
    *row = {it->first, version->value, version->lsn};
    return true;
  }
  std::unique_ptr<storage::RowCursor> NewCursor(std::string_view begin,
                                                std::string_view end) override {
    return std::make_unique<MemoryCursor>(volume_, lsn_, begin, end);
  }
  Status Renew(Lsn lsn) override {
    lsn_ = lsn;
    return OkStatus();
  }
  void Release() override {}

  /// Divides all rows of the range into `keys` equal runs.
  Status Sample(std::string_view begin, std::string_view end, size_t keys,
                storage::KeySample* sample) override {
    storage::KeySample all;
    const auto cursor = NewCursor(begin, end);
    RETURN_IF_ERROR(cursor->SeekForward(begin));
    while (cursor->Valid()) {
      const storage::RowView& row = cursor->row();
      all.push_back({std::string(row.key), 1, row.key.size() + row.value.size()});
      RETURN_IF_ERROR(cursor->Next());
    }
    for (size_t i = 0; i < all.size(); ++i) {
      if (i * keys % all.size() < keys) sample->push_back({all[i].key});
      ++sample->back().rows;
      sample->back().bytes += all[i].bytes;
    }
    return OkStatus();
  }

 private:
  MemoryVolume& volume_;
  Lsn lsn_;
};

namespace {
class MemoryHold final : public storage::SnapshotHold {
 public:
  explicit MemoryHold(Lsn lsn) : lsn_(lsn) {}
  Lsn lsn() const override { return lsn_; }

 private:
  Lsn lsn_;
};
}  // namespace

const MemoryVolume::Version* MemoryVolume::Visible(const std::list<Version>& versions, Lsn lsn) {
  for (auto it = versions.rbegin(); it != versions.rend(); ++it) {
    if (it->lsn <= lsn) return it->live ? &*it : nullptr;
  }
  return nullptr;
}

storage::VolumeProgress MemoryVolume::Progress() const {
  MutexLock lock(mutex_);
  return {Epoch(1), lsn_, lsn_, catalog_lsn_, 0, 0};
}

StatusOr<std::unique_ptr<storage::ReadView>> MemoryVolume::OpenView(Lsn lsn) {
  if (unreadable_) return Unavailable("the volume cannot be read");
  return std::make_unique<MemoryView>(*this, lsn);
}

StatusOr<std::unique_ptr<storage::SnapshotHold>> MemoryVolume::Hold(Lsn lsn, ConnectionId) {
  return std::make_unique<MemoryHold>(lsn);
}

void MemoryVolume::Apply(const storage::Mutation& mutation, Lsn lsn) {
  auto it = rows_.find(mutation.key);
  if (it == rows_.end()) it = rows_.emplace(std::string(mutation.key), std::list<Version>()).first;
  auto& versions = it->second;
  const bool live = mutation.kind != storage::MutationKind::kDelete;
  if (mutation.kind == storage::MutationKind::kMax && !versions.empty() && versions.back().live &&
      versions.back().value >= mutation.value) {
    return;
  }
  AddVersion(&versions, {lsn, live, std::string(mutation.value)});
}

void MemoryVolume::AddVersion(std::list<Version>* versions, Version version) {
  if (!versions->empty()) obsolete_bytes_ += sizeof(Version) + versions->back().value.size();
  if (!version.live) obsolete_bytes_ += sizeof(Version);
  versions->push_back(std::move(version));
}

void MemoryVolume::DiscardOldVersions() {
  constexpr size_t kObsoleteBytesPerRow = 8;  // keeps the amortized cost of the passes constant
  MutexLock lock(mutex_);
  if (obsolete_bytes_ <= rows_.size() * kObsoleteBytesPerRow) return;
  obsolete_bytes_ = 0;
  for (auto row = rows_.begin(); row != rows_.end();) {
    std::list<Version>& versions = row->second;
    versions.erase(versions.begin(), std::prev(versions.end()));
    row = versions.back().live ? std::next(row) : rows_.erase(row);
  }
}

void MemoryVolume::Commit(const storage::CommitRequest& request, storage::CommitCallback done) {
  storage::CommitOutcome outcome;
  Lsn lsn;
  {
    MutexLock lock(mutex_);
    outcome = outcome_;
    if (outcome == storage::CommitOutcome::kDurable) {
      lsn = lsn_ + 64;
      for (const auto& mutation : request.mutations) Apply(mutation, lsn);
      for (const std::string& prefix : request.dropped_prefixes) {
        for (auto it = rows_.lower_bound(prefix);
             it != rows_.end() && it->first.compare(0, prefix.size(), prefix) == 0; ++it) {
          AddVersion(&it->second, {lsn, false, {}});
        }
      }
      lsn_ = lsn;
      if (request.changes_catalog) catalog_lsn_ = lsn;
      ++commits_;
    } else if (outcome == storage::CommitOutcome::kUnknown) {
      if (unknown_has_lsn_) lsn = lsn_ + 64;  // The LSN at which it may become durable.
      unknown_.push_back(request.txn);
    }
  }
  done(outcome, lsn);
}

Lsn MemoryVolume::durable() const {
  MutexLock lock(mutex_);
  return lsn_;
}

void MemoryVolume::DecideUnknown() {
  MutexLock lock(mutex_);
  for (const TxnId txn : std::exchange(unknown_, {})) {
    lsn_ += 64;
    decided_.push_back({txn, lsn_});
  }
}

std::vector<storage::DecidedCommit> MemoryVolume::TakeDecided() {
  MutexLock lock(mutex_);
  return std::exchange(decided_, {});
}

void MemoryVolume::set_outcome(storage::CommitOutcome outcome) {
  MutexLock lock(mutex_);
  outcome_ = outcome;
}

size_t MemoryVolume::commits() const {
  MutexLock lock(mutex_);
  return commits_;
}

}  // namespace sixfold::txn
