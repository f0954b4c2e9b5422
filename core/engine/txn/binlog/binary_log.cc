#include "core/engine/txn/binlog/binary_log.h"

#include <algorithm>
#include <utility>

#include "core/base/log.h"
#include "core/base/random.h"
#include "core/engine/txn/commit_and_wait.h"
#include "core/engine/txn/commit_refusal.h"
#include "core/engine/txn/merged_cursor.h"
#include "core/engine/txn/transaction_manager.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"

namespace sixfold::txn {
namespace {

/// Collects the changes that remove files.
class BinlogPurge {
 public:
  /// Adds the files whose number is less than `end`.
  BinlogPurge(storage::ReadView& view, uint64_t end) {
    BinlogStore store(view);
    for (auto file = store.FileFrom(0); file && file->number < end;
         file = store.FileFrom(file->number + 1)) {
      keys_.push_back(BinlogFileKey(file->number));
      for (std::string& key : store.BodyKeysOf(file->number)) keys_.push_back(std::move(key));
      prefixes_.push_back(BinlogSegmentsPrefix(file->number));
    }
    if (const Status status = view.Verify(); !status.ok()) ThrowStorageError(status);
  }

  bool empty() const { return keys_.empty(); }

  /// Returns the commit, which points into this object.
  storage::CommitRequest Request() const {
    storage::CommitRequest request{.dropped_prefixes = prefixes_};
    for (const std::string& key : keys_)
      request.mutations.push_back({storage::MutationKind::kDelete, key, {}});
    return request;
  }

 private:
  std::vector<std::string> keys_;
  std::vector<std::string> prefixes_;
};

/// Server IDs are positive 32-bit integers for most tools. People choose small ones for replicas.
BinlogIdentity NewBinlogIdentity(const Uuid& volume) {
  constexpr uint32_t kLowestServerId = 1 << 30;
  SystemRandom random;
  return {Uuid::Generate(random),
          kLowestServerId + static_cast<uint32_t>(random.Uniform(kLowestServerId)), volume};
}

std::unique_ptr<storage::ReadView> OpenBinlogView(storage::VolumeReader& reader, Lsn lsn) {
  auto view = reader.OpenView(lsn);
  if (!view.ok()) ThrowStorageError(view.status());
  return *std::move(view);
}

std::unique_ptr<storage::ReadView> OpenWhenApplied(TransactionManager& manager, Lsn lsn,
                                                   const std::atomic<int>* killed) {
  manager.WaitApplied(lsn, killed);
  return OpenBinlogView(manager.reader(), lsn);
}

/// Replaces OpenLatest() during a promotion, when there is no coordinator to ask.
std::unique_ptr<storage::ReadView> OpenAtPromotion(TransactionManager& manager) {
  return OpenWhenApplied(manager, manager.SnapshotLsn(), /*killed=*/nullptr);
}

}  // namespace

void BinaryLog::set_activation(std::function<Activation(storage::ReadView&)> activation) {
  MutexLock lock(mutex_);
  activation_ = std::move(activation);
}

void BinaryLog::Configure(uint64_t max_file_bytes, binlog::RowMetadata metadata) {
  row_metadata_.store(metadata);
  MutexLock lock(mutex_);
  max_file_bytes_ = max_file_bytes;
  if (sequencer_ != nullptr) sequencer_->set_max_file_bytes(max_file_bytes);
}

std::shared_ptr<storage::BatchTrailer> BinaryLog::sequencer() {
  MutexLock lock(mutex_);
  return sequencer_;
}

void BinaryLog::Open(storage::VolumeWriter& writer) {
  decltype(activation_) activation;
  {
    MutexLock lock(mutex_);
    activation = activation_;
    sequencer_.reset();
    captures_.store(false);
  }
  manager_.RecordCommit(writer.durable());
  const Activation wanted = activation ? activation(*OpenAtPromotion(manager_)) : Activation();
  std::optional<BinlogHead> head = BinlogStore(*OpenAtPromotion(manager_)).Head();
  const uint64_t removed = BinlogStore(*OpenAtPromotion(manager_)).LastRemovedNumber();
  // Continuing files that a backtrack has brought back would issue their later GTIDs again.
  if (head && (!wanted.enabled || head->file.number <= removed)) {
    Remove(writer, *std::exchange(head, std::nullopt), removed);
  } else if (const auto closed = BinlogStore(*OpenAtPromotion(manager_)).ClosedFile();
             closed && removed == 0) {
    RecordRemoval(writer, {}, closed->number);  // An older release has turned the log off.
  }
  if (wanted.enabled) Start(writer, head.value_or(BinlogHead()), wanted.volume);
}

/// A copy of the volume, such as a restored one, gets a new identity. Its GTIDs would otherwise
/// name different transactions than those of the original.
void BinaryLog::Start(storage::VolumeWriter& writer, BinlogHead head, const Uuid& volume) {
  const bool continues = head.file.identity.volume == volume;
  const BinlogIdentity identity = continues ? head.file.identity : NewBinlogIdentity(volume);
  const uint64_t removed = BinlogStore(*OpenAtPromotion(manager_)).LastRemovedNumber();
  if (head.file.number == 0 && removed != 0) {
    head.file.number = removed;
    head.gtids = BinlogStore(*OpenAtPromotion(manager_)).PurgedGtids();
    // This GTID is in no file. It stands for the changes that were made while the log was off, so
    // that a replica which lacks them gets an error.
    head.gtids.Add({identity.server_uuid, 1});
  }
  const auto sequencer = std::make_shared<BinlogSequencer>(std::move(head), identity, counters_);
  {
    MutexLock lock(mutex_);
    sequencer_ = sequencer;
    if (max_file_bytes_) sequencer->set_max_file_bytes(*max_file_bytes_);
  }
  captures_.store(true, std::memory_order_release);
  if (continues) return;
  log::Info("the binary log is on, with the new server UUID {}", identity.server_uuid.ToString());
  // If this commit is refused, the first logged commit starts the file instead.
  const CommitDecision decided =
      CommitAndWaitFor(writer, {.txn = manager_.NewTransactionId(), .trailer = sequencer});
  if (decided.outcome != storage::CommitOutcome::kDurable) return;
  manager_.RecordCommit(writer.durable());
  manager_.WaitApplied(writer.durable(), nullptr);
}

void BinaryLog::Remove(storage::VolumeWriter& writer, const BinlogHead& head, uint64_t removed) {
  const BinlogPurge purge(*OpenAtPromotion(manager_), UINT64_MAX);
  BinlogFile closed = head.file;
  closed.previous_gtids = head.gtids;
  const std::string closed_key = BinlogClosedKey(), closed_value = closed.Encode();
  storage::CommitRequest request = purge.Request();
  request.mutations.push_back({storage::MutationKind::kPut, closed_key, closed_value});
  RecordRemoval(writer, std::move(request), std::max(removed, head.file.number));
  log::Warning("the files of the binary log up to {} have been removed, because {}",
               BinlogFileName(head.file.number),
               head.file.number <= removed ? "they precede a backtrack" : "the log is now off");
}

void BinaryLog::RecordRemoval(storage::VolumeWriter& writer, storage::CommitRequest request,
                              uint64_t number) {
  const std::string key = BinlogRemovedKey();
  std::string value;
  PutFixed(&value, number);
  request.mutations.push_back({storage::MutationKind::kPut, key, value});
  CommitOrThrow(&writer, std::move(request));
}

void BinaryLog::CommitOrThrow(storage::VolumeWriter* writer, storage::CommitRequest request) {
  if (writer == nullptr) throw MakeError(ErrorCode::kOptionPreventsStatement, "--read-only");
  request.txn = manager_.NewTransactionId();
  const storage::CommitOutcome outcome = CommitAndWaitFor(*writer, request).outcome;
  if (outcome == storage::CommitOutcome::kRefused) throw CommitRefusedError(writer);
  if (outcome == storage::CommitOutcome::kUnknown)
    throw MakeError(ErrorCode::kErrorDuringCommit, 0, "outcome unknown");
  manager_.RecordCommit(writer->durable());
}

std::unique_ptr<storage::ReadView> BinaryLog::OpenLatest(const std::atomic<int>* killed) {
  return OpenWhenApplied(manager_, manager_.FetchSnapshotLsn(killed), killed);
}

std::unique_ptr<storage::ReadView> BinaryLog::OpenApplied() {
  return OpenBinlogView(manager_.reader(), manager_.reader().Progress().applied);
}

std::optional<BinlogIdentity> BinaryLog::identity() {
  const std::optional<BinlogFile> file = BinlogStore(*OpenApplied()).LastFile();
  return file ? std::optional(file->identity) : std::nullopt;
}

void BinaryLog::Rotate() {
  storage::VolumeWriter* const writer = manager_.writer();
  CommitOrThrow(writer, {.trailer = sequencer()});
}

void BinaryLog::PurgeBefore(uint64_t file) {
  const std::optional<BinlogFile> last = BinlogStore(*OpenLatest()).LastFile();
  const BinlogPurge purge(*OpenLatest(), last ? std::min(file, last->number) : 0);
  if (!purge.empty()) CommitOrThrow(manager_.writer(), purge.Request());
}

void BinaryLog::ForgetClosedLog() {
  std::optional<BinlogFile> closed = BinlogStore(*OpenLatest()).ClosedFile();
  if (!closed) return;
  closed->previous_gtids = {};  // The row stays, so that file numbers are not reused.
  const std::string key = BinlogClosedKey(), value = closed->Encode(), gtids_key = BinlogGtidsKey();
  CommitOrThrow(manager_.writer(),
                {.mutations = {{storage::MutationKind::kPut, key, value},
                               {storage::MutationKind::kDelete, gtids_key, {}}}});
}

uint64_t BinaryLog::FileAt(int64_t time_us) {
  const auto view = OpenLatest();
  BinlogStore store(*view);
  uint64_t number = 0;
  for (auto file = store.FileFrom(0); file && file->created_us < time_us;
       file = store.FileFrom(number + 1))
    number = file->number;
  return number;
}

bool BinaryLog::StartPurgeOfOldest(int64_t time_us) {
  storage::VolumeWriter* const writer = manager_.writer();
  if (writer == nullptr) return false;
  const auto view = OpenApplied();
  BinlogStore store(*view);
  const std::optional<BinlogFile> oldest = store.FileFrom(0);
  const std::optional<BinlogFile> next = oldest ? store.FileFrom(oldest->number + 1) : oldest;
  if (!next || next->created_us >= time_us) return false;
  const BinlogPurge purge(*view, next->number);
  storage::CommitRequest request = purge.Request();
  request.txn = manager_.NewTransactionId();
  writer->Commit(request, [](storage::CommitOutcome, Lsn) {});
  return true;
}

}  // namespace sixfold::txn
