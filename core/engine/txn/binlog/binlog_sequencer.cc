#include "core/engine/txn/binlog/binlog_sequencer.h"

#include <utility>

namespace sixfold::txn {
namespace {

/// The most that a GTID of a new source adds to the binary form of a set.
constexpr size_t kNewGtidSourceBytes = 41 + binlog::kMaxGtidTagBytes;

/// Returns an upper bound of the size of a set after the cluster has added its own first GTID. The
/// first tag adds a byte to each source, which takes at least 40.
size_t GtidSetBound(size_t encoded_bytes) {
  return encoded_bytes + encoded_bytes / 40 + kNewGtidSourceBytes;
}

bool HasTaggedGtid(std::string_view entry) {
  for (ByteReader in(entry); !in.empty();) {
    if (!StoredTransaction::Read(&in).header.gtid.tag.empty()) return true;
  }
  return false;
}

}  // namespace

BinlogSequencer::BinlogSequencer(BinlogHead head, const BinlogIdentity& identity,
                                 BinlogCounters& counters)
    : identity_(identity),
      counters_(counters),
      head_(std::move(head)),
      gtids_bytes_(GtidSetBound(head_.gtids.Encode().size())),
      barrier_(head_.end.last_sequence_number) {}

/// The set of GTIDs is stored at most three times: in two file headers and in a row of its own.
size_t BinlogSequencer::MaxBytes(std::string_view entry) const {
  constexpr size_t kRowsOverheadBytes = 512;
  size_t bytes = entry.size() + kRowsOverheadBytes + 3 * gtids_bytes_;
  for (ByteReader in(entry); !in.empty();) {
    const bool is_foreign = StoredTransaction::Read(&in).header.gtid.number != 0;
    bytes += StoredTransaction::kMaxOverheadBytes + (is_foreign ? 3 * kNewGtidSourceBytes : 0);
  }
  return bytes;
}

void BinlogSequencer::Add(std::string_view entry, bool depends_on_batch, int64_t time_us) {
  const bool has_first_tag = !head_.file.allows_tags && HasTaggedGtid(entry);
  head_.file.allows_tags |= has_first_tag;  // Each file inherits this from the one before it.
  if (entry.empty() || has_first_tag || head_.file.identity.volume != identity_.volume)
    StartFile(time_us);
  // The transactions of one commit may depend on each other.
  for (ByteReader in(entry); !in.empty(); depends_on_batch = true)
    Append(StoredTransaction::Read(&in), depends_on_batch, time_us);
  if (!entry.empty() && head_.end.end_position >= max_file_bytes_.load()) StartFile(time_us);
}

void BinlogSequencer::StartFile(int64_t time_us) {
  CloseSegment();
  head_.file = {head_.file.number + 1, time_us, identity_, head_.gtids, head_.file.allows_tags};
  head_.end = {.end_position = head_.file.FirstTransactionPosition(),
               .last_own_number = head_.gtids.LastNumber(identity_.server_uuid)};
  barrier_ = 0;
  rows_[BinlogFileKey(head_.file.number)] = head_.file.Encode();
}

void BinlogSequencer::AssignGtid(binlog::Gtid* gtid) {
  if (gtid->number == 0) {
    *gtid = {identity_.server_uuid, head_.end.last_own_number + 1};
  } else {
    has_foreign_gtids_ = true;
    gtids_bytes_ += kNewGtidSourceBytes;
  }
  head_.gtids.Add(*gtid);
  head_.end.last_own_number = head_.gtids.LastNumber(identity_.server_uuid);
}

/// Commits that are in one batch and do not depend on each other held their locks at the same time,
/// so a replica may apply them in parallel.
void BinlogSequencer::Append(StoredTransaction stored, bool depends_on_batch, int64_t time_us) {
  binlog::GtidEvent& header = stored.header;
  AssignGtid(&header.gtid);
  header.last_committed =
      depends_on_batch || header.is_statement ? head_.end.last_sequence_number : barrier_;
  header.sequence_number = ++head_.end.last_sequence_number;
  if (header.is_statement) barrier_ = header.sequence_number;
  header.commit_time_us = time_us;
  if (header.original_commit_time_us == 0) header.original_commit_time_us = time_us;
  if (stored.server_id == 0) stored.server_id = identity_.server_id;

  if (segment_.empty()) {
    segment_position_ = head_.end.end_position;
    segment_.resize(BinlogSegment::kBytes);
  }
  stored.AppendTo(&segment_);
  const uint64_t bytes = header.TransactionBytes();
  head_.end.end_position += bytes;
  counters_.transactions.fetch_add(1, std::memory_order_relaxed);
  counters_.bytes.fetch_add(bytes, std::memory_order_relaxed);
  if (stored.body_id != 0) {  // The last transaction of the body determines the final value.
    const uint64_t end = stored.body_offset + stored.events_bytes;
    std::string& chunks = rows_[BinlogBodyKey(head_.file.number, stored.body_id)] = {};
    PutFixed(&chunks, static_cast<uint16_t>((end + kBinlogChunkBytes - 1) / kBinlogChunkBytes));
  }
  if (segment_.size() >= kBinlogChunkBytes) CloseSegment();
}

void BinlogSequencer::CloseSegment() {
  if (segment_.empty()) return;
  head_.end.Store(segment_.data());
  rows_[BinlogSegmentKey(head_.file.number, segment_position_)] = std::exchange(segment_, {});
}

BinlogSequencer::Rows BinlogSequencer::TakeRows() {
  CloseSegment();
  if (std::exchange(has_foreign_gtids_, false)) {
    const std::string& stored = rows_[BinlogGtidsKey()] = head_.gtids.Encode();
    gtids_bytes_ = GtidSetBound(stored.size());
  }
  barrier_ = head_.end.last_sequence_number;
  return std::exchange(rows_, {});
}

}  // namespace sixfold::txn
