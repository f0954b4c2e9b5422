#include "storage/backtrack/deferring_writer.h"

#include <absl/cleanup/cleanup.h>

#include <set>

#include "storage/backtrack/system_commit.h"
#include "storage/log/system_keys.h"

namespace sixfold::storage {

std::string DeferredDropKey(std::string_view prefix) {
  return std::string(kDeferredDropPrefix).append(prefix);
}

StatusOr<std::vector<DeferredDrop>> ReadDeferredDrops(ReadView& view) {
  std::vector<DeferredDrop> drops;
  const std::string end = KeyAfterPrefix(kDeferredDropPrefix);
  const auto cursor = view.NewCursor(kDeferredDropPrefix, end);
  RETURN_IF_ERROR(cursor->SeekForward(kDeferredDropPrefix));
  while (cursor->Valid()) {
    const RowView& row = cursor->row();
    if (row.key == kDeferredDropPrefix) return Corrupt("a deferred drop has an empty prefix");
    drops.push_back({std::string(row.key.substr(kDeferredDropPrefix.size())), row.lsn});
    RETURN_IF_ERROR(cursor->Next());
  }
  RETURN_IF_ERROR(view.Verify());
  return drops;
}

bool DeferringWriter::Close() {
  closed_.store(true);
  return submitting_.load() == 0;
}

void DeferringWriter::Commit(const CommitRequest& request, CommitCallback done) {
  // Either Close() sees this increment, or this thread sees that the writer is closed.
  submitting_.fetch_add(1);
  const absl::Cleanup leave = [this] { submitting_.fetch_sub(1); };
  if (closed_.load()) return done(CommitOutcome::kRefused, Lsn());
  if (request.dropped_prefixes.empty() || !defers_.load())
    return writer_.Commit(request, std::move(done));
  CommitWithDeferredDrops(request, std::move(done));
}

void DeferringWriter::CommitWithDeferredDrops(const CommitRequest& request, CommitCallback done) {
  std::set<std::string> keys;
  for (const std::string& prefix : request.dropped_prefixes) keys.insert(DeferredDropKey(prefix));
  CommitRequest deferred = request;
  deferred.dropped_prefixes.clear();
  for (const std::string& key : keys) deferred.mutations.push_back({MutationKind::kPut, key, {}});
  writer_.Commit(deferred, std::move(done));
}

}  // namespace sixfold::storage
