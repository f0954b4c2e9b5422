#include "storage/files/volume_files.h"

#include <gtest/gtest.h>

#include <atomic>
#include <future>
#include <thread>

#include "core/base/disk/temporary_directory.h"
#include "storage/client/in_process_volume.h"

namespace sixfold::storage::files {
namespace {

FileClass ClassifyByName(std::string_view path) {
  if (path.starts_with("table")) return {FileKind::kTable};
  if (path.starts_with("log")) return {FileKind::kLog};
  return {.is_local = path.starts_with("local")};
}

class VolumeFilesTest : public testing::Test {
 protected:
  VolumeFilesTest() { Reload(); }

  /// Loses the changes that were not submitted, as a crash would.
  void Reload() {
    files_.reset();
    ASSERT_TRUE(volume_->WaitApplied(volume_->durable(), 10'000'000));
    files_ = *VolumeFiles::Load(
        *volume_, *volume_, volume_->durable(),
        {.files = {ClassifyByName, [this] { return is_space_short_; }, local_.path()},
         .on_failure = [this](const Status&) { failure_.set_value(); }});
  }

  std::future<Status> StartSync() {
    const auto done = std::make_shared<std::promise<Status>>();
    files_->Sync([done](const Status& status) { done->set_value(status); });
    return done->get_future();
  }
  void SyncAndReload() {
    ASSERT_EQ(StartSync().get(), OkStatus());
    Reload();
  }

  FileId Create(std::string_view name, std::string_view bytes = "", FileId directory = kRootId) {
    const FileId id = files_->CreateFile(directory, name, 0600)->id;
    EXPECT_TRUE(files_->Write(id, 0, bytes).ok());
    return id;
  }
  std::string Contents(FileId id) {
    std::string bytes(1 << 20, '?');
    return bytes.substr(0, files_->Read(id, 0, bytes).value());
  }
  std::string Names(FileId directory = kRootId) {
    std::string names;
    const auto entries = files_->List(directory);
    for (const FileInfo& entry : *entries) names += entry.name + " ";
    return names;
  }
  /// Counts the rows whose keys start with `prefix`, and that were written after `after`.
  size_t CountRows(std::string prefix, Lsn after = Lsn()) {
    const auto view = *volume_->OpenView(volume_->Progress().applied);
    const auto cursor = view->NewCursor(prefix, prefix + "\xff");
    size_t count = 0;
    for (Status s = cursor->SeekForward(prefix); s.ok() && cursor->Valid(); s = cursor->Next())
      count += cursor->row().lsn > after;
    return count;
  }

  const std::string page_ = std::string(kPageBytes, 'p');
  TemporaryDirectory local_{"files"};
  std::promise<void> failure_;
  bool is_space_short_ = false;
  std::unique_ptr<InProcessVolume> volume_ = *InProcessVolume::Create();
  std::unique_ptr<VolumeFiles> files_;
};

TEST_F(VolumeFilesTest, KeepsSyncedFilesAndLosesOthers) {
  const FileId directory = files_->CreateDirectory(kRootId, "d", 0700)->id;
  const FileId id = Create("f", "hello", directory);
  ASSERT_TRUE(files_->Write(id, 20'000, "end").ok());
  SyncAndReload();
  Create("lost");
  volume_->Checkpoint();
  Reload();
  EXPECT_EQ(Names(), "d ");
  EXPECT_EQ(Contents(files_->Lookup(directory, "f")->id), "hello" + std::string(19'995, 0) + "end");
  EXPECT_GT(Create("next"), id);
}

TEST_F(VolumeFilesTest, LoadsBeforeTheRecordsOfTheNewEpochAreApplied) {
  /// A writer that has logged a record of its own, such as a membership, since its recovery.
  struct AdvancedWriter final : VolumeWriter {
    explicit AdvancedWriter(VolumeWriter& volume) : volume(volume) {}
    void Commit(const CommitRequest& request, CommitCallback done) override {
      volume.Commit(request, std::move(done));
    }
    Lsn durable() const override { return volume.durable() + 4096; }
    Epoch epoch() const override { return volume.epoch(); }
    bool fenced() const override { return false; }
    bool writable() const override { return true; }
    VolumeWriter& volume;
  } writer(*volume_);
  Create("f");
  SyncAndReload();
  files_ = *VolumeFiles::Load(*volume_, writer, volume_->durable(), {.files = {ClassifyByName}});
  EXPECT_EQ(Names(), "f ");
  files_.reset();
}

TEST_F(VolumeFilesTest, ReadsZerosWhereAFileWasCut) {
  const FileId id = Create("f", page_ + page_);
  ASSERT_EQ(files_->Resize(id, 3), OkStatus());
  ASSERT_EQ(files_->Resize(id, 10'000), OkStatus());
  SyncAndReload();
  EXPECT_EQ(Contents(id), "ppp" + std::string(9'997, 0));
}

TEST_F(VolumeFilesTest, RefusesImpossibleChanges) {
  const FileId directory = files_->CreateDirectory(kRootId, "d", 0700)->id;
  const FileId id = Create("f", "", directory);
  EXPECT_TRUE(absl::IsFailedPrecondition(files_->Remove(kRootId, "d")));
  EXPECT_TRUE(absl::IsAlreadyExists(files_->CreateFile(directory, "f", 0600).status()));
  EXPECT_TRUE(absl::IsNotFound(files_->CreateFile(id, "g", 0600).status()));
  EXPECT_TRUE(absl::IsInvalidArgument(files_->Rename(directory, "f", kRootId, "local")));
  EXPECT_TRUE(absl::IsOutOfRange(files_->Write(id, UINT64_MAX, "xy").status()));
  EXPECT_TRUE(absl::IsOutOfRange(files_->Resize(id, kMaxFileBytes + 1)));
  EXPECT_EQ(Names(directory), "f ");
}

TEST_F(VolumeFilesTest, StoresASplitPageOnlyWhenItIsComplete) {
  const FileId id = Create("table", page_);
  const std::string changed(kPageBytes, 'c');
  for (const uint64_t offset : {size_t{0}, kPageBytes})
    ASSERT_TRUE(files_->Write(id, offset, changed.substr(0, 100)).ok());
  EXPECT_EQ(Contents(id), changed.substr(0, 100) + page_.substr(100) + changed.substr(0, 100));
  ASSERT_TRUE(files_->Write(id, kPageBytes + 100, changed.substr(100)).ok());
  SyncAndReload();
  EXPECT_EQ(Contents(id), page_ + changed);
}

TEST_F(VolumeFilesTest, StoresOnlyTheChangedBlocksOfALog) {
  const FileId id = Create("log", page_);
  ASSERT_EQ(StartSync().get(), OkStatus());
  const Lsn before = volume_->durable();
  const std::string changed = std::string(page_).replace(3'000, 1, "x");
  ASSERT_TRUE(files_->Write(id, 0, changed).ok());
  SyncAndReload();
  EXPECT_EQ(CountRows("~l", before), 1u);
  EXPECT_EQ(Contents(id), changed);
}

TEST_F(VolumeFilesTest, RewritesALogAfterItWasCut) {
  const FileId id = Create("log", page_);
  ASSERT_EQ(files_->Resize(id, 0), OkStatus());
  ASSERT_TRUE(files_->Write(id, 0, page_).ok());
  SyncAndReload();
  EXPECT_EQ(Contents(id), page_);
}

TEST_F(VolumeFilesTest, DeletesARemovedFileAfterItsLastUse) {
  const FileId released = Create("a", page_), abandoned = Create("b", page_);
  Create("c", "replaced");
  Create("d", "kept");
  for (const FileId id : {released, abandoned}) ASSERT_TRUE(files_->Open(id).ok());
  for (const char* name : {"a", "b"}) ASSERT_EQ(files_->Remove(kRootId, name), OkStatus());
  ASSERT_EQ(files_->Rename(kRootId, "d", kRootId, "c"), OkStatus());
  EXPECT_EQ(Contents(released), page_);
  files_->Release(released);
  SyncAndReload();
  EXPECT_EQ(CountRows("~b"), 2u);
  SyncAndReload();
  EXPECT_EQ(CountRows("~b"), 1u);
  EXPECT_EQ(CountRows("~f"), 1u);
  EXPECT_EQ(Contents(files_->Lookup(kRootId, "c")->id), "kept");
}

TEST_F(VolumeFilesTest, KeepsLocalFilesOutOfTheVolume) {
  const FileId directory = files_->CreateDirectory(kRootId, "local", 0700)->id;
  const FileId id = Create("f", "secret", directory);
  EXPECT_EQ(Contents(id), "secret");
  EXPECT_EQ(files_->Stat(id)->size, 6u);
  SyncAndReload();
  EXPECT_EQ(Names(), "");
  EXPECT_EQ(CountRows("~"), 0u);
}

TEST_F(VolumeFilesTest, StopsOnlyTablesFromGrowingWhileSpaceIsShort) {
  is_space_short_ = true;
  const FileId table = Create("table", std::string(kSmallTableBytes, 'x')), log = Create("log");
  is_space_short_ = false;
  ASSERT_TRUE(files_->Write(table, kSmallTableBytes, "part").ok());
  is_space_short_ = true;
  EXPECT_TRUE(files_->Write(table, kSmallTableBytes + 4, page_.substr(4)).ok());
  const uint64_t end = kSmallTableBytes + kPageBytes;
  EXPECT_TRUE(absl::IsResourceExhausted(files_->Write(table, end, page_).status()));
  EXPECT_TRUE(absl::IsResourceExhausted(files_->Resize(table, end + kPageBytes)));
  EXPECT_TRUE(files_->Write(table, 0, page_).ok());
  EXPECT_TRUE(files_->Write(log, end, page_).ok());
  EXPECT_EQ(files_->Resize(table, 0), OkStatus());
}

TEST_F(VolumeFilesTest, HoldsChangesBackWhileManyAreUndecided) {
  const FileId id = Create("log");
  volume_->Pause(true);
  ASSERT_TRUE(files_->Write(id, 0, std::string(2 << 20, 'x')).ok());
  std::promise<Status> room;
  files_->AwaitRoom([&](const Status& status) { room.set_value(status); });
  auto answer = room.get_future(), sync = StartSync();
  EXPECT_EQ(answer.wait_for(std::chrono::seconds(0)), std::future_status::timeout);
  EXPECT_EQ(sync.wait_for(std::chrono::seconds(0)), std::future_status::timeout);
  volume_->Pause(false);
  EXPECT_EQ(answer.get(), OkStatus());
  EXPECT_EQ(sync.get(), OkStatus());
}

TEST_F(VolumeFilesTest, AnswersNoSyncAfterAFailedCommitUntilItIsClosed) {
  volume_->SetOutcome(CommitOutcome::kUnknown);
  Create("f", "x");
  auto first = StartSync();
  failure_.get_future().wait();
  auto second = StartSync();
  EXPECT_EQ(first.wait_for(std::chrono::seconds(0)), std::future_status::timeout);
  EXPECT_EQ(second.wait_for(std::chrono::seconds(0)), std::future_status::timeout);
  files_->Close();
  EXPECT_TRUE(absl::IsAborted(first.get()));
  EXPECT_TRUE(absl::IsAborted(second.get()));
}

TEST_F(VolumeFilesTest, FormatRemovesAnUnfinishedInitialization) {
  Create("f", page_, files_->CreateDirectory(kRootId, "d", 0700)->id);
  SyncAndReload();
  EXPECT_FALSE(files_->initialized());
  files_->PutRow("label", "text");
  files_->Format();
  files_->MarkInitialized();
  SyncAndReload();
  EXPECT_TRUE(files_->initialized());
  EXPECT_EQ(CountRows("~b") + CountRows("~f"), 0u);
  EXPECT_EQ(CountRows("label"), 1u);
}

TEST_F(VolumeFilesTest, ThreadsReadTheirOwnWrites) {
  volume_->CheckpointEvery(50);
  std::vector<std::jthread> threads;
  for (const char* name : {"table1", "table2", "log", "local"}) {
    threads.emplace_back([this, id = Create(name)] {
      for (int i = 0; i < 200; ++i) {
        const std::string written(kPageBytes, static_cast<char>(i));
        ASSERT_TRUE(files_->Write(id, 0, written).ok());
        ASSERT_EQ(i % 2 == 0 ? StartSync().get() : OkStatus(), OkStatus());
        files_->Poll(0);
        std::string read(kPageBytes, '?');
        while (absl::IsUnavailable(files_->Read(id, 0, read).status())) continue;
        ASSERT_EQ(read, written);
      }
    });
  }
}

TEST(FileRows, RejectsMalformedRows) {
  char block[kPageBytes];
  const std::string compressed = EncodeBlock(std::string(kPageBytes, 'x'));
  EXPECT_LT(compressed.size(), 100u);
  EXPECT_TRUE(absl::IsDataLoss(DecodeBlock(compressed.substr(0, compressed.size() - 1), block)));
  EXPECT_TRUE(absl::IsDataLoss(DecodeBlock(compressed, std::span(block, kLogBlockBytes))));
  EXPECT_TRUE(absl::IsDataLoss(DecodeBlock(std::string(kPageBytes + 2, 0), block)));
  const FileInfo file{FileId(2), kRootId, "name"};
  EXPECT_TRUE(DecodeFile(FileKey(file.id), EncodeFile(file)).ok());
  EXPECT_TRUE(absl::IsDataLoss(DecodeFile("~f", EncodeFile(file)).status()));
  EXPECT_TRUE(absl::IsDataLoss(DecodeFile(FileKey(file.id), "\x09\1\1\1n").status()));
  EXPECT_TRUE(absl::IsDataLoss(DecodeState("\1").status()));
  EXPECT_TRUE(absl::IsFailedPrecondition(DecodeState("\2\2\1").status()));
}

}  // namespace
}  // namespace sixfold::storage::files
