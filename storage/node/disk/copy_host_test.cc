// Tests that promises, membership records and batches are on disk before they are acknowledged.
#include "storage/node/disk/copy_host.h"

#include <gtest/gtest.h>

#include <optional>

#include "core/base/disk/forwarding_disk.h"
#include "core/base/disk/posix_disk.h"
#include "core/base/disk/temporary_directory.h"
#include "test/lib/test_uuids.h"

namespace sixfold::storage {
namespace {

const Uuid kRival = *Uuid::Parse("bbbbbbbb-0000-4000-8000-000000000001");

/// Delays writes to files whose path contains `held` until Release() is called.
class HeldDisk final : public ForwardingDisk {
 public:
  explicit HeldDisk(EventLoop& loop) : ForwardingDisk(disk_), loop_(loop), disk_(loop) {}

  std::string held;
  Status fails;    // The result of the delayed writes.
  Status no_room;  // The result of creating a file.
  size_t waiting() const { return waiting_.size(); }
  void Release() {
    held.clear();
    for (auto& write : std::exchange(waiting_, {})) write();
    Flush();
  }

  StatusOr<std::unique_ptr<File>> Open(const std::string& path) override {
    ASSIGN_OR_RETURN(auto file, disk_.Open(path));
    return Wrap(path, std::move(file));
  }
  StatusOr<std::unique_ptr<File>> CreateZeroed(const std::string& path, uint64_t bytes) override {
    ASSIGN_OR_RETURN(auto file, disk_.CreateZeroed(path, bytes));
    return Wrap(path, std::move(file));
  }
  void CreateZeroedInBackground(const std::string& path, uint64_t bytes, OpenDone done) override {
    if (!no_room.ok()) return loop_.Post([done = std::move(done), why = no_room] { done(why); });
    disk_.CreateZeroedInBackground(path, bytes, [this, path, done = std::move(done)](auto file) {
      if (!file.ok()) return done(file.status());
      done(Wrap(path, std::move(*file)));
    });
  }

 private:
  class HeldFile final : public File {
   public:
    HeldFile(HeldDisk& disk, std::string path, std::unique_ptr<File> file)
        : disk_(disk), path_(std::move(path)), file_(std::move(file)) {}
    void SubmitWrite(uint64_t offset, std::string_view bytes, Done done) override {
      if (disk_.held.empty() || !path_.contains(disk_.held))
        return file_->SubmitWrite(offset, bytes, std::move(done));
      disk_.waiting_.push_back([this, offset, bytes, done = std::move(done)]() mutable {
        if (!disk_.fails.ok()) return done(disk_.fails);
        file_->SubmitWrite(offset, bytes, std::move(done));
      });
    }
    Status WriteNow(uint64_t offset, std::string_view bytes) override {
      return file_->WriteNow(offset, bytes);
    }
    Status Read(uint64_t offset, size_t bytes, char* out) override {
      return file_->Read(offset, bytes, out);
    }
    uint64_t size() const override { return file_->size(); }

   private:
    HeldDisk& disk_;
    std::string path_;
    std::unique_ptr<File> file_;
  };
  std::unique_ptr<File> Wrap(const std::string& path, std::unique_ptr<File> file) {
    return std::make_unique<HeldFile>(*this, path, std::move(file));
  }

  EventLoop& loop_;
  PosixDisk disk_;
  std::vector<std::function<void()>> waiting_;
};

class CopyHostTest : public testing::Test {
 protected:
  void SetUp() override {
    std::vector<CopyId> ids;
    for (uint64_t id = 1; id <= kCopies; ++id) ids.emplace_back(id);
    six_ = Membership::Initial(ids);
    ASSERT_TRUE(CopyHost::Format(*disk_, directory_ / "copy", {kVolume, "c", "az-a"}, CopyId(1),
                                 MembershipState::kMember, six_)
                    .ok());
    Reopen();
  }
  void Reopen(Lsn base_applied = Lsn()) {
    host_.reset();
    disk_ = std::make_unique<HeldDisk>(loop_);
    auto host = CopyHost::Open(*disk_, directory_ / "copy", {.segment_bytes = 64 << 10},
                               base_applied, [this] { loop_.Stop(); });
    ASSERT_TRUE(host.ok()) << host.status();
    host_ = std::move(*host);
  }
  void TearDown() override {
    host_.reset();
    disk_.reset();  // Its thread may still be creating a file.
  }

  /// Runs the loop until the condition holds.
  template <typename Condition>
  bool Until(Condition condition) {
    for (int i = 0; i < 2000 && !condition(); ++i) {
      const auto wake = loop_.After(1000, [this] { loop_.Stop(); });
      loop_.Run();
    }
    return condition();
  }
  /// Runs the loop long enough for every write that is not held to finish.
  void Settle() {
    for (int i = 0; i < 50; ++i) {
      const auto wake = loop_.After(1000, [this] { loop_.Stop(); });
      loop_.Run();
    }
  }
  void RequestPromise(int epoch, const Uuid& writer, std::optional<CopyReport>* reply) {
    host_->OnPromise(Epoch(epoch), writer, [reply](CopyReport report) { *reply = report; });
    disk_->Flush();
  }
  void Promise(int epoch) {
    std::optional<CopyReport> reply;
    RequestPromise(epoch, kWriter, &reply);
    ASSERT_TRUE(Until([&] { return reply.has_value(); }));
    ASSERT_TRUE(reply->accepted);
  }
  SharedBatch NextBatch(int epoch, const std::string& record, uint16_t flags) {
    const LogTail tail = host_->state().tail();
    const bool opens = tail.epoch != Epoch(epoch);
    BatchBuilder builder(tail.end + (opens ? 64 * kBlockBytes : 0));
    builder.Append(record);
    BatchHeader header;
    header.flags = static_cast<uint16_t>(flags | (opens ? kBatchOpensEpoch : 0));
    header.volume = kVolume;
    header.epoch = Epoch(epoch);
    tail.Chain(&header);
    auto padded = std::make_shared<AlignedBuffer>(builder.Finish(&header));
    return {header, std::move(padded)};
  }
  CopyState::AppendVerdict Append(int epoch, const std::string& record, uint16_t flags = 0) {
    const auto verdict = host_->OnAppend(Epoch(epoch), NextBatch(epoch, record, flags));
    disk_->Flush();
    return verdict;
  }
  static std::string Row() {
    std::string record;
    EncodeRecord({.txn = TxnId(1), .epoch = Epoch(1)},
                 std::vector<Mutation>{{MutationKind::kPut, "k", "v"}}, {}, &record);
    return record;
  }

  EventLoop loop_;
  std::unique_ptr<HeldDisk> disk_ = std::make_unique<HeldDisk>(loop_);
  const TemporaryDirectory directory_{"host"};
  Membership six_;
  std::unique_ptr<CopyHost> host_;
};

TEST_F(CopyHostTest, APromiseIsOnDiskBeforeItsReply) {
  disk_->held = "superblock";
  std::optional<CopyReport> reply;
  RequestPromise(1, kWriter, &reply);
  EXPECT_EQ(disk_->waiting(), 1u);
  Settle();
  EXPECT_FALSE(reply.has_value());
  disk_->Release();
  ASSERT_TRUE(Until([&] { return reply.has_value(); }));
  EXPECT_TRUE(reply->accepted);
  const auto found = CopyHost::Peek(*disk_, directory_ / "copy");
  EXPECT_EQ(found->promised, Epoch(1));
  EXPECT_EQ(found->writer, kWriter);
}

TEST_F(CopyHostTest, ACheckpointProvesThatItsBatchesAreDurable) {
  Promise(1);
  Append(1, Row());
  Append(1, Row());
  const Lsn complete = host_->state().tail().end;
  Append(1, Row());
  const Lsn interrupted = host_->state().tail().end;
  Append(1, Row());
  const Lsn end = host_->state().tail().end;
  ASSERT_TRUE(Until([&] { return host_->state().durable() == end; }));

  Reopen();
  EXPECT_EQ(host_->state().applicable(), kFirstLogLsn);
  Reopen(complete);
  EXPECT_EQ(host_->state().applicable(), complete);
  host_->state().OnCheckpointFound(interrupted);
  EXPECT_EQ(host_->state().applicable(), interrupted);
  // A checkpoint that ends beyond this log says nothing about it.
  host_->state().OnCheckpointFound(end + kBlockBytes);
  EXPECT_EQ(host_->state().applicable(), interrupted);
}

/// The base store was checkpointed from the log of another copy, in which a commit ends at the same
/// LSN as the failed opening in this log.
TEST_F(CopyHostTest, AFailedOpeningIsNotTakenForTheBatchOfACheckpoint) {
  Promise(1);
  Append(1, Row());
  const SharedBatch missed_commit = NextBatch(1, Row(), 0);
  Promise(2);
  Append(2, Row());
  const Lsn checkpointed = host_->state().tail().end;
  ASSERT_TRUE(Until([&] { return host_->state().durable() == checkpointed; }));

  Reopen(checkpointed);
  EXPECT_LT(host_->state().applicable(), missed_commit.header.end_lsn);
  EXPECT_EQ(host_->OnPeerBatch(missed_commit, checkpointed),
            CopyState::AppendVerdict::kTruncateThenAppend);
}

TEST_F(CopyHostTest, LogThatMayStillBeAnnulledIsNotRecycled) {
  Promise(1);
  Append(1, Row());
  Promise(2);
  Append(2, Row());
  const Lsn end = host_->state().tail().end;
  ASSERT_TRUE(Until([&] { return host_->state().durable() == end; }));

  host_->RecycleBefore(end);
  EXPECT_EQ(host_->log().start(), kFirstLogLsn);
  host_->OnVdl(Epoch(2), end);
  host_->RecycleBefore(end);
  EXPECT_GT(host_->log().start(), kFirstLogLsn);
}

TEST_F(CopyHostTest, TheLogExtentRecordsAnOpeningThatIsAlreadyCheckpointed) {
  Promise(1);
  Append(1, Row());
  const Lsn opened = host_->state().tail().end;
  ASSERT_TRUE(Until([&] { return host_->state().durable() == opened; }));
  host_->OnVdl(Epoch(1), opened);
  host_->set_base_applied(opened);
  host_->RecordLogExtent();
  disk_->Flush();
  ASSERT_TRUE(Until([&] { return host_->idle(); }));

  Reopen(opened);
  EXPECT_EQ(host_->superblock().log_extent, opened);
  EXPECT_EQ(host_->state().applicable(), opened);
}

TEST_F(CopyHostTest, ARefusalNamesAPromiseThatIsStillBeingWritten) {
  disk_->held = "superblock";
  std::optional<CopyReport> first, second;
  RequestPromise(1, kRival, &first);
  RequestPromise(1, kWriter, &second);
  ASSERT_TRUE(second.has_value());
  EXPECT_FALSE(second->accepted);
  EXPECT_EQ(second->promised, Epoch(1));
  disk_->Release();
  ASSERT_TRUE(Until([&] { return first.has_value(); }));
}

TEST_F(CopyHostTest, APromiseThatDidNotReachTheDiskIsRefused) {
  disk_->held = "superblock";
  disk_->fails = Unavailable("no disk");
  std::optional<CopyReport> reply;
  RequestPromise(1, kWriter, &reply);
  disk_->Release();
  ASSERT_TRUE(Until([&] { return reply.has_value(); }));
  EXPECT_FALSE(reply->accepted);
  EXPECT_FALSE(host_->health().ok());
}

/// The reply reports the end of the log, which must include the writes of the older epoch.
TEST_F(CopyHostTest, APromiseWaitsForWritesUnderWay) {
  Promise(1);
  disk_->held = "/log/";
  ASSERT_EQ(Append(1, Row()), CopyState::AppendVerdict::kAppend);
  ASSERT_TRUE(Until([&] { return disk_->waiting() > 0; }));
  std::optional<CopyReport> reply;
  RequestPromise(2, kRival, &reply);
  Settle();
  EXPECT_FALSE(reply.has_value());
  disk_->Release();
  ASSERT_TRUE(Until([&] { return reply.has_value(); }));
  EXPECT_TRUE(reply->accepted);
  EXPECT_EQ(reply->tail.epoch, Epoch(1));
  EXPECT_EQ(host_->state().durable(), reply->tail.end);
}

TEST_F(CopyHostTest, ABatchIsAcknowledgedOnceOnDisk) {
  Promise(1);
  disk_->held = "/log/";
  ASSERT_EQ(Append(1, Row()), CopyState::AppendVerdict::kAppend);
  ASSERT_TRUE(Until([&] { return disk_->waiting() > 0; }));
  const Lsn end = host_->state().tail().end;
  EXPECT_LT(host_->state().acknowledged(), end);
  disk_->Release();
  EXPECT_TRUE(Until([&] { return host_->state().acknowledged() == end; }));
}

TEST_F(CopyHostTest, AMembershipRecordIsInTheSuperblockBeforeItIsAcknowledged) {
  Promise(1);
  ASSERT_EQ(Append(1, Row()), CopyState::AppendVerdict::kAppend);
  ASSERT_TRUE(Until([&] { return !host_->state().writes_in_flight(); }));
  const Lsn before = host_->state().acknowledged();
  const Membership changed = *six_.Replacing(CopyId(6), CopyId(7));
  std::string record;
  EncodeControlRecord({.kind = RecordKind::kMembership, .epoch = Epoch(1)}, changed.Encode(),
                      &record);
  disk_->held = "superblock";
  ASSERT_EQ(Append(1, record, kBatchMembership), CopyState::AppendVerdict::kAppend);
  Settle();
  EXPECT_FALSE(host_->state().acknowledged() > before);
  disk_->Release();
  ASSERT_TRUE(Until([&] { return host_->state().acknowledged() > before; }));
  const auto found = CopyHost::Peek(*disk_, directory_ / "copy");
  EXPECT_EQ(*Membership::Decode(found->membership), changed);
}

TEST_F(CopyHostTest, AMembershipRecordFromAPeerDoesNotUndoAPromiseThatIsBeingWritten) {
  Promise(1);
  ASSERT_EQ(Append(1, Row()), CopyState::AppendVerdict::kAppend);
  ASSERT_TRUE(Until([&] { return !host_->state().writes_in_flight(); }));
  disk_->held = "superblock";
  std::optional<CopyReport> reply;
  RequestPromise(2, kRival, &reply);

  const Membership changed = *six_.Replacing(CopyId(6), CopyId(7));
  std::string record;
  EncodeControlRecord({.kind = RecordKind::kMembership, .epoch = Epoch(1)}, changed.Encode(),
                      &record);
  const SharedBatch batch = NextBatch(1, record, kBatchMembership);
  ASSERT_EQ(host_->OnPeerBatch(batch, batch.header.end_lsn), CopyState::AppendVerdict::kAppend);
  disk_->Release();
  ASSERT_TRUE(Until([&] { return host_->idle(); }));

  EXPECT_TRUE(reply->accepted);
  const auto found = CopyHost::Peek(*disk_, directory_ / "copy");
  EXPECT_EQ(found->promised, Epoch(2));
  EXPECT_EQ(*Membership::Decode(found->membership), changed);
}

/// The base store may have been fed from the sibling's log, and so be ahead of a slow disk's own
/// log.
TEST_F(CopyHostTest, LogThatIsBeingWrittenIsNotRecycled) {
  Promise(1);
  disk_->held = "/log/";
  for (int i = 0; i < 20; ++i)  // This is more than one segment holds.
    ASSERT_EQ(Append(1, Row()), CopyState::AppendVerdict::kAppend);
  ASSERT_TRUE(Until([&] { return host_->log().writes_waiting() == 0; }));
  const Lsn end = host_->state().tail().end;
  host_->OnVdl(Epoch(1), end);
  host_->RecycleBefore(end);
  disk_->Release();
  EXPECT_TRUE(Until([&] { return host_->state().acknowledged() == end; }));
  host_->RecycleBefore(end);
  EXPECT_GT(host_->log().start(), kFirstLogLsn);
}

/// A full disk is not a failure. Batches wait for space, and the copy stays healthy.
TEST_F(CopyHostTest, ACopyWithoutRoomWaitsForIt) {
  Promise(1);
  disk_->no_room = ResourceExhausted("no space left on device");
  for (int i = 0; i < 60; ++i)  // This is more than the preallocated segments hold.
    ASSERT_EQ(Append(1, Row()), CopyState::AppendVerdict::kAppend);
  Settle();
  const Lsn end = host_->state().tail().end;
  EXPECT_LT(host_->state().acknowledged(), end);
  EXPECT_TRUE(host_->health().ok());
  EXPECT_GT(host_->log().writes_waiting(), 0u);
  disk_->no_room = OkStatus();
  host_->log().Retry();  // The daemon does this at every tick.
  EXPECT_TRUE(Until([&] {
    disk_->Flush();
    return host_->state().acknowledged() == end;
  }));
}

/// A full disk must not exhaust the memory. Excess batches are fetched from peers later.
TEST_F(CopyHostTest, TheBacklogOnAFullDiskIsBounded) {
  Promise(1);
  disk_->no_room = ResourceExhausted("no space left on device");
  std::string record;
  const std::string value(48 << 10, 'v');
  EncodeRecord({.txn = TxnId(1), .epoch = Epoch(1)},
               std::vector<Mutation>{{MutationKind::kPut, "k", value}}, {}, &record);
  auto verdict = CopyState::AppendVerdict::kAppend;
  for (int i = 0; i < 4'000 && verdict == CopyState::AppendVerdict::kAppend; ++i)
    verdict = Append(1, record);
  EXPECT_EQ(verdict, CopyState::AppendVerdict::kBackpressure);
  EXPECT_LT(host_->log().unwritten_bytes(), 2 * kMaxAheadBytes + (64 << 10));
  const auto stale = host_->OnAppend(Epoch(0), {});
  EXPECT_EQ(stale, CopyState::AppendVerdict::kFenced);
  disk_->no_room = OkStatus();
  host_->log().Retry();
  EXPECT_TRUE(Until([&] {
    disk_->Flush();
    return host_->log().unwritten_bytes() < 2 * kMaxAheadBytes;
  }));
  EXPECT_EQ(Append(1, record), CopyState::AppendVerdict::kAppend);
}

/// Waiting does not help if a file cannot be created for a reason other than lack of space.
TEST_F(CopyHostTest, ACopyThatCannotCreateFilesFails) {
  Promise(1);
  disk_->no_room = Status(StatusCode::kPermissionDenied, "read-only file system");
  for (int i = 0; i < 60 && host_->health().ok(); ++i) {
    Append(1, Row());
    Settle();
    host_->log().Retry();
  }
  EXPECT_EQ(host_->health().code(), StatusCode::kPermissionDenied);
  EXPECT_TRUE(Until([this] { return host_->idle(); }));
}

TEST_F(CopyHostTest, AFailedWriteTakesTheCopyOffline) {
  Promise(1);
  disk_->held = "/log/";
  disk_->fails = Unavailable("no disk");
  ASSERT_EQ(Append(1, Row()), CopyState::AppendVerdict::kAppend);
  ASSERT_TRUE(Until([&] { return disk_->waiting() > 0; }));
  const Lsn before = host_->state().acknowledged();
  disk_->Release();
  EXPECT_TRUE(Until([&] { return !host_->health().ok(); }));
  EXPECT_EQ(host_->state().acknowledged(), before);
  EXPECT_EQ(Append(1, Row()), CopyState::AppendVerdict::kUnpromised);
}

/// If the copy were reopened too early, its log would be read while an old write is still in
/// flight.
TEST_F(CopyHostTest, AFailedCopyIsNotIdleWhileItsDiskStillWrites) {
  Promise(1);
  disk_->held = "/log/";
  ASSERT_EQ(Append(1, Row()), CopyState::AppendVerdict::kAppend);
  ASSERT_TRUE(Until([&] { return disk_->waiting() > 0; }));
  host_->Fail(Unavailable("its directory is gone"));
  EXPECT_FALSE(host_->idle());
  disk_->Release();
  EXPECT_TRUE(Until([&] { return host_->idle(); }));
}

}  // namespace
}  // namespace sixfold::storage
