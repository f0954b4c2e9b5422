#include "storage/node/placement/range_importer.h"

#include <algorithm>

#include "core/base/log.h"
#include "core/base/sim_hooks.h"
#include "storage/copy/transfer/base_compare.h"
#include "storage/copy/transfer/range_history.h"
#include "storage/log/system_keys.h"
#include "storage/placement/placement_messages.h"

namespace sixfold::storage {
namespace {

constexpr uint64_t kImportReplyMs = 10'000;
constexpr uint32_t kImportReplyDoublingsMax = 6;
constexpr uint64_t kImportKeepOpenMs = 2'000;
constexpr uint64_t kImportRefusedMs = 1'000;
constexpr uint64_t kImportAlignMs = 100;    // The time between two attempts to align.
constexpr uint64_t kImportRestartMs = 200;  // Checkpoints and splits run between two sessions.
constexpr uint64_t kImportFullDiskMs = 5'000;
// After this many sessions without progress, the next range gets a turn.
constexpr size_t kImportFailuresMax = 2 * kPlacementAzs;

Lsn HighestLsnOf(const BaseStore& base) {
  return std::max(base.applied_lsn(), base.totals().highest);
}

/// Returns a copy whose hash all readable copies of the source share, or null.
const ComparedCopy* UndisputedCopy(const std::vector<ComparedCopy>& copies) {
  const ComparedCopy* chosen = nullptr;
  for (const ComparedCopy& copy : copies) {
    if (!copy.readable) continue;
    if (chosen != nullptr && chosen->hash != copy.hash) return nullptr;
    chosen = &copy;
  }
  return chosen;
}

}  // namespace

/// Holds one chunk, from its request until the checkpoint thread has written it.
struct RangeImporter::Chunk {
  KeySpan keys;
  uint64_t hash = 0;
  std::string encoded_history;
  HistoryOffers::Offer offer;
  HistoryOffers offers;              // A copy for the checkpoint thread.
  std::optional<Status> shortening;  // The decision, if the chunk would shorten a window.
  std::string rows;
  std::vector<std::pair<CopySlot*, Status>> results;

  void Write() {
    StatusOr<RangeHistory> history = DecodeRangeHistory(encoded_history);
    if (const StatusOr<uint64_t> actual = HashOfChunk(rows); !actual.ok() || *actual != hash)
      history = Unavailable("the rows do not have the hash that their source has announced");
    for (auto& [slot, result] : results)
      result = history.ok() ? WriteTo(*slot->base, *history) : history.status();
  }

  /// Looks for a system row in `base`, or in this chunk if `base` does not hold its key yet.
  StatusOr<bool> HasSystemRow(const BaseStore& base, std::string_view key) const {
    std::string value;
    if (base.map().held().keys().Contains(key)) return base.GetNewest(key, &value);
    ASSIGN_OR_RETURN(const auto own, RowsOfChunk(rows));
    return std::ranges::contains(own, key, &BaseGroup::ImportedRow::key);
  }

  Status WriteTo(BaseStore& base, const RangeHistory& history) {
    // An earlier release ignores the request for the history.
    const bool shortened = encoded_history.empty()
                               ? HasSystemRow(base, kWindowFloorKey).value_or(true)
                               : history.shortened;
    const Lsn floor = std::min(history.window.floor, base.applied_lsn());
    const Lsn own_floor = base.window_floor();  // It is kMaxLsn until the system rows have arrived.
    if (shortened && (own_floor == kMaxLsn || own_floor < floor)) {
      offer.floor = history.window.floor;
      offer.backtracking = HasSystemRow(base, kBacktrackMarkerKey).value_or(true);
      if (!shortening.has_value()) shortening = offers.Consider(offer);
      RETURN_IF_ERROR(*shortening);
      log::Warning(
          "no storage node has sent the whole history of the keys {}; the backtrack window of {} "
          "now begins at LSN {}",
          keys.ToString(), base.directory(), floor);
    }
    return base.ImportRange(keys, rows, history);
  }
};

RangeImporter::RangeImporter(const Clock& clock, const NodeOptions& options, const CopySet& copies,
                             ServingState& serving, const PlacementWatch& watch,
                             RangeSources& sources, PeerLinks& links)
    : clock_(clock),
      options_(options),
      copies_(copies),
      serving_(serving),
      watch_(watch),
      sources_(sources),
      links_(links) {
  links_.AddClient(*this);
}

void RangeImporter::Tick() {
  if (stage_ == Stage::kReadyToWrite) return Write();
  if (stage_ == Stage::kRequestingHash && session_.aligned) KeepExportOpen();
  if (stage_ == Stage::kWriting || clock_.MonotonicMillis() < next_ms_) return;
  if (stage_ == Stage::kIdle) return Begin();
  stage_ == Stage::kPausing ? RequestHash() : OnTimeout();
}

/// The source closes an idle export, which would refuse the rows after a slow transfer of their
/// history. The reply to this request is ignored.
void RangeImporter::KeepExportOpen() {
  if (clock_.MonotonicMillis() < session_.sent_ms + kImportKeepOpenMs) return;
  session_.sent_ms = clock_.MonotonicMillis();
  PeerLinks::SendRequest(*session_.source, MessageType::kCompare,
                         Compare{.tag = links_.NewTag(),
                                 .session = session_.id,
                                 .max_bytes = 1,
                                 .begin = position_,
                                 .urgent = true});
}

void RangeImporter::OnTimeout() {
  if (session_.aligned) timeouts_ = std::min(timeouts_ + 1, kImportReplyDoublingsMax);
  End();
}

std::optional<RangeImporter::Gap> RangeImporter::FindGap(std::string_view from) const {
  const KeySet wanted = watch_.assigned().Intersect(KeySet({std::string(from), ""}));
  std::optional<Gap> gap;
  for (const auto& slot : copies_.slots()) {
    if (!slot->serves()) continue;
    const KeySet missing = wanted.Without(slot->base->map().held().keys());
    if (missing.empty()) continue;
    const KeySpan& first = missing.spans().front();
    if (!gap.has_value() || first.begin < gap->keys.begin) gap = Gap{first};
    if (first.begin != gap->keys.begin) continue;
    gap->keys = gap->keys.Intersect(first);
    gap->slots.push_back(slot.get());
  }
  return gap;
}

/// Returns true if the base stores are exactly at the LSN of the source's export.
bool RangeImporter::IsAligned(const Gap& gap) const {
  if (SIM_BROKEN(kRangeCopiedUnaligned)) return session_.id != 0;
  return std::ranges::all_of(gap.slots, [this](const CopySlot* slot) {
    return slot->base->applied_lsn() == session_.lsn && HighestLsnOf(*slot->base) == session_.lsn;
  });
}

void RangeImporter::Begin() {
  if (!watch_.spread()) return;
  std::optional<Gap> gap = FindGap(position_);
  if (!gap.has_value()) gap = FindGap("");
  if (!gap.has_value()) return position_.clear();
  position_ = gap->keys.begin;
  session_ = {.source = sources_.Next(position_, &turn_),
              .until_ms = clock_.MonotonicMillis() + options_.spread.session_ms};
  RequestHash();
}

/// Each chunk would make a split start over, so the session ends when one is due.
void RangeImporter::RequestHash() {
  const std::optional<Gap> gap = FindGap(position_);
  const auto splits = [](const CopySlot* slot) { return slot->base->can_advance_split(); };
  if (!gap.has_value() || session_.source == nullptr || std::ranges::any_of(gap->slots, splits) ||
      clock_.MonotonicMillis() >= session_.until_ms)
    return End();
  position_ = gap->keys.begin;
  // Until the base stores are aligned, a request for one row keeps the source's session open.
  session_.aligned = session_.id != 0 && IsAligned(*gap);
  Send(Stage::kRequestingHash, {.max_bytes = session_.aligned ? options_.spread.chunk_bytes : 1,
                                .begin = gap->keys.begin,
                                .end = gap->keys.end,
                                .with_history = session_.aligned});
}

void RangeImporter::Send(Stage stage, Compare request) {
  stage_ = stage;
  session_.sent_ms = clock_.MonotonicMillis();
  next_ms_ = session_.sent_ms + (kImportReplyMs << (session_.aligned ? timeouts_ : 0));
  request.tag = tag_ = links_.NewTag();
  request.session = session_.id;
  request.urgent = true;  // The importer pauses between its chunks.
  PeerLinks::SendRequest(*session_.source, MessageType::kCompare, request);
}

bool RangeImporter::OnReply(PeerLinks::Peer& peer, MessageType, uint64_t tag,
                            std::string_view body) {
  if (tag != tag_ || &peer != session_.source) return false;
  tag_ = 0;
  auto reply = CompareReply::Decode(body);
  if (!reply.ok() || reply->result != FetchResult::kOk) {
    End();
  } else if (stage_ == Stage::kRequestingHash) {
    OnHash(*std::move(reply));
  } else if (stage_ == Stage::kRequestingRows) {
    chunk_->rows = std::move(reply->rows);
    stage_ = Stage::kReadyToWrite;
    Write();
  }
  return true;
}

void RangeImporter::OnDisconnect(PeerLinks::Peer& peer) {
  if (&peer != session_.source) return;
  session_.source = nullptr;
  if (stage_ == Stage::kRequestingHash || stage_ == Stage::kRequestingRows) End();
}

void RangeImporter::OnHash(CompareReply reply) {
  const std::optional<Gap> gap = FindGap(position_);
  if (!gap.has_value() || gap->keys.begin != position_) return End();
  Lsn own;
  for (const CopySlot* slot : gap->slots) own = std::max(own, HighestLsnOf(*slot->base));
  serving_.checkpointer().HoldAt(std::max(own, reply.at));
  serving_.checkpointer().Hurry();
  if (reply.at < own && !SIM_BROKEN(kRangeCopiedUnaligned)) {
    PeerLinks::SendRequest(*session_.source, MessageType::kRequestCheckpoint,
                           RequestCheckpoint{own});
    session_.id = 0;
    return Pause(kImportAlignMs);
  }
  const bool was_aligned = session_.aligned && IsAligned(*gap);
  session_.id = reply.session;
  session_.lsn = reply.at;
  if (!was_aligned) return Pause(IsAligned(*gap) ? 0 : kImportAlignMs);
  const ComparedCopy* const copy = UndisputedCopy(reply.copies);
  if (copy == nullptr) return End();
  HistoryOffers::Offer offer{position_, session_.source->address, sources_.Addresses(position_),
                             IsRepair(position_)};
  chunk_ = std::make_shared<Chunk>(
      Chunk{{position_, reply.end}, copy->hash, std::move(reply.rows), std::move(offer), offers_});
  Send(Stage::kRequestingRows, {.copy = copy->copy, .begin = position_, .end = reply.end});
}

/// A full recent layer may have forced a checkpoint since the chunk was requested.
void RangeImporter::Write() {
  if (serving_.checkpoint_thread().busy()) return;
  const std::optional<Gap> gap = FindGap(position_);
  if (!gap.has_value() || chunk_->keys.empty() || !KeySet(gap->keys).Covers(chunk_->keys) ||
      !IsAligned(*gap))
    return End();
  for (CopySlot* slot : gap->slots) chunk_->results.emplace_back(slot, OkStatus());
  stage_ = Stage::kWriting;
  serving_.checkpoint_thread().RunExclusive([chunk = chunk_] { chunk->Write(); },
                                            [this, chunk = chunk_, alive = alive_] {
                                              if (*alive) OnWritten(*chunk);
                                            });
}

void RangeImporter::OnWritten(const Chunk& chunk) {
  Status status;
  for (const auto& [slot, result] : chunk.results) {
    status.Update(result);
    if (slot->base->has_new_map()) status.Update(slot->base->InstallMap());
  }
  const size_t bytes = chunk.rows.size() + chunk.encoded_history.size();
  const bool repair = IsRepair(chunk.keys.begin);
  const uint64_t pause_ms =
      repair ? 0 : bytes * 1'000 / std::max<uint64_t>(options_.move_bytes_per_s, 1);
  if (!status.ok()) {
    offers_ = chunk.offers;
    log::Warning("cannot copy the keys {} to this node: {}; the copy will be retried",
                 chunk.keys.ToString(), ToString(status));
    End();
    if (absl::IsResourceExhausted(status)) next_ms_ += kImportFullDiskMs;
    if (chunk.shortening.has_value() && !repair) next_ms_ += std::max(pause_ms, kImportRefusedMs);
    return;
  }
  session_.copied = true;
  offers_ = {};
  timeouts_ = 0;
  copied_bytes_ += bytes;
  Pause(pause_ms);
}

bool RangeImporter::IsRepair(std::string_view key) const {
  const Placement& placement = watch_.placement();
  if (placement.version == 0) return true;
  if (key < kSystemKeysEnd && !placement.OwnedBy(options_.az).empty()) return true;
  const PlacedNode& owner = *placement.Find(placement.RangeOf(options_.az_index, key).owner);
  return owner.lost || owner.id.name == options_.az;
}

void RangeImporter::Pause(uint64_t ms) {
  stage_ = Stage::kPausing;
  next_ms_ = clock_.MonotonicMillis() + ms;
  if (next_ms_ < session_.until_ms) return;
  // Checkpoints need not wait for a pause after which the session would end.
  const uint64_t resume_ms = next_ms_;
  End();
  next_ms_ = std::max(next_ms_, resume_ms);
}

void RangeImporter::End() {
  failures_ = session_.copied ? 0 : failures_ + 1;
  if (session_.copied) turn_ = 0;
  if (failures_ % kImportFailuresMax == 0 && failures_ != 0)
    position_ = sources_.NextBoundary(position_);
  stage_ = Stage::kIdle;
  session_ = {};
  tag_ = 0;
  chunk_.reset();
  serving_.checkpointer().HoldAt(Lsn());
  next_ms_ = clock_.MonotonicMillis() + kImportRestartMs;
}

}  // namespace sixfold::storage
