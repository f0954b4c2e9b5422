#include "storage/log/segment_log.h"

#include <gtest/gtest.h>

#include <algorithm>

#include "core/base/disk/forwarding_disk.h"
#include "core/base/disk/posix_disk.h"
#include "core/base/disk/temporary_directory.h"
#include "storage/log/record.h"

namespace sixfold::storage {
namespace {

const Uuid kVolume = *Uuid::Parse("11111111-2222-4333-8444-555555555555");

/// Simulates a busy disk by postponing background removals until RemoveNow() is called.
class LateRemovals final : public ForwardingDisk {
 public:
  using ForwardingDisk::ForwardingDisk;

  void RemoveInBackground(const std::string& path) override { late_.push_back(path); }
  bool IsBeingRemoved(const std::string& path) override {
    return std::ranges::contains(late_, path);
  }
  /// Performs the postponed removals and returns the number of files removed.
  size_t RemoveNow() {
    size_t removed = 0;
    for (const std::string& path : std::exchange(late_, {})) removed += below().Remove(path).ok();
    return removed;
  }

 private:
  std::vector<std::string> late_;
};

/// Records the size of each file that is created.
class CountedFiles final : public ForwardingDisk {
 public:
  using ForwardingDisk::ForwardingDisk;

  void CreateZeroedInBackground(const std::string& path, uint64_t bytes, OpenDone done) override {
    below().CreateZeroedInBackground(path, bytes, Count(bytes, std::move(done)));
  }
  void AllocateInBackground(const std::string& path, uint64_t bytes, OpenDone done) override {
    ++only_reserved;
    below().AllocateInBackground(path, bytes, Count(bytes, std::move(done)));
  }
  void WaitForFiles(EventLoop& loop) {
    const auto timer = loop.Every(1'000, [&] {
      if (completed_ == mib.size()) loop.Stop();
    });
    loop.Run();
  }

  std::vector<uint64_t> mib;
  size_t only_reserved = 0;  // The number of files that were not filled with zeros.

 private:
  OpenDone Count(uint64_t bytes, OpenDone done) {
    mib.push_back(bytes >> 20);
    return [this, done = std::move(done)](auto file) {
      ++completed_;
      done(std::move(file));
    };
  }

  size_t completed_ = 0;
};

/// Creates no more files once `full` is set.
class FillingDisk final : public ForwardingDisk {
 public:
  using ForwardingDisk::ForwardingDisk;

  void CreateZeroedInBackground(const std::string& path, uint64_t bytes, OpenDone done) override {
    if (full) return done(ErrnoStatus(ENOSPC, "create " + path));
    below().CreateZeroedInBackground(path, bytes, std::move(done));
  }
  bool full = false;
};

class SegmentLogTest : public testing::Test {
 protected:
  SegmentLogTest() { Reopen(); }
  ~SegmentLogTest() override { log_.reset(); }

  void Reopen(Lsn needed_from = Lsn()) {
    log_.reset();
    disk_ = std::make_unique<PosixDisk>(loop_);
    auto log = SegmentLog::Open(*disk_, directory_ / "log", kVolume, {.segment_bytes = 32 << 10},
                                needed_from);
    ASSERT_TRUE(log.ok()) << log.status();
    log_ = std::move(*log);
  }

  /// Returns a batch that chains to `tail`, with a payload of about `bytes`.
  std::shared_ptr<const AlignedBuffer> Make(const LogTail& tail, size_t bytes, BatchHeader* header,
                                            Epoch epoch = Epoch(1), uint64_t annul = 0) {
    BatchBuilder builder(tail.end + annul);
    std::string record;
    EncodeRecord({.txn = TxnId(1), .epoch = epoch},
                 std::vector<Mutation>{{MutationKind::kPut, "k", std::string(bytes, 'v')}}, {},
                 &record);
    builder.Append(record);
    *header = {.flags = static_cast<uint16_t>(annul > 0 ? kBatchOpensEpoch : 0),
               .volume = kVolume,
               .epoch = epoch,
               .prev_lsn = tail.last_lsn,
               .prev_checksum = tail.last_checksum,
               .prev_end = tail.end};
    return std::make_shared<AlignedBuffer>(builder.Finish(header));
  }

  void Append(size_t bytes, Epoch epoch = Epoch(1), uint64_t annul = 0) {
    AppendAfter(log_->tail(), bytes, epoch, annul);
  }

  void AppendAfter(const LogTail& tail, size_t bytes, Epoch epoch, uint64_t annul) {
    BatchHeader header;
    auto batch = Make(tail, bytes, &header, epoch, annul);
    bool done = false;
    log_->Append(batch, header, [&](Status status) {
      ASSERT_TRUE(status.ok()) << status;
      done = true;
      loop_.Stop();
    });
    disk_->Flush();
    if (!done) loop_.Run();
    ASSERT_TRUE(done);
  }

  /// Overwrites one byte of the batch at `lsn`, or of the header of its segment.
  void CorruptByte(Lsn lsn, char with, size_t offset = 150, bool in_header = false) {
    const auto names = disk_->List(directory_ / "log");
    for (const auto& name : *names) {
      if (name.ends_with(".partial")) continue;  // The next file is still being created.
      const std::string path = directory_ / "log/" + name;
      auto file = disk_->Open(path);
      AlignedBuffer whole((*file)->size());
      whole.Resize((*file)->size());
      ASSERT_TRUE((*file)->Read(0, whole.size(), whole.data()).ok());
      for (size_t at = kBlockBytes; at < whole.size(); at += kBlockBytes) {
        auto header = BatchHeader::Decode(whole.view().substr(at));
        if (!header.ok() || header->first_lsn != lsn) continue;
        const size_t block = in_header ? 0 : at;
        whole.data()[block + offset] = with;
        ASSERT_TRUE((*file)->WriteNow(block, whole.view().substr(block, kBlockBytes)).ok());
      }
    }
  }

  const TemporaryDirectory directory_{"log"};
  EventLoop loop_;
  std::unique_ptr<PosixDisk> disk_;
  std::unique_ptr<SegmentLog> log_;
};

TEST_F(SegmentLogTest, SurvivesReopenAcrossSegments) {
  for (int i = 0; i < 30; ++i) Append(100 + i * 300);
  Append(100'000);  // This is larger than a segment.
  Append(10);
  const LogTail tail = log_->tail();
  const size_t batches = log_->index().size();
  Reopen();
  EXPECT_EQ(log_->tail(), tail);
  EXPECT_EQ(log_->index().size(), batches);
  EXPECT_FALSE(log_->corrupt_at_tail());
  std::string bytes;
  ASSERT_TRUE(log_->Read(kFirstLogLsn, kMaxLsn, 1 << 30, &bytes).ok());
  size_t found = 0;
  for (std::string_view rest = bytes; !rest.empty(); ++found) {
    auto batch = BatchView::Parse(rest);
    ASSERT_TRUE(batch.ok()) << batch.status();
    rest.remove_prefix(batch->bytes().size());
  }
  EXPECT_EQ(found, batches);
  Append(10);
}

TEST_F(SegmentLogTest, EpochOpeningTruncatesTheOldTailDurably) {
  for (int i = 0; i < 3; ++i) Append(10);
  const LogTail kept = log_->tail();
  for (int i = 0; i < 12; ++i) Append(10);  // This reaches into a second segment.
  log_->TruncateTo(kept.end);
  EXPECT_EQ(log_->tail(), kept);
  Append(10, Epoch(2), 1 << 20);
  Append(10, Epoch(2));
  const LogTail tail = log_->tail();
  EXPECT_EQ(tail.end, kept.end + (1 << 20) + 2 * kBlockBytes);
  Reopen();
  EXPECT_EQ(log_->tail(), tail);
  EXPECT_EQ(log_->index().size(), 5u);
}

TEST_F(SegmentLogTest, AFailedOpeningDoesNotHideTheKeptLog) {
  Append(10);
  const LogTail kept = log_->tail();
  Append(10);
  const LogTail longer = log_->tail();
  // Epoch 2 opens after the first batch. Then epoch 3 restores the second batch and opens after it.
  log_->TruncateTo(kept.end);
  Append(10, Epoch(2), 1 << 20);
  log_->TruncateTo(kept.end);
  Append(10);
  EXPECT_EQ(log_->tail().end, longer.end);
  const Lsn checkpointed = log_->tail().end;
  Append(10, Epoch(3), 2 << 20);
  const LogTail tail = log_->tail();
  Reopen();
  EXPECT_EQ(log_->tail(), tail);
  EXPECT_EQ(log_->index().size(), 3u);
  Reopen(checkpointed);
  EXPECT_EQ(log_->tail(), tail);
}

TEST_F(SegmentLogTest, TheLogAgreesWithTheBase) {
  Append(10);
  const LogTail kept = log_->tail();
  Append(10);
  const LogTail longer = log_->tail();
  log_->TruncateTo(kept.end);
  Append(10, Epoch(2), 1 << 20);
  // The base store contains the second batch, so the opening of epoch 2, which annuls that batch,
  // cannot be part of the log.
  Reopen(longer.end);
  EXPECT_EQ(log_->tail(), longer);
}

TEST_F(SegmentLogTest, TornOrCorruptTailIsReported) {
  for (int i = 0; i < 4; ++i) Append(10);
  const Lsn last = log_->tail().last_lsn;
  CorruptByte(last, 'x');
  Reopen();
  EXPECT_EQ(log_->tail().end, last);
  EXPECT_TRUE(log_->corrupt_at_tail());
  Append(10);  // The position may be written again, because it was never reported as durable.
  Reopen();
  EXPECT_FALSE(log_->corrupt_at_tail());
}

TEST_F(SegmentLogTest, ALastBatchWithACorruptHeaderIsReported) {
  for (int i = 0; i < 4; ++i) Append(10);
  const Lsn last = log_->tail().last_lsn;
  // The offsets of the magic, version, volume, position and length.
  for (const size_t at : {3, 9, 20, 45, 90}) {
    CorruptByte(last, 'x', at);
    Reopen();
    EXPECT_EQ(log_->tail().end, last) << at;
    EXPECT_TRUE(log_->corrupt_at_tail()) << at;
    Append(10);
  }
}

/// A file with a corrupt header must not be treated as empty, because its batches were
/// acknowledged.
TEST_F(SegmentLogTest, ACorruptSegmentHeaderDoesNotEndTheLog) {
  for (int i = 0; i < 4; ++i) Append(10);
  const LogTail tail = log_->tail();
  CorruptByte(tail.last_lsn, 'x', 30, true);
  Reopen();
  EXPECT_EQ(log_->tail(), tail);
  EXPECT_FALSE(log_->corrupt_at_tail());
  CorruptByte(kFirstLogLsn, 'x');
  Reopen();
  EXPECT_EQ(log_->tail().end, kFirstLogLsn);
  EXPECT_TRUE(log_->corrupt_at_tail());
}

TEST_F(SegmentLogTest, CorruptionInTheMiddleIsNotTreatedAsTheEnd) {
  for (int i = 0; i < 20; ++i) Append(10);
  CorruptByte(kFirstLogLsn + 2 * kBlockBytes, 'x');
  Reopen();
  EXPECT_EQ(log_->tail().end, kFirstLogLsn + 2 * kBlockBytes);
  EXPECT_TRUE(log_->corrupt_at_tail());
  Append(10);
}

TEST_F(SegmentLogTest, RecyclesFilesAndReadsOnlyFromStart) {
  for (int i = 0; i < 20; ++i) Append(10);
  const uint64_t before = log_->bytes_on_disk();
  const Lsn keep = log_->tail().last_lsn;
  log_->RecycleBefore(keep);
  EXPECT_GT(log_->start(), kFirstLogLsn);
  EXPECT_LE(log_->start(), keep);
  std::string bytes;
  EXPECT_EQ(log_->Read(kFirstLogLsn, kMaxLsn, 1 << 20, &bytes).code(), StatusCode::kOutOfRange);
  for (int i = 0; i < 20; ++i) Append(10);
  EXPECT_LE(log_->bytes_on_disk(), before + (64 << 10));
  const LogTail tail = log_->tail();
  Reopen(keep);
  EXPECT_EQ(log_->tail(), tail);
}

/// A copy is detached and attached again before its disk has removed the recycled files. Batches
/// written to those files would be deleted with them.
TEST_F(SegmentLogTest, AFileThatIsStillBeingRemovedIsNotWrittenTo) {
  LateRemovals late(*disk_);
  const auto reopen = [&](Lsn needed_from) {
    log_.reset();
    log_ = std::move(*SegmentLog::Open(late, directory_ / "log", kVolume,
                                       {.segment_bytes = 32 << 10, .max_spare_segments = 2},
                                       needed_from));
  };
  reopen(Lsn());
  for (int i = 0; i < 50; ++i) Append(10);
  const Lsn keep = log_->tail().last_lsn;
  log_->RecycleBefore(keep);
  for (int i = 0; i < 20; ++i) Append(10);  // These fill the spare files.
  reopen(keep);
  log_->RecycleBefore(keep);
  for (int i = 0; i < 20; ++i) Append(10);
  const LogTail tail = log_->tail();
  EXPECT_GT(late.RemoveNow(), 2u);
  Reopen(keep);
  EXPECT_EQ(log_->tail(), tail);
  std::string bytes;
  EXPECT_TRUE(log_->Read(log_->start(), tail.end, 1 << 20, &bytes).ok());
}

/// An operator deletes old segments to free space.
TEST_F(SegmentLogTest, DeletedSegmentsAreNotReused) {
  for (int i = 0; i < 50; ++i) Append(10);
  const Lsn keep = log_->tail().last_lsn;
  auto names = *disk_->List(directory_ / "log");
  std::ranges::sort(names);
  for (int i = 0; i < 3; ++i) ASSERT_TRUE(disk_->Remove(directory_ / "log/" + names[i]).ok());
  log_->RecycleBefore(keep);
  for (int i = 0; i < 50; ++i) Append(10);
  const LogTail tail = log_->tail();
  Reopen(keep);
  EXPECT_EQ(log_->tail(), tail);
}

TEST_F(SegmentLogTest, RecycledSegmentsClearAFullDiskError) {
  FillingDisk disk(*disk_);
  log_ = std::move(
      *SegmentLog::Open(disk, directory_ / "new", kVolume, {.segment_bytes = 32 << 10}, Lsn()));
  for (int i = 0; i < 50; ++i) Append(10);
  disk.full = true;
  const auto timer = loop_.Every(1'000, [&] {
    log_->MakeRoom(1 << 30);
    if (!log_->room().ok()) loop_.Stop();
  });
  loop_.Run();
  ASSERT_TRUE(absl::IsResourceExhausted(log_->room())) << log_->room();

  log_->RecycleBefore(log_->tail().last_lsn);
  log_->Retry();
  EXPECT_TRUE(log_->room().ok()) << log_->room();
  log_.reset();
}

/// Neither the first commits nor the following ones should have to wait for a large file.
TEST_F(SegmentLogTest, ANewLogStartsWithSmallFiles) {
  CountedFiles disk(*disk_);
  log_ = std::move(
      *SegmentLog::Open(disk, directory_ / "new", kVolume, {.segment_bytes = 16 << 20}, Lsn()));
  for (int i = 0; i < 30; ++i) Append(1'000'000);
  EXPECT_EQ(disk.mib, (std::vector<uint64_t>{2, 4, 8, 16, 16}));
  log_.reset();
}

TEST_F(SegmentLogTest, RepeatedFailoversUseSmallFiles) {
  CountedFiles disk(*disk_);
  log_ = std::move(
      *SegmentLog::Open(disk, directory_ / "new", kVolume, {.segment_bytes = 16 << 20}, Lsn()));
  Append(10);
  for (uint64_t epoch = 2; epoch <= 4; ++epoch) Append(10, Epoch(epoch), /*annul=*/1 << 20);
  disk.WaitForFiles(loop_);
  EXPECT_EQ(disk.mib, (std::vector<uint64_t>{2, 4, 4, 4, 4}));
  log_.reset();
}

TEST_F(SegmentLogTest, AReservedSpareIsNotReplacedWhileSpaceIsLow) {
  CountedFiles disk(*disk_);
  const SegmentLogOptions options{.segment_bytes = 2 << 20, .bulk_batch_bytes = 64 << 10};
  log_ = std::move(*SegmentLog::Open(disk, directory_ / "log2", kVolume, options, Lsn()));
  for (int i = 0; i < 7; ++i) Append(600'000);
  disk.WaitForFiles(loop_);
  const size_t files = disk.mib.size();

  log_->SetLowOnSpace(true);
  for (int i = 0; i < 30; ++i) Append(10);
  log_->Retry();
  EXPECT_EQ(disk.mib.size(), files);
  log_->SetLowOnSpace(false);
  log_->Retry();
  EXPECT_EQ(disk.mib.size(), files + 1);
  disk.WaitForFiles(loop_);
  log_.reset();
}

TEST_F(SegmentLogTest, FilesAreFilledWithZerosOnlyForSmallBatches) {
  CountedFiles disk(*disk_);
  const SegmentLogOptions options{.segment_bytes = 2 << 20, .bulk_batch_bytes = 64 << 10};
  log_ = std::move(*SegmentLog::Open(disk, directory_ / "log2", kVolume, options, Lsn()));
  for (int i = 0; i < 7; ++i) Append(600'000);  // The last one starts the third segment.
  disk.WaitForFiles(loop_);
  EXPECT_EQ(disk.only_reserved, 3u);  // The first file was requested before the first batch.

  // The log leaves the third segment long before it is full, and deletes the reserved spare file.
  const Lsn reserved_start = log_->newest_segment_start();
  for (int i = 0; i < 30; ++i) Append(10);
  disk.WaitForFiles(loop_);
  Append(10);
  disk.WaitForFiles(loop_);
  EXPECT_GT(log_->newest_segment_start(), reserved_start);
  EXPECT_EQ(disk.only_reserved, 3u);
  EXPECT_EQ(log_->bytes_on_disk(), 5 * options.segment_bytes);

  const LogTail tail = log_->tail();
  log_.reset();
  log_ = std::move(*SegmentLog::Open(*disk_, directory_ / "log2", kVolume, options, Lsn()));
  EXPECT_EQ(log_->tail(), tail);
  EXPECT_FALSE(log_->corrupt_at_tail());
}

TEST_F(SegmentLogTest, FilesArePreallocated) {
  CountedFiles disk(*disk_);
  log_ = std::move(
      *SegmentLog::Open(disk, directory_ / "new", kVolume, {.segment_bytes = 4 << 20}, Lsn()));
  const auto timer = loop_.Every(1'000, [&] {
    log_->MakeRoom(9 << 20);
    if (log_->bytes_on_disk() >= 9 << 20) loop_.Stop();
  });
  loop_.Run();
  EXPECT_EQ(disk.mib, (std::vector<uint64_t>{2, 4, 4}));
  log_.reset();
}

/// Acknowledged batches must be retained even while the base store is being rebuilt.
TEST_F(SegmentLogTest, WithoutABaseTheLogIsKeptWhereverItStarts) {
  for (int i = 0; i < 30; ++i) Append(3000);
  const auto names = disk_->List(directory_ / "log");
  ASSERT_TRUE(disk_->Remove(directory_ / "log/" + names->front()).ok());
  Reopen(log_->index().back().prev_end);  // The base store contains the deleted part.
  ASSERT_GT(log_->start(), kFirstLogLsn);
  const LogTail tail = log_->tail();
  const Lsn start = log_->start();
  log_.reset();
  auto log = SegmentLog::Open(*disk_, directory_ / "log", kVolume, {.segment_bytes = 32 << 10},
                              std::nullopt);
  ASSERT_TRUE(log.ok()) << log.status();
  EXPECT_EQ((*log)->tail(), tail);
  EXPECT_EQ((*log)->start(), start);
}

TEST_F(SegmentLogTest, LogBehindTheBaseStartsOver) {
  for (int i = 0; i < 3; ++i) Append(10);
  const Lsn applied = log_->tail().end + (1 << 20);
  Reopen(applied);
  EXPECT_EQ(log_->tail().end, applied);
  EXPECT_EQ(log_->tail().last_lsn, Lsn());
}

/// An annulled range takes no space in a file, so an epoch opening starts a new segment.
TEST_F(SegmentLogTest, AnOpeningIsFoundAgainBehindTheRangeItAnnuls) {
  Append(100);
  Append(100, Epoch(2), 2 * kBlockBytes);
  Append(100, Epoch(2));
  const LogTail tail = log_->tail();
  Reopen();
  EXPECT_EQ(log_->tail(), tail);
  EXPECT_EQ(log_->index().size(), 3u);
}

TEST_F(SegmentLogTest, TheLogBeforeAnOpeningThatNamesNoPredecessorIsKeptForTheBase) {
  Append(100);
  const Lsn applied = log_->tail().end;
  Append(100);
  AppendAfter({.end = log_->tail().end}, 100, Epoch(2), 1 << 20);
  const LogTail tail = log_->tail();
  Reopen(applied);
  EXPECT_EQ(log_->tail(), tail);
  EXPECT_EQ(log_->index().size(), 3u);
}

/// Epoch 2 opened on this copy only, at a high LSN. Epoch 3 then opened at a lower LSN.
TEST_F(SegmentLogTest, AfterARestartTheHighestEpochCountsNotTheLongestLog) {
  Append(100);
  const Lsn kept = log_->tail().end;
  Append(100, Epoch(2), 64 * kBlockBytes);
  while (log_->bytes_on_disk() <
         3 * (32 << 10)) {  // Wait for a spare file, so that the file of epoch 2 is not reused.
    const auto wake = loop_.After(1000, [this] { loop_.Stop(); });
    loop_.Run();
  }
  log_->TruncateTo(kept);
  Append(100, Epoch(3), 3 * kBlockBytes);
  const LogTail tail = log_->tail();
  Reopen();
  EXPECT_EQ(log_->tail(), tail);
  EXPECT_EQ(log_->tail().epoch, Epoch(3));
}

TEST_F(SegmentLogTest, AFirstBatchLargerThanTheFirstSegment) {
  log_.reset();
  auto log =
      SegmentLog::Open(*disk_, directory_ / "other", kVolume, {.segment_bytes = 8 << 20}, Lsn());
  ASSERT_TRUE(log.ok()) << log.status();
  log_ = std::move(*log);
  Append(100);
  Append(3 << 20);
  Append(9 << 20);
  Append(100);
  EXPECT_EQ(log_->index().size(), 4u);
}

TEST_F(SegmentLogTest, ABatchThatWaitsForItsSegmentIsNotRead) {
  BatchHeader header;
  const auto batch = Make(log_->tail(), 100, &header);
  log_->Append(batch, header, [&](Status) { loop_.Stop(); });
  ASSERT_EQ(log_->writes_waiting(), 1u);
  const BatchEntry entry = log_->index().back();
  std::string read;
  EXPECT_TRUE(log_->Read(entry.first, entry.end, 1, &read).ok());
  EXPECT_EQ(read, "");
  EXPECT_TRUE(log_->PieceAt(entry.first, entry.end, 1).batches.empty());
  EXPECT_FALSE(log_->Holds(entry));

  loop_.Run();
  EXPECT_TRUE(log_->Holds(entry));
  EXPECT_TRUE(log_->Read(entry.first, entry.end, 1, &read).ok());
  EXPECT_EQ(read.size(), header.unpadded_bytes());
}

TEST_F(SegmentLogTest, RefusesALogOfAnotherVolume) {
  Append(10);
  disk_ = std::make_unique<PosixDisk>(loop_);
  auto other =
      SegmentLog::Open(*disk_, directory_ / "log", Uuid{}, {.segment_bytes = 32 << 10}, Lsn());
  EXPECT_EQ(other.status().code(), StatusCode::kFailedPrecondition);
  log_.reset();
}

TEST_F(SegmentLogTest, CorruptionIsFoundAndRepaired) {
  for (int i = 0; i < 12; ++i) Append(2'000);
  const BatchEntry lost = log_->index()[5];
  std::string batch;
  ASSERT_TRUE(log_->Read(lost.first, lost.end, 1, &batch).ok());
  const auto corruption = [&] {
    LogCorruption all;
    for (Lsn at;;) {
      const LogPiece piece = log_->PieceAt(at, kMaxLsn, 10'000);
      if (piece.batches.empty()) return all;
      const LogCorruption found = FindCorruption(piece);
      all.header |= found.header;
      all.batches.insert(all.batches.end(), found.batches.begin(), found.batches.end());
      at = piece.batches.back().end;
    }
  };
  EXPECT_FALSE(corruption().header);
  EXPECT_TRUE(corruption().batches.empty());
  CorruptByte(lost.first, 'x');
  std::string before;
  EXPECT_TRUE(log_->Read(kFirstLogLsn, kMaxLsn, 1 << 20, &before).ok());
  EXPECT_EQ(before.size(), 5 * batch.size());
  std::string none;
  EXPECT_EQ(log_->Read(lost.first, kMaxLsn, 1 << 20, &none).code(), StatusCode::kDataLoss);
  const LogPiece piece = log_->PieceAt(lost.first, lost.end, 1);
  ASSERT_EQ(piece.batches.size(), 1u);
  ASSERT_TRUE(piece.file->WriteNow(0, std::string(kBlockBytes, 'x')).ok());
  EXPECT_TRUE(corruption().header);
  ASSERT_EQ(corruption().batches.size(), 1u);
  EXPECT_EQ(corruption().batches[0].first, lost.first);

  const auto view = BatchView::Parse(batch);
  auto padded = std::make_shared<AlignedBuffer>(view->header().padded_bytes());
  padded->Append(view->bytes());
  padded->PadToBlock();
  int written = 0;
  const auto done = [&](Status status) {
    EXPECT_TRUE(status.ok()) << status;
    if (++written == 2) loop_.Stop();
  };
  log_->RepairBatch(std::move(padded), lost, done);
  log_->RepairHeader(piece.segment_start, done);
  loop_.Run();
  EXPECT_FALSE(corruption().header);
  EXPECT_TRUE(corruption().batches.empty());
  const LogTail tail = log_->tail();
  Reopen();
  EXPECT_EQ(log_->tail(), tail);
}

}  // namespace
}  // namespace sixfold::storage
