#include "core/engine/exec/pushdown/reply_stream.h"

#include "core/base/log.h"
#include "core/engine/exec/pushdown/request_round.h"
#include "core/engine/exec/pushdown/scan_ranges.h"
#include "core/engine/plan/parallel_workers.h"
#include "core/engine/plan/session_context.h"
#include "core/engine/txn/merged_cursor.h"
#include "core/engine/txn/stats/table_uses.h"
#include "core/engine/types/value_encoding.h"

namespace sixfold::exec::pushdown {
namespace {

/// If the scan may use several threads, its first request is short, to learn the split keys early.
constexpr uint64_t kFirstRequestUs = 500;
constexpr uint32_t kPartsPerThread = 2;

uint32_t ThreadsForRequests(SessionContext& session) {
  const plan::ParallelWorkers* const workers = session.parallel_workers();
  if (workers == nullptr || session.UnsignedVariable("aurora_parallel_query") == 0) return 1;
  const auto idle = static_cast<uint32_t>(std::max(workers->IdleCores(), 0));
  return std::min<uint32_t>(idle + 1, (kMaxSplitKeys + 1) / kPartsPerThread);
}

}  // namespace

std::unique_ptr<ReplyStream> ReplyStream::Open(const plan::TableScan& scan, std::string program,
                                               SlotRange slots, const PlanMemory& memory,
                                               Execution& execution) {
  txn::Transaction& transaction = execution.instance().transaction();
  if (!transaction.ReadsOnlySnapshot()) return nullptr;
  std::vector<txn::KeySlice> ranges = KeyRangesOfScan(scan.access, memory, execution);
  if (ranges.empty()) return nullptr;
  const std::optional<Lsn> lsn = transaction.RegisteredSnapshotLsn();
  if (!lsn) return nullptr;
  std::unique_ptr<ReplyStream> stream(
      new ReplyStream(scan.access, std::move(program), slots, *lsn, execution));
  for (txn::KeySlice& keys : ranges) stream->parts_.push_back({std::move(keys), true});
  ++execution.work().pushed_scans;
  execution.work().scanned_whole_index |= scan.access.path.parts.empty();
  return stream;
}

ReplyStream::ReplyStream(const TableAccess& access, std::string program, SlotRange slots, Lsn lsn,
                         Execution& execution)
    : access_(access),
      program_(std::move(program)),
      slots_(slots),
      lsn_(lsn),
      execution_(execution),
      threads_(ThreadsForRequests(execution.session())),
      batch_(slots.width, types::kMaxBatchRows) {}

RowBatch* ReplyStream::Next() {
  do {
    execution_.environment().CheckInterrupted();
  } while (current_.row_count == 0 && TakeReply());
  if (current_.row_count == 0) return nullptr;
  DecodeRows();
  return &batch_;
}

bool ReplyStream::TakeReply() {
  if (parts_.empty()) return false;
  if (!parts_.front().reply) SendRequests();
  if (const Status status = parts_.front().reply->status(); !status.ok()) {
    log::Debug("reading {} without push-down: {}", access_.table->name, MessageOf(status));
    ++execution_.work().pushdown_fallbacks;
    return false;
  }
  if (parts_.front().starts_range) CountSeek();
  txn::KeySlice keys = std::move(parts_.front().keys);
  current_ = **std::move(parts_.front().reply);
  unread_ = ByteReader(current_.rows);
  parts_.pop_front();
  for (auto key = current_.resume_keys.rbegin(); key != current_.resume_keys.rend(); ++key)
    parts_.push_front({{keys.store, *key, std::exchange(keys.end, *key)}});
  CountRowsExamined(keys.store, current_.rows_examined);
  return true;
}

void ReplyStream::SendRequests() {
  const size_t max_parts = threads_ == 1 ? 1 : threads_ * kPartsPerThread;
  const bool is_first = !std::exchange(has_sent_, true) && parts_.size() < threads_;
  const ScanLimits limits{is_first ? kFirstRequestUs : kMaxScanTimeUs, max_parts - 1};
  std::vector<Part*> asked;
  std::vector<txn::KeySlice> ranges;
  for (size_t i = 0; i < std::min(max_parts, parts_.size()); ++i) {
    if (parts_[i].reply) continue;
    asked.push_back(&parts_[i]);
    ranges.push_back(parts_[i].keys);
  }
  std::vector<StatusOr<ScanReply>> replies = SendRound(
      execution_.session(), lsn_, std::move(ranges), EncodeRequest(limits, program_), threads_);
  for (size_t i = 0; i < asked.size(); ++i) asked[i]->reply = std::move(replies[i]);
}

void ReplyStream::CountRowsExamined(TableId store, uint64_t rows) {
  const bool whole_table = access_.path.index == 0 && access_.path.parts.empty();
  txn::StatementWork& work = execution_.work();
  work.rows_examined += rows;
  (whole_table && !access_.path.ordered ? work.reads_in_scan : work.reads_forward) += rows;
  const txn::TransactionOptions& options = execution_.instance().transaction().options();
  if (options.progress != nullptr) options.progress->fetch_add(1, std::memory_order_relaxed);
  if (options.uses == nullptr) return;
  const IndexId index = whole_table ? IndexId(0) : access_.table->indexes[access_.path.index].id;
  txn::UseOf(options.uses, store, index).fetched += rows;
}

void ReplyStream::CountSeek() {
  txn::StatementWork& work = execution_.work();
  ++work.index_seeks;
  if (!access_.path.parts.empty()) return;
  ++work.seeks_to_first;
  if (access_.path.index == 0 && !access_.path.ordered) ++work.reads_in_scan;
}

void ReplyStream::DecodeRows() {
  batch_.Reset();
  for (; current_.row_count > 0 && !batch_.full(); --current_.row_count) {
    const uint32_t row = batch_.AddRow();
    for (uint32_t slot = slots_.begin; slot < slots_.end; ++slot) {
      const StatusOr<Value> value = types::ReadValue(unread_, batch_.arena());
      if (!value.ok()) txn::ThrowStorageError(WithContext(value.status(), "read server"));
      batch_.at(slot, row) = *value;
    }
  }
}

std::vector<txn::KeySlice> ReplyStream::Unfinished() const {
  std::vector<txn::KeySlice> ranges;
  for (const Part& part : parts_) ranges.push_back(part.keys);
  return ranges;
}

}  // namespace sixfold::exec::pushdown
