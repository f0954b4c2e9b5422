#include "storage/node/state/compared_bases.h"

#include "storage/copy/transfer/base_compare.h"
#include "storage/copy/transfer/range_history.h"

namespace sixfold::storage {

namespace {

constexpr uint64_t kMaxCompareBytes = 16 << 20;

/// Returns the history from the copy that has the longest window of `keys`.
StatusOr<ExportedHistory> LongestHistory(std::span<const BaseExport* const> bases,
                                         const KeySpan& keys, size_t bytes) {
  StatusOr<ExportedHistory> longest;
  for (const BaseExport* base : bases) {
    auto history = ExportHistory(*base, keys, {.bytes = bytes});
    if (!longest.ok() || (history.ok() && history->floor < longest->floor))
      longest = std::move(history);
    if (longest.ok() && !longest->shortened) break;
  }
  return longest;
}

}  // namespace

std::shared_ptr<ComparedBases> ComparedBases::Of(
    const std::vector<std::unique_ptr<CopySlot>>& slots) {
  auto compared = std::make_shared<ComparedBases>();
  for (const auto& slot : slots) {
    if (!slot->serves()) continue;
    auto base = slot->base->Export();
    if (!base.ok() || (*base)->lsn() < compared->at_) continue;
    if ((*base)->lsn() > compared->at_) {
      compared->copies_.clear();
      compared->bases_.clear();
    }
    compared->at_ = (*base)->lsn();
    compared->copies_.push_back(slot->id());
    compared->bases_.push_back(std::move(*base));
  }
  return compared->at_ == Lsn() ? nullptr : compared;
}

void ComparedBases::Answer(const Compare& request, CompareReply* reply) const {
  reply->result = FetchResult::kFailed;
  reply->at = at_;
  reply->end = request.end;
  request.copy == CopyId() ? AnswerWithHashes(request, reply) : AnswerWithRows(request, reply);
}

void ComparedBases::AnswerWithRows(const Compare& request, CompareReply* reply) const {
  for (size_t i = 0; i < copies_.size(); ++i) {
    if (copies_[i] != request.copy) continue;
    auto rows = bases_[i]->ChunkOf(request.begin, request.end);
    if (IsNotHeld(rows.status())) reply->result = FetchResult::kRefused;
    if (!rows.ok()) return;
    reply->rows = std::move(*rows);
    reply->result = FetchResult::kOk;
  }
}

/// Only the copies that hold the first key answer, and only as far as all of them hold the keys.
void ComparedBases::AnswerWithHashes(const Compare& request, CompareReply* reply) const {
  std::vector<const BaseExport*> bases;
  std::vector<CopyId> copies;
  std::string_view end = request.end;
  for (size_t i = 0; i < bases_.size(); ++i) {
    const KeySet& held = bases_[i]->map().held().keys();
    if (!held.Contains(request.begin)) continue;
    end = LowerEnd(end, held.AtOrAfter(request.begin)->end);
    bases.push_back(bases_[i].get());
    copies.push_back(copies_[i]);
  }
  if (bases.empty()) reply->result = FetchResult::kRefused;
  const size_t bytes = std::min(request.max_bytes, kMaxCompareBytes);
  auto digests = DigestRange(bases, request.begin, end, bytes);
  if (digests.ok() && request.with_history) {
    auto history = LongestHistory(bases, {request.begin, digests->front().end}, bytes);
    if (!history.ok()) return;
    reply->rows = std::move(history->encoded);
    if (history->end != digests->front().end)
      digests = DigestRange(bases, request.begin, history->end, SIZE_MAX);
  }
  if (!digests.ok()) return;
  for (size_t i = 0; i < digests->size(); ++i)
    reply->copies.push_back({copies[i], (*digests)[i].corruption.ok(), (*digests)[i].hash});
  reply->end = digests->front().end;
  reply->result = FetchResult::kOk;
}

}  // namespace sixfold::storage
