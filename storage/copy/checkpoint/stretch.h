// What a drain takes into the base: a stretch of durable log, coalesced by key and in key order.
// It comes out of the recent layer (the usual way: it has the order already) or out of log records.
// Groups are drained side by side: each goes over the keys of its own range.
#pragma once

#include <memory>
#include <mutex>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/ids.h"
#include "core/base/status.h"
#include "storage/log/mutation.h"
#include "storage/log/record.h"

namespace sixfold::storage {

class RecentLayer;
struct DurableRecord;

struct StretchVersion {
  Lsn lsn;
  MutationKind kind;
  std::string_view value;
};

struct DroppedPrefix {
  std::string prefix;
  Lsn lsn;
};

/// Goes over the keys of a range, once.
class StretchKeys {
 public:
  virtual ~StretchKeys() = default;
  /// The next key, ascending, and its versions by ascending LSN, one a record. False at the end.
  /// Views live until the next call.
  virtual StatusOr<bool> Next(std::string_view* key, std::vector<StretchVersion>* versions) = 0;
};

class Stretch {
 public:
  virtual ~Stretch() = default;
  /// Those of [begin, end), which lie between stored keys (version_key.h); "" as the end: none. Not
  /// longer than the stretch lives. Any thread.
  virtual StatusOr<std::unique_ptr<StretchKeys>> Keys(std::string_view begin,
                                                      std::string_view end) = 0;
  /// Key prefixes that died in the stretch.
  const std::vector<DroppedPrefix>& dropped() const { return dropped_; }
  void AddDropped(std::string_view prefix, Lsn lsn) {
    dropped_.push_back({std::string(prefix), lsn});
  }
  /// Splits and merges of groups that were logged in it, ascending.
  const std::vector<GroupChange>& group_changes() const { return group_changes_; }
  void AddGroupChange(const GroupChange& change) { group_changes_.push_back(change); }

 private:
  std::vector<DroppedPrefix> dropped_;
  std::vector<GroupChange> group_changes_;
};

/// Versions with from < LSN <= to of a recent layer that covers them (covered_from() <= from).
/// Dropped prefixes are not in the recent layer: the caller adds them from the log. The versions
/// are verified (verified_stretch.h): on a mismatch reading fails and the layer is marked corrupt.
StatusOr<std::unique_ptr<Stretch>> StretchFromRecent(RecentLayer& recent, Lsn from, Lsn to);

/// Collects records by ascending LSN. The records' bytes must live as long as the stretch.
class RecordStretch final : public Stretch {
 public:
  Status Add(const DurableRecord& record);
  /// … with the record's dropped prefixes.
  Status Add(Lsn lsn, const RecordView& record);
  size_t mutations() const { return entries_.size(); }

  StatusOr<std::unique_ptr<StretchKeys>> Keys(std::string_view begin,
                                              std::string_view end) override;

 private:
  struct Entry {
    std::string_view key;
    StretchVersion version;
  };
  class SortedKeys;
  std::vector<Entry> entries_;
  std::once_flag sorted_;  // by the first that goes over them: nothing is added from then on
};

}  // namespace sixfold::storage
