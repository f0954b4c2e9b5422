#include "storage/log/segment_log.h"

#include <charconv>

#include "core/base/check.h"
#include "core/base/log.h"
#include "core/base/sim_hooks.h"
#include "storage/log/segment_scanner.h"

namespace sixfold::storage {

namespace {

constexpr std::string_view kSegmentPrefix = "segment-";
constexpr uint64_t kFirstSegmentBytes = 2 << 20;
constexpr uint64_t kSegmentGrowth = 2;
constexpr uint64_t kSmallSegmentBytes = 512 << 10;
// A segment up to this size is soon used up, so it is not worth leaving early.
constexpr uint64_t kQuicklyUsedBytes = 4 << 20;
constexpr uint64_t kAveragedBatches = 8;
constexpr uint64_t kFreeSpaceShare = 32;  // A new segment takes at most 1/32 of the free space.

std::string SegmentPath(const std::string& directory, uint64_t number) {
  return fmt::format("{}/{}{:08}", directory, kSegmentPrefix, number);
}

}  // namespace

Status SegmentLog::Create(Disk& disk, const std::string& directory, const BatchHeader& header,
                          std::string_view padded) {
  CHECK_EQ(padded.size(), header.padded_bytes());
  RETURN_IF_ERROR(disk.MakeDirectories(directory));
  const std::string path = SegmentPath(directory, 1);
  ASSIGN_OR_RETURN(const bool exists, disk.Exists(path));
  if (exists) RETURN_IF_ERROR(disk.Remove(path));  // An earlier attempt was interrupted.
  const std::string contents = EncodeSegmentHeader(header.volume, header.first_lsn).append(padded);
  ASSIGN_OR_RETURN(const std::unique_ptr<File> file, disk.CreateZeroed(path, contents.size()));
  return file->WriteNow(0, contents);
}

StatusOr<std::unique_ptr<SegmentLog>> SegmentLog::Open(Disk& disk, const std::string& directory,
                                                       const Uuid& volume,
                                                       const SegmentLogOptions& options,
                                                       std::optional<Lsn> needed_from) {
  CHECK_EQ(options.segment_bytes % kBlockBytes, 0u);
  RETURN_IF_ERROR(disk.MakeDirectories(directory));
  std::unique_ptr<SegmentLog> log(new SegmentLog(disk, directory, volume, options));
  ASSIGN_OR_RETURN(const std::vector<std::string> names, disk.List(directory));
  AlignedBuffer block(kBlockBytes);
  std::vector<Segment> files;
  // True if a file may have held part of the log, but its start LSN is unreadable.
  bool lost = false;
  for (const std::string& name : names) {
    if (!name.starts_with(kSegmentPrefix)) continue;
    const std::string path = directory + "/" + name;
    if (name.ends_with(".partial")) {
      disk.RemoveInBackground(path);
      continue;
    }
    uint64_t number = 0;
    std::from_chars(name.data() + kSegmentPrefix.size(), name.data() + name.size(), number);
    log->next_number_ = std::max(log->next_number_, number + 1);
    if (disk.IsBeingRemoved(path)) continue;  // It was recycled before the log was closed.
    ASSIGN_OR_RETURN(std::unique_ptr<File> file, disk.Open(path));
    if (file->size() < 2 * kBlockBytes) continue;
    RETURN_IF_ERROR(file->Read(0, kBlockBytes, block.data()));
    auto start = DecodeSegmentHeader({block.data(), kBlockBytes}, volume);
    if (start.status().code() == StatusCode::kDataLoss) {
      start = StartByFirstBatch(*file, volume);
      lost |= *start == kMaxLsn;
    }
    if (!start.ok()) return WithContext(start.status(), path);
    Segment segment{path, std::move(file), *start};
    (*start == kMaxLsn ? log->spares_ : files).push_back(std::move(segment));
  }
  RETURN_IF_ERROR(Scanner(*log, std::move(files), needed_from).Run());
  log->corrupt_at_tail_ |= lost;
  if (log->corrupt_at_tail_) SIM_MARK("corruption after the end of a log");
  log->RequestSpare();
  return log;
}

std::string SegmentLog::NewPath() { return SegmentPath(directory_, next_number_++); }

void SegmentLog::Append(std::shared_ptr<const AlignedBuffer> padded, const BatchHeader& header,
                        Done done) {
  CHECK(tail_.Accepts(header), "batch at {} after a log that ends at {}", header.first_lsn,
        tail_.end);
  CHECK_EQ(padded->size(), header.end_lsn - header.first_lsn);
  index_.push_back(BatchEntry::Of(header));
  tail_ = LogTail::After(header);
  tail_stamp_ = header.stamp();
  vdl_seen_ = std::max(vdl_seen_, header.vdl);
  unwritten_bytes_ += padded->size();
  const bool had_large_batches = HasLargeBatches();
  average_batch_bytes_ =
      (average_batch_bytes_ * (kAveragedBatches - 1) + padded->size()) / kAveragedBatches;
  waiting_.push_back({std::move(padded), header.first_lsn, header.opens_epoch(), std::move(done)});
  RunWaiting();
  if (had_large_batches && !HasLargeBatches()) RequestSpare();
}

/// Fails the waiting writes if a file could not be created for a reason other than a full disk.
/// This is never called from within Append(), so its callbacks always run later.
void SegmentLog::FailWaiting() {
  if (room_.ok() || room_.code() == StatusCode::kResourceExhausted) return;
  const Status why = room_;
  for (Waiting& write : std::exchange(waiting_, {})) {
    unwritten_bytes_ -= write.padded->size();
    write.done(why);
  }
}

SegmentLog::Done SegmentLog::TrackWrite(size_t bytes, Done done) {
  ++writes_in_flight_;
  return [this, alive = alive_, bytes, done = std::move(done)](Status status) {
    if (*alive) {
      CHECK_GT(writes_in_flight_, 0u);
      CHECK_GE(unwritten_bytes_, bytes);
      --writes_in_flight_;
      unwritten_bytes_ -= bytes;
    }
    done(std::move(status));
  };
}

void SegmentLog::RunWaiting() {
  while (!waiting_.empty()) {
    if (ShouldLeaveCurrent(waiting_.front())) StartSegment(waiting_.front());
    if (!FitsCurrent(waiting_.front()) && !StartSegment(waiting_.front())) return;
    Waiting write = std::move(waiting_.front());
    waiting_.pop_front();
    WriteBatch(std::move(write));
  }
}

bool SegmentLog::FitsCurrent(const Waiting& write) const {
  if (segments_.empty()) return false;
  const Segment& current = segments_.rbegin()->second;
  // The batch is either the first one of a new segment, or continues the segment's batches.
  if (write.first == current.start) return write.padded->size() <= current.capacity();
  if (write.opens_epoch || write.first < current.start) return false;
  return write.first - current.start + write.padded->size() <= current.capacity();
}

bool SegmentLog::ShouldLeaveCurrent(const Waiting& write) {
  if (!FitsCurrent(write) || HasLargeBatches()) return false;
  const Segment& current = segments_.rbegin()->second;
  if (!current.reserved || write.first == current.start) return false;
  const auto spare = FindSpare(write);
  if (spare == spares_.end() || spare->reserved) return false;
  SIM_MARK("the log leaves a segment that was not filled with zeros");
  return true;
}

std::vector<SegmentLog::Segment>::iterator SegmentLog::FindSpare(const Waiting& write) {
  // A file that is still being read or repaired cannot be reused yet.
  const auto fits = [&](const Segment& spare) {
    return spare.capacity() >= write.padded->size() && spare.file.use_count() == 1;
  };
  const auto filled = std::ranges::find_if(
      spares_, [&](const Segment& spare) { return fits(spare) && !spare.reserved; });
  return filled != spares_.end() ? filled : std::ranges::find_if(spares_, fits);
}

/// Starts a new segment for `write`. Returns false if no file is ready, in which case one is
/// created in the background.
bool SegmentLog::StartSegment(const Waiting& write) {
  // An open file accepts writes after it has been deleted, but a restart would not find them.
  std::erase_if(spares_,
                [&](const Segment& spare) { return !disk_.Exists(spare.path).value_or(true); });
  const auto spare = FindSpare(write);
  if (spare == spares_.end()) {
    SIM_MARK("a write waits for a segment");
    RequestSpare(write.padded->size() + kBlockBytes);
    return false;
  }
  Segment segment = std::move(*spare);
  spares_.erase(spare);
  CHECK_EQ(segment.file.use_count(), 1);  // Invariant 2: a file that is reused has no readers.
  segment.start = write.first;
  segment.opens_epoch = write.opens_epoch;
  segments_.insert_or_assign(write.first, std::move(segment));
  RequestSpare();
  return true;
}

void SegmentLog::WriteBatch(Waiting write) {
  Segment& segment = segments_.rbegin()->second;
  CHECK_GE(write.first, segment.start);
  const uint64_t offset = kBlockBytes + (write.first - segment.start);
  const std::string_view bytes = write.padded->view();
  CHECK_LE(offset + bytes.size(), segment.file->size());
  if (offset + bytes.size() >= segment.file->size() / 16 * 15) segment.reserved = false;
  write.done = TrackWrite(bytes.size(), std::move(write.done));
  if (write.first != segment.start) {
    segment.file->SubmitWrite(offset, bytes,
                              [buffer = std::move(write.padded), done = std::move(write.done)](
                                  Status status) { done(std::move(status)); });
    return;
  }
  // The header and the first batch of a new segment are written concurrently. The callback runs
  // when both writes have completed.
  struct Both {
    int left = 2;
    Status status;
    Done done;
    AlignedBuffer header;
    std::shared_ptr<const AlignedBuffer> padded;
  };
  auto both = std::make_shared<Both>();
  both->done = std::move(write.done);
  both->padded = std::move(write.padded);
  both->header.Append(EncodeSegmentHeader(volume_, segment.start));
  const auto one = [both](Status status) {
    both->status.Update(status);
    if (--both->left == 0) both->done(both->status);
  };
  segment.file->SubmitWrite(0, both->header.view(), one);
  segment.file->SubmitWrite(offset, bytes, one);
}

/// Small batches need a zero-filled spare to be fast. A reserved one also works, so it is not
/// replaced while space is low.
bool SegmentLog::HasEnoughSpares() const {
  const bool any_suits = HasLargeBatches() || low_on_space_;
  const auto suits = [any_suits](const Segment& spare) { return any_suits || !spare.reserved; };
  return static_cast<size_t>(std::ranges::count_if(spares_, suits)) >= options_.spare_segments;
}

void SegmentLog::RemoveReservedSpares() {
  std::erase_if(spares_, [this](const Segment& spare) {
    if (!spare.reserved || spare.start != kMaxLsn) return false;
    disk_.RemoveInBackground(spare.path);
    return true;
  });
}

void SegmentLog::RequestSpare(uint64_t needed) {
  if (spare_requested_ || (needed == 0 && HasEnoughSpares())) return;
  spare_requested_ = true;
  const std::string path = NewPath();
  const uint64_t bytes = std::max(NextSegmentBytes(), needed);
  const bool reserved = HasLargeBatches();
  auto add = [this, path, reserved, alive = alive_](StatusOr<std::unique_ptr<File>> file) {
    if (!*alive) return;
    spare_requested_ = false;
    RecordCreationResult(file.status());
    if (!file.ok()) return FailWaiting();
    // A waiting batch makes the disk stop filling the file (Expedite()).
    const bool filled = !reserved && (waiting_.empty() || (*file)->size() <= kQuicklyUsedBytes);
    spares_.push_back({path, std::move(*file), kMaxLsn, !filled});
    RunWaiting();
    if (filled && !HasLargeBatches()) RemoveReservedSpares();
    RequestSpare();
    disk_.Flush();
  };
  if (reserved) return disk_.AllocateInBackground(path, bytes, std::move(add));
  disk_.CreateZeroedInBackground(path, bytes, std::move(add));
}

/// Returns the size of the next segment file. A new log starts with small files, so that each is
/// ready before the previous one is full. Files also become small as the disk fills up, so that its
/// last bytes can be used and recycled.
uint64_t SegmentLog::NextSegmentBytes() const {
  const StatusOr<DiskSpace> space = disk_.Space(directory_);
  const uint64_t share = (space.ok() ? space->available_bytes : UINT64_MAX) / kFreeSpaceShare;
  return std::min({options_.segment_bytes, std::max(kFirstSegmentBytes, GrownSegmentBytes()),
                   std::max(kSmallSegmentBytes, RoundUpToBlock(share))});
}

/// Returns the size that follows the current segment's. Growth restarts with each epoch, because
/// every failover abandons a segment. It also restarts after a bulk load, when filling a large file
/// with zeros would slow down the commits that are waiting to use it.
uint64_t SegmentLog::GrownSegmentBytes() const {
  if (compact_ || segments_.empty()) return 0;
  const Segment& current = segments_.rbegin()->second;
  const uint64_t grown = kSegmentGrowth * current.file->size();
  const bool restarts = !HasLargeBatches() && (current.opens_epoch || current.reserved);
  return restarts ? std::min(grown, kQuicklyUsedBytes) : grown;
}

void SegmentLog::SetLowOnSpace(bool low) {
  low_on_space_ = low;
  // A waiting write may be about to use any of them.
  while (low && waiting_.empty() && spares_.size() > options_.spare_segments) {
    disk_.RemoveInBackground(spares_.back().path);
    spares_.pop_back();
  }
}

void SegmentLog::SetCompact(bool compact) {
  compact_ = compact;
  if (!compact || !waiting_.empty()) return;  // A waiting write may be about to use any spare.
  std::erase_if(spares_, [this](const Segment& spare) {
    if (spare.start == kMaxLsn && spare.file->size() <= kFirstSegmentBytes) return false;
    disk_.RemoveInBackground(spare.path);
    return true;
  });
}

void SegmentLog::Retry() {
  if (!spare_requested_) FailWaiting();
  RunWaiting();
  RequestSpare();
  // Recycled segments have made a new file unnecessary, so no later attempt would clear the error.
  if (!spare_requested_) RecordCreationResult(OkStatus());
}

void SegmentLog::MakeRoom(uint64_t bytes) {
  if (!low_on_space_ && !compact_ && bytes_on_disk() < bytes &&
      spares_.size() < options_.max_spare_segments)
    RequestSpare(options_.segment_bytes);
}

void SegmentLog::RecordCreationResult(const Status& result) {
  const bool changed = result.ok() != room_.ok();
  room_ = result;
  if (!changed) return;
  SIM_MARK("creating a segment fails, or succeeds again");
  if (!result.ok()) {
    const bool full = result.code() == StatusCode::kResourceExhausted;
    log::Error("log {}: cannot create a segment file: {}{}", directory_, ToString(result),
               full ? "; the disk is full, so writes to this copy wait until space is freed" : "");
  } else {
    log::Info("log {}: segment files are available again", directory_);
  }
}

void SegmentLog::TruncateTo(Lsn end) {
  CHECK_LE(end, tail_.end);
  CHECK_GE(end, start());
  while (!index_.empty() && index_.back().end > end) index_.pop_back();
  std::erase_if(waiting_, [&](const Waiting& write) {
    if (write.first < end) return false;
    unwritten_bytes_ -= write.padded->size();
    return true;
  });
  DropSegmentsFrom(end + 1);
  if (end != tail_.end) tail_stamp_ = {};
  if (index_.empty()) {
    tail_ = LogTail{.end = end};
    return;
  }
  CHECK_EQ(index_.back().end, end);
  tail_ = LogTail::After(index_.back());
}

/// Turns the segments that start at or after `lsn` into spare files.
void SegmentLog::DropSegmentsFrom(Lsn lsn) {
  for (auto it = segments_.lower_bound(lsn); it != segments_.end(); it = segments_.erase(it)) {
    spares_.push_back(std::move(it->second));
  }
}

void SegmentLog::RestartAt(const LogTail& tail) {
  for (const Waiting& write : waiting_) unwritten_bytes_ -= write.padded->size();
  waiting_.clear();
  index_.clear();
  DropSegmentsFrom(Lsn());
  tail_ = tail;
  tail_stamp_ = {};
  corrupt_at_tail_ = false;
}

SegmentLog::Segment& SegmentLog::SegmentOf(Lsn lsn) {
  CHECK_LT(lsn, PlacedEnd());
  const auto next = segments_.upper_bound(lsn);
  CHECK(next != segments_.begin(), "no segment holds LSN {}", lsn);
  return std::prev(next)->second;
}

Status SegmentLog::Read(Lsn from, Lsn limit, size_t max_bytes, std::string* out) {
  if (from < start())
    return Status(
        StatusCode::kOutOfRange,
        fmt::format("the log starts at LSN {} and no longer contains LSN {}", start(), from));
  auto entry = std::lower_bound(index_.begin(), index_.end(), from,
                                [](const BatchEntry& e, Lsn lsn) { return e.first < lsn; });
  limit = std::min(limit, PlacedEnd());
  Segment* segment = nullptr;
  std::optional<WindowReader> reader;
  // Padding is counted, so that a request for one read window of data needs only one read.
  size_t bytes = 0;
  for (; entry != index_.end() && entry->end <= limit; ++entry) {
    bytes += entry->end - entry->first;
    if (!out->empty() && bytes > max_bytes) break;
    Segment* const holds = &SegmentOf(entry->first);
    if (holds != segment) reader.emplace(*(segment = holds)->file);
    auto batch = BatchAt(*reader, kBlockBytes + (entry->first - segment->start));
    const bool intact = batch.ok() && batch->header().checksum == entry->checksum;
    if (!intact && !out->empty()) break;
    if (!batch.ok())
      return WithContext(batch.status(), fmt::format("{} at LSN {}", segment->path, entry->first));
    if (!intact) {
      return Corrupt("{}: the log batch at LSN {} is not the one that was written there",
                     segment->path, entry->first);
    }
    out->append(batch->bytes());
  }
  return OkStatus();
}

LogPiece SegmentLog::PieceAt(Lsn from, Lsn limit, size_t bytes) {
  LogPiece piece;
  limit = std::min(limit, PlacedEnd());
  auto entry = std::lower_bound(index_.begin(), index_.end(), from,
                                [](const BatchEntry& e, Lsn lsn) { return e.first < lsn; });
  for (size_t taken = 0; entry != index_.end() && entry->end <= limit && taken < bytes; ++entry) {
    const Segment& segment = SegmentOf(entry->first);
    if (piece.file == nullptr) piece = {segment.file, volume_, segment.start, {}};
    if (piece.segment_start != segment.start) break;
    piece.batches.push_back(*entry);
    taken += entry->end - entry->first;
  }
  return piece;
}

bool SegmentLog::Holds(const BatchEntry& wanted) const {
  const auto entry = std::lower_bound(index_.begin(), index_.end(), wanted.first,
                                      [](const BatchEntry& e, Lsn lsn) { return e.first < lsn; });
  return entry != index_.end() && entry->first == wanted.first &&
         entry->checksum == wanted.checksum && entry->end <= PlacedEnd();
}

void SegmentLog::RepairBatch(std::shared_ptr<const AlignedBuffer> padded, const BatchEntry& entry,
                             Done done) {
  CHECK(Holds(entry));
  CHECK_EQ(padded->size(), entry.end - entry.first);
  const Segment& segment = SegmentOf(entry.first);
  Rewrite(segment.file, kBlockBytes + (entry.first - segment.start), std::move(padded),
          std::move(done));
}

void SegmentLog::RepairHeader(Lsn segment_start, Done done) {
  const auto segment = segments_.find(segment_start);
  if (segment == segments_.end()) return;
  auto header = std::make_shared<AlignedBuffer>();
  header->Append(EncodeSegmentHeader(volume_, segment_start));
  Rewrite(segment->second.file, 0, std::move(header), std::move(done));
}

void SegmentLog::Rewrite(const std::shared_ptr<File>& file, uint64_t offset,
                         std::shared_ptr<const AlignedBuffer> padded, Done done) {
  repairing_.push_back(file);
  unwritten_bytes_ += padded->size();
  const std::string_view bytes = padded->view();
  done = [this, alive = alive_, raw = file.get(), done = std::move(done)](Status status) {
    if (!*alive) return;
    const auto held = std::find_if(repairing_.begin(), repairing_.end(),
                                   [raw](const auto& each) { return each.get() == raw; });
    CHECK(held != repairing_.end());
    // The file must be destroyed last, because this is one of its callbacks.
    const std::shared_ptr<File> repaired = std::move(*held);
    repairing_.erase(held);
    done(std::move(status));
  };
  file->SubmitWrite(offset, bytes,
                    [padded = std::move(padded), done = TrackWrite(bytes.size(), std::move(done))](
                        Status status) { done(status); });
  disk_.Flush();
}

Lsn SegmentLog::SealedUpTo(Lsn durable) const {
  const auto later = segments_.lower_bound(durable);
  if (later == segments_.begin()) return start();
  const auto first_open =
      std::ranges::lower_bound(index_, std::prev(later)->first, {}, &BatchEntry::first);
  return first_open == index_.end() ? start() : first_open->prev_end;
}

std::string SegmentLog::DeletedSegmentAbove(Lsn lsn) const {
  for (auto segment = segments_.rbegin(); segment != segments_.rend(); ++segment) {
    if (!disk_.Exists(segment->second.path).value_or(true)) return segment->second.path;
    if (segment->first <= lsn) break;
  }
  return "";
}

void SegmentLog::RecycleBefore(Lsn lsn) {
  while (segments_.size() > 1) {
    const auto oldest = segments_.begin();
    const auto next = std::next(oldest);
    if (next->first > lsn) return;
    while (!index_.empty() && index_.front().first < next->first) index_.pop_front();
    const bool keep = !low_on_space_ && !compact_ && spares_.size() < options_.max_spare_segments &&
                      oldest->second.file->size() == options_.segment_bytes &&
                      !oldest->second.reserved;
    if (keep) {
      spares_.push_back(std::move(oldest->second));
    } else {
      disk_.RemoveInBackground(oldest->second.path);
    }
    segments_.erase(oldest);
  }
}

uint64_t SegmentLog::SealedBytesFrom(Lsn lsn) const {
  uint64_t bytes = 0;
  for (auto next = segments_.upper_bound(lsn); next != segments_.end(); ++next) {
    if (next != segments_.begin()) bytes += std::prev(next)->second.file->size();
  }
  return bytes;
}

uint64_t SegmentLog::bytes_on_disk() const {
  uint64_t bytes = 0;
  for (const auto& [start, segment] : segments_) bytes += segment.file->size();
  for (const Segment& spare : spares_) bytes += spare.file->size();
  return bytes;
}

}  // namespace sixfold::storage
