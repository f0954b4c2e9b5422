#include "storage/node/state/compared_bases.h"

#include "storage/copy/transfer/base_compare.h"

namespace sixfold::storage {

namespace {

constexpr uint64_t kMaxCompareBytes = 16 << 20;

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
  if (request.copy != CopyId()) {
    for (size_t i = 0; i < copies_.size(); ++i) {
      if (copies_[i] != request.copy) continue;
      auto rows = bases_[i]->ChunkOf(request.begin, request.end);
      if (!rows.ok()) return;
      reply->rows = std::move(*rows);
      reply->result = FetchResult::kOk;
    }
    return;
  }
  std::vector<const BaseExport*> bases;
  for (const auto& base : bases_) bases.push_back(base.get());
  const auto digests =
      DigestRange(bases, request.begin, request.end, std::min(request.max_bytes, kMaxCompareBytes));
  if (!digests.ok()) return;
  for (size_t i = 0; i < digests->size(); ++i)
    reply->copies.push_back({copies_[i], (*digests)[i].corruption.ok(), (*digests)[i].hash});
  reply->end = digests->front().end;
  reply->result = FetchResult::kOk;
}

}  // namespace sixfold::storage
