#include "core/engine/txn/multi_writer/commit_encoding.h"

#include <algorithm>
#include <vector>

#include "core/engine/txn/encoding/keyspace.h"
#include "core/engine/txn/freshness.h"
#include "core/engine/txn/multi_writer/messages.h"

namespace sixfold::txn {
namespace {

/// Keys under table id 0 belong to the volume (see storage/log/system_keys.h).
bool IsTableKey(std::string_view key) {
  return !key.empty() && key[0] != '\0' && key.size() <= kMaxKeyBytes;
}

bool IsValidMutation(const storage::Mutation& mutation) {
  return mutation.kind >= storage::MutationKind::kPut &&
         mutation.kind <= storage::MutationKind::kMax && IsTableKey(mutation.key);
}

/// Calls `read` for each element of a list that begins with its length.
void ReadCommitList(ByteReader* in, absl::FunctionRef<void()> read) {
  for (uint64_t left = in->Varint(); left > 0 && in->ok(); --left) read();
}

void ReadCommitEffects(ByteReader* in, TransactionCore* core) {
  FieldReader fields(in);
  fields(core->everything_changed);
  ReadCommitList(in, [&] { core->slots.push_back(in->Varint() % Freshness::kSlots); });
  ReadCommitList(in, [&] {
    auto& [table, delta] = core->row_deltas.emplace_back();
    fields(table, delta);
  });
  ReadCommitList(in, [&] {
    const std::string queue(in->LengthPrefixed());
    fields(core->outbox_changes[queue]);
  });
}

}  // namespace

std::string EncodeCommit(const storage::CommitRequest& request, size_t changes,
                         const TransactionCore& core) {
  size_t bytes = 64 + request.trailer_entry.size() + 3 * core.slots.size();
  for (const storage::Mutation& mutation : request.mutations)
    bytes += 8 + mutation.key.size() + mutation.value.size();
  std::string out;
  out.reserve(bytes);
  FieldWriter fields(&out);
  fields(request.changes_catalog, request.duration_us, request.trailer_entry, changes);
  fields(request.mutations.size());
  for (const storage::Mutation& mutation : request.mutations)
    fields(mutation.kind, mutation.key, mutation.value);
  fields(request.dropped_prefixes.size());
  for (const std::string& prefix : request.dropped_prefixes) fields(prefix);
  fields(core.everything_changed, core.slots.size());
  for (const uint32_t slot : core.slots) fields(slot);
  fields(core.row_deltas.size());
  for (const auto& [table, delta] : core.row_deltas) fields(table, delta);
  fields(core.outbox_changes.size());
  for (const auto& [queue, sequence] : core.outbox_changes) fields(queue, sequence);
  return out;
}

StatusOr<PeerCommit> DecodeCommit(ByteReader* in, TransactionCore* core) {
  PeerCommit commit;
  storage::CommitRequest& request = commit.request;
  FieldReader fields(in);
  fields(request.changes_catalog, request.duration_us, request.trailer_entry, commit.changes);
  ReadCommitList(in, [&] {
    storage::Mutation& mutation = request.mutations.emplace_back();
    fields(mutation.kind, mutation.key, mutation.value);
  });
  ReadCommitList(in, [&] { fields(request.dropped_prefixes.emplace_back()); });
  ReadCommitEffects(in, core);
  core->changes_catalog = request.changes_catalog;
  if (!in->ok() || commit.changes > request.mutations.size())
    return InvalidArgument("a commit is truncated");
  if (!std::ranges::all_of(request.mutations, IsValidMutation) ||
      !std::ranges::all_of(request.dropped_prefixes, IsTableKey)) {
    return InvalidArgument("a commit has an invalid key or kind of change");
  }
  return commit;
}

/// The mutations are normally sorted, except for a few at the end.
bool HasDuplicateKeys(std::span<const storage::Mutation> mutations) {
  const auto key = &storage::Mutation::key;
  const auto sorted =
      std::span(mutations.begin(), std::ranges::is_sorted_until(mutations, {}, key));
  std::vector<storage::Mutation> others(mutations.begin() + std::ssize(sorted), mutations.end());
  std::ranges::sort(others, {}, key);
  return std::ranges::adjacent_find(sorted, {}, key) != sorted.end() ||
         std::ranges::adjacent_find(others, {}, key) != others.end() ||
         std::ranges::any_of(others, [&](const storage::Mutation& other) {
           return std::ranges::binary_search(sorted, other.key, {}, key);
         });
}

}  // namespace sixfold::txn
