#include "storage/node/apply/read_watch.h"

#include <signal.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <algorithm>
#include <cstring>

#include "core/base/log.h"
#include "core/base/os/process_stat.h"
#include "core/base/unique_fd.h"

namespace sixfold::storage {

void ReadWatch::Check(const std::vector<std::shared_ptr<LmdbEnv>>& envs) {
  const uint64_t now_ms = clock_.MonotonicMillis();
  seen_ms_.clear();
  for (const auto& env : envs) CheckReaders(*env, now_ms);
  since_ms_.swap(seen_ms_);
}

void ReadWatch::CheckReaders(LmdbEnv& env, uint64_t now_ms) {
  for (const LmdbReader& reader : env.Readers()) {
    // The daemon's own reads, for a peer's rebuild or comparison, end with the peer's connection.
    if (reader.pid == ::getpid() || reader.txn_id >= env.last_txn_id()) continue;
    const Key key{env.directory(), reader};
    const auto known = since_ms_.find(key);
    const uint64_t since_ms = known != since_ms_.end() ? known->second : now_ms;
    seen_ms_[key] = since_ms;
    std::string why;
    if (ExceedsLimit(reader.pid, now_ms - since_ms, &why)) KillReader(env, reader, why);
  }
}

bool ReadWatch::ExceedsLimit(int pid, uint64_t held_ms, std::string* why) const {
  if (held_ms < std::min(held_max_ms_, kStoppedMaxMs)) return false;
  const char state = ReadProcessStat(static_cast<uint64_t>(pid)).value_or(ProcessStat()).state;
  const bool stopped = state == 'T' || state == 't';
  if (!stopped && held_ms < held_max_ms_) return false;
  *why = fmt::format("for {} s{}", held_ms / 1000, stopped ? " and is stopped" : "");
  return true;
}

void ReadWatch::KillReader(LmdbEnv& env, const LmdbReader& reader, const std::string& why) {
  const UniqueFd process(static_cast<int>(::syscall(SYS_pidfd_open, reader.pid, 0)));
  // The descriptor identifies the process from here on. The pid may have been reused just before.
  // In that case the slot belongs to a dead process, and is cleared now.
  env.ClearDeadReaders();
  const std::vector<LmdbReader> readers = env.Readers();
  const bool still = std::ranges::contains(readers, reader);
  if (!process.valid() || !still) return;
  log::Warning(
      "process {} holds a read transaction on {} {}; killing it, because the transaction prevents "
      "the reuse of freed space (see read_hold_max_s)",
      reader.pid, env.directory(), why);
  (void)::syscall(SYS_pidfd_send_signal, process.get(), SIGKILL, nullptr, 0);
}

}  // namespace sixfold::storage
