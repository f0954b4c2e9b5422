// Kills processes that hold an LMDB read transaction of this AZ for too long. Such a transaction
// prevents the reuse of all pages that were freed after it began, so a base store would grow
// without limit. A reader of a trie (trie_env.h) holds up nothing, and is therefore not watched.
//
// The age of a transaction counts from the moment at which it is no longer the newest. The limit is
// `held_max_ms`, and at most kStoppedMaxMs for a process that is stopped (by SIGSTOP or a
// debugger). The process is killed through its pidfd, after a second check that it still holds the
// transaction. Its slots in LMDB's reader table are freed only once it is dead, because a live
// process could read the pages at any time. Must be used only on the home thread, which runs the
// daemon's event loop.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <tuple>
#include <vector>

#include "core/base/clock.h"
#include "storage/lmdb/lmdb_env.h"

namespace sixfold::storage {

class ReadWatch {
 public:
  static constexpr uint64_t kStoppedMaxMs = 10'000;

  ReadWatch(const Clock& clock, uint64_t held_max_ms) : clock_(clock), held_max_ms_(held_max_ms) {}

  /// Checks the readers of `envs`, which are the environments that other processes read. Call it
  /// about once a second.
  void Check(const std::vector<std::shared_ptr<LmdbEnv>>& envs);

 private:
  /// The directory of an environment, and one of its readers.
  using Key = std::tuple<std::string, LmdbReader>;
  void CheckReaders(LmdbEnv& env, uint64_t now_ms);
  bool ExceedsLimit(int pid, uint64_t held_ms, std::string* why) const;
  void KillReader(LmdbEnv& env, const LmdbReader& reader, const std::string& why);

  const Clock& clock_;
  uint64_t held_max_ms_;
  /// The time at which each transaction was first seen to be old.
  std::map<Key, uint64_t> since_ms_;
  std::map<Key, uint64_t> seen_ms_;  // The transactions that the current check has seen.
};

}  // namespace sixfold::storage
