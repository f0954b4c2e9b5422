#include "storage/log/segment_scanner.h"

#include <algorithm>
#include <tuple>

#include "core/base/check.h"

namespace sixfold::storage {
namespace {

bool Chains(const BatchHeader& header, const BatchHeader& previous) {
  return header.prev_lsn == previous.first_lsn && header.prev_checksum == previous.checksum &&
         header.prev_end == previous.end_lsn;
}

}  // namespace

SegmentLog::Scanner::Scanner(SegmentLog& log, std::vector<Segment> files,
                             std::optional<Lsn> needed_from)
    : log_(log), needed_from_(needed_from) {
  for (Segment& file : files) runs_.push_back({std::move(file)});
  std::stable_sort(runs_.begin(), runs_.end(), [](const FileRun& a, const FileRun& b) {
    return a.segment.start < b.segment.start;
  });
}

Status SegmentLog::Scanner::Run() {
  for (size_t i = 0; i < runs_.size(); ++i) RETURN_IF_ERROR(ReadRun(i));
  for (FileRun& run : runs_) FindParent(run);
  const std::vector<size_t> chain = ChooseChain();
  BuildIndex(chain);
  log_.corrupt_at_tail_ = HasCorruptionAtTail(chain);
  AssignFiles(chain);
  if (needed_from_.has_value() && log_.tail_.end < *needed_from_)
    log_.RestartAt({.end = *needed_from_});
  return OkStatus();
}

Status SegmentLog::Scanner::ReadRun(size_t number) {
  FileRun& run = runs_[number];
  WindowReader reader(*run.segment.file);
  for (Lsn position = run.segment.start;;) {
    auto batch = BatchAt(reader, kBlockBytes + (position - run.segment.start));
    if (batch.status().code() == StatusCode::kFailedPrecondition) return batch.status();
    if (!batch.ok()) return OkStatus();
    const BatchHeader& header = batch->header();
    if (header.first_lsn != position || header.volume != log_.volume_) return OkStatus();
    if (!run.batches.empty() && !Chains(header, run.batches.back())) return OkStatus();
    by_position_[{header.first_lsn, header.checksum}] = {number, run.batches.size()};
    run.batches.push_back(header);
    position = header.end_lsn;
  }
}

void SegmentLog::Scanner::FindParent(FileRun& run) {
  if (run.batches.empty()) return;
  const BatchHeader& first = run.batches.front();
  const bool needs_parent = needed_from_.has_value() && *needed_from_ < first.prev_end;
  const bool names_parent = first.prev_lsn != Lsn();
  std::optional<Location> parent;
  if (names_parent) {
    parent = FindNamedPredecessor(first);
  } else if (needs_parent) {
    parent = FindNewestEndingAt(first.prev_end);
  }
  if (parent.has_value()) std::tie(run.parent, run.parent_batch) = *parent;
  run.whole = parent.has_value() || !needs_parent || !names_parent;
}

std::optional<SegmentLog::Scanner::Location> SegmentLog::Scanner::FindNamedPredecessor(
    const BatchHeader& next) const {
  const auto found = by_position_.find({next.prev_lsn, next.prev_checksum});
  if (found == by_position_.end() || !runs_[found->second.first].whole ||
      !Chains(next, HeaderAt(found->second)))
    return std::nullopt;
  return found->second;
}

std::optional<SegmentLog::Scanner::Location> SegmentLog::Scanner::FindNewestEndingAt(
    Lsn end) const {
  std::optional<Location> newest;
  for (const auto& [position, location] : by_position_) {
    const BatchHeader& header = HeaderAt(location);
    if (header.end_lsn != end || !runs_[location.first].whole) continue;
    if (!newest.has_value() || Better(header, HeaderAt(*newest))) newest = location;
  }
  return newest;
}

const BatchHeader& SegmentLog::Scanner::HeaderAt(const Location& location) const {
  return runs_[location.first].batches[location.second];
}

std::vector<size_t> SegmentLog::Scanner::ChooseChain() {
  std::vector<size_t> best;
  for (size_t i = 0; i < runs_.size(); ++i) {
    if (!runs_[i].whole) continue;
    std::vector<size_t> chain = {i};
    while (runs_[chain.back()].parent != kNone) chain.push_back(runs_[chain.back()].parent);
    if (!AgreesWithBase(chain)) continue;
    if (best.empty() || Better(runs_[i].batches.back(), runs_[best.front()].batches.back()))
      best = std::move(chain);
  }
  return best;
}

bool SegmentLog::Scanner::Better(const BatchHeader& a, const BatchHeader& b) {
  return a.epoch != b.epoch ? a.epoch > b.epoch : a.end_lsn > b.end_lsn;
}

size_t SegmentLog::Scanner::Used(const std::vector<size_t>& chain, size_t at) const {
  return at == 0 ? runs_[chain[0]].batches.size() : runs_[chain[at - 1]].parent_batch + 1;
}

bool SegmentLog::Scanner::AgreesWithBase(const std::vector<size_t>& chain) const {
  if (!needed_from_.has_value()) return true;
  if (*needed_from_ <= runs_[chain.back()].batches.front().prev_end) return true;
  if (*needed_from_ >= runs_[chain.front()].batches.back().end_lsn) return true;
  for (size_t at = 0; at < chain.size(); ++at) {
    for (size_t i = 0; i < Used(chain, at); ++i) {
      if (runs_[chain[at]].batches[i].end_lsn == *needed_from_) return true;
    }
  }
  return false;
}

void SegmentLog::Scanner::BuildIndex(const std::vector<size_t>& chain) {
  for (size_t at = chain.size(); at-- > 0;) {
    for (size_t i = 0; i < Used(chain, at); ++i) {
      const BatchHeader& h = runs_[chain[at]].batches[i];
      log_.index_.push_back({h.prev_end, h.first_lsn, h.end_lsn, h.epoch, h.checksum});
      log_.vdl_seen_ = std::max(log_.vdl_seen_, h.vdl);
      log_.tail_stamp_ = h.stamp();
    }
  }
  if (log_.index_.empty()) return;
  const BatchEntry& last = log_.index_.back();
  log_.tail_ = {last.end, last.epoch, last.first, last.checksum};
}

bool SegmentLog::Scanner::HasCorruptionAtTail(const std::vector<size_t>& chain) {
  for (const FileRun& run : runs_) {
    if (run.segment.start >= log_.tail_.end) return true;
  }
  if (chain.empty()) return false;
  Segment& segment = runs_[chain.front()].segment;
  WindowReader reader(*segment.file);
  for (Lsn at = log_.tail_.end; at - segment.start < segment.capacity(); at += kBlockBytes) {
    const std::string_view bytes =
        reader.Get(kBlockBytes + (at - segment.start), kBatchHeaderBytes);
    const auto header = BatchHeader::Decode(bytes);
    if (header.ok() && header->first_lsn == at) return true;
    // The next batch would have started here. A reused file may hold a valid header of an old
    // batch here, but a corrupt header is suspicious.
    if (!header.ok() && at == log_.tail_.end &&
        BatchHeader::LooksLikeCorruptHeader(bytes, log_.volume_))
      return true;
  }
  return false;
}

void SegmentLog::Scanner::AssignFiles(const std::vector<size_t>& chain) {
  for (size_t i = 0; i < runs_.size(); ++i) {
    Segment& segment = runs_[i].segment;
    if (!std::ranges::contains(chain, i)) {
      log_.spares_.push_back(std::move(segment));
    } else {
      const Lsn start = segment.start;
      CHECK(log_.segments_.emplace(start, std::move(segment)).second);
    }
  }
}

}  // namespace sixfold::storage
