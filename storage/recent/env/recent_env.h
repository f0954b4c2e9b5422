// The recent layer holds an AZ's newest row versions (recent_layer.h). An environment is one set of
// its files, in a directory `recent-<n>`, which the storage daemon writes and database instances
// read. This file defines how an environment is read (docs/internals/formats/recent.md).
//
// The files are in shared memory and are not trusted. Every version that is returned has passed a
// checksum that is valid only in its environment, and every failed check marks the environment as
// corrupt.
#pragma once

#include <atomic>
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/ids.h"
#include "core/base/status.h"
#include "storage/log/key_sample.h"
#include "storage/recent/env/recent_cursor.h"

namespace sixfold::storage {

/// Selects the versions with from < LSN <= to of the keys in [begin, end).
struct RecentRange {
  std::string begin;
  std::string end;  // Empty if there is no upper bound.
  Lsn from;
  Lsn to = kMaxLsn;
};

/// Iterates once over the keys that have versions in a RecentRange. One thread at a time.
class RecentHistory {
 public:
  virtual ~RecentHistory() = default;
  /// Stores the next key in `*key`, and its versions in `*versions` by descending LSN. Returns
  /// false at the end. The views are valid until the next call.
  virtual StatusOr<bool> Next(std::string_view* key, std::vector<RecentVersion>* versions) = 0;
};

/// The files of one environment. Thread-safe.
class RecentEnv {
 public:
  virtual ~RecentEnv() = default;

  const std::string& directory() const { return directory_; }
  /// Returns the number of the last commit, as TrieWriter::commits() counts them.
  virtual uint64_t commits() const = 0;
  /// Returns an unpositioned cursor, which must not outlive the environment.
  virtual std::unique_ptr<RecentCursor> NewCursor() const = 0;
  /// Returns an iterator, which must not outlive the environment. The versions of the range must
  /// not be trimmed while it is used.
  virtual StatusOr<std::unique_ptr<RecentHistory>> ReadHistory(RecentRange range) const = 0;

  /// Works like ReadView::Sample(), but includes the keys of tombstones and of versions at any LSN.
  virtual Status Sample(std::string_view begin, std::string_view end, size_t keys,
                        KeySample* sample) const = 0;

  /// Returns true if this process has found corruption, or a page that cannot be read.
  bool faulted() const { return corrupt_.load(std::memory_order_relaxed) || HasUnreadablePage(); }
  /// Classifies an error of this environment. Lack of space is returned unchanged. Anything else
  /// marks the environment as corrupt and becomes DataLoss.
  Status Failed(const Status& error) const;

 protected:
  explicit RecentEnv(std::string directory) : directory_(std::move(directory)) {}

 private:
  virtual bool HasUnreadablePage() const = 0;

  const std::string directory_;
  mutable std::atomic<bool> corrupt_ = false;
};

}  // namespace sixfold::storage
