#include "storage/files/overlay_files.h"

#include <gtest/gtest.h>

#include <future>
#include <thread>

#include "core/base/disk/temporary_directory.h"
#include "core/base/random.h"
#include "storage/client/in_process_volume.h"
#include "storage/files/volume_files.h"

namespace sixfold::storage::files {
namespace {

FileClass ClassifyOverlayFile(std::string_view path) {
  return {.kind = path.starts_with("log") ? FileKind::kLog : FileKind::kOrdinary,
          .is_forbidden = path == "forbidden"};
}

/// Blocks of the file "table" are equivalent if they have the same first byte.
bool HaveSameFirstByte(std::string_view path, std::string_view one, std::string_view other) {
  return path == "table" && one.front() == other.front();
}

std::string Pages(std::string_view letters) {
  std::string bytes;
  for (const char letter : letters) bytes.append(kPageBytes, letter);
  return bytes;
}

class OverlayFilesTest : public testing::Test {
 protected:
  FileSnapshot Snapshot() {
    std::promise<Status> synced;
    writer_->Sync([&synced](const Status& status) { synced.set_value(status); });
    EXPECT_EQ(synced.get_future().get(), OkStatus());
    EXPECT_TRUE(volume_->WaitApplied(volume_->durable(), 10'000'000));
    return *FileSnapshot::Take(*volume_);
  }
  void StartReader() {
    reader_ = *OverlayFiles::Load(
        Snapshot(), {.classify = ClassifyOverlayFile, .local_directory = overlay_.path()});
  }
  Status Rebase() { return reader_->Rebase(Snapshot(), HaveSameFirstByte); }

  static void Write(FileSystem& files, std::string_view name, uint64_t offset,
                    std::string_view bytes) {
    auto file = files.Lookup(kRootId, name);
    if (!file.ok()) file = files.CreateFile(kRootId, name, 0600);
    ASSERT_TRUE(files.Write(file->id, offset, bytes).ok());
  }
  static void Resize(FileSystem& files, std::string_view name, uint64_t size) {
    ASSERT_EQ(files.Resize(files.Lookup(kRootId, name)->id, size), OkStatus());
  }
  static std::string Contents(FileSystem& files, std::string_view name) {
    const FileInfo file = *files.Lookup(kRootId, name);
    std::string bytes(file.size + 1, '?');
    return bytes.substr(0, files.Read(file.id, 0, bytes).value());
  }

  TemporaryDirectory overlay_{"overlay"};
  std::unique_ptr<InProcessVolume> volume_ = *InProcessVolume::Create();
  std::unique_ptr<VolumeFiles> writer_ = *VolumeFiles::Load(
      *volume_, *volume_, volume_->durable(), {.files = {.classify = ClassifyOverlayFile}});
  std::unique_ptr<OverlayFiles> reader_;
};

TEST_F(OverlayFilesTest, NeitherSideSeesTheChangesOfTheOther) {
  Write(*writer_, "f", 0, "shared");
  StartReader();
  EXPECT_EQ(reader_->OverlayBytes(), 0u);
  Write(*writer_, "f", 0, "WR");
  Write(*reader_, "f", 4, "reader");
  Snapshot();
  volume_->Checkpoint();
  EXPECT_EQ(Contents(*reader_, "f"), "sharreader");
  EXPECT_EQ(Contents(*writer_, "f"), "WRared");
  EXPECT_EQ(reader_->CreateFile(kRootId, "forbidden", 0600).status().code(),
            StatusCode::kPermissionDenied);
}

TEST_F(OverlayFilesTest, TruncatedBytesDoNotReturn) {
  Write(*writer_, "f", 0, Pages("abc"));
  StartReader();
  Resize(*reader_, "f", 3);
  Resize(*reader_, "f", 3 * kPageBytes);
  const std::string expected = "aaa" + std::string(3 * kPageBytes - 3, '\0');
  EXPECT_EQ(Contents(*reader_, "f"), expected);
  ASSERT_EQ(Rebase(), OkStatus());
  EXPECT_EQ(Contents(*reader_, "f"), expected);
}

TEST_F(OverlayFilesTest, RebaseKeepsOldBlocksUntilTheReaderHasTheNewOnes) {
  Write(*writer_, "f", 0, Pages("abc"));
  StartReader();
  Write(*writer_, "f", kPageBytes, Pages("XcY"));
  ASSERT_EQ(Rebase(), OkStatus());
  EXPECT_EQ(Contents(*reader_, "f"), Pages("abc"));
  EXPECT_EQ(reader_->OverlayBytes(), kPageBytes);
  Write(*reader_, "f", kPageBytes, Pages("XcY"));
  ASSERT_EQ(Rebase(), OkStatus());
  EXPECT_EQ(Contents(*reader_, "f"), Pages("aXcY"));
  EXPECT_EQ(reader_->OverlayBytes(), 0u);
}

TEST_F(OverlayFilesTest, RebaseMatchesFilesByPath) {
  for (const char* name : {"replaced", "removed"}) Write(*writer_, name, 0, Pages("ab"));
  StartReader();
  Write(*writer_, "temporary", 0, Pages("aX"));
  ASSERT_EQ(writer_->Rename(kRootId, "temporary", kRootId, "replaced"), OkStatus());
  ASSERT_EQ(writer_->Remove(kRootId, "removed"), OkStatus());
  Write(*writer_, "new", 0, Pages("nn"));
  Write(*reader_, "new", 0, Pages("nn"));
  ASSERT_EQ(Rebase(), OkStatus());
  volume_->Checkpoint();
  for (const char* name : {"replaced", "removed"}) EXPECT_EQ(Contents(*reader_, name), Pages("ab"));
  EXPECT_EQ(Contents(*reader_, "new"), Pages("nn"));
  EXPECT_EQ(reader_->OverlayBytes(), 3 * kPageBytes);
}

TEST_F(OverlayFilesTest, EquivalentBlocksReplaceEachOther) {
  Write(*writer_, "table", 0, Pages("ab"));
  StartReader();
  Write(*writer_, "table", 1, "hint");
  Write(*reader_, "table", kPageBytes + 1, "hint");
  ASSERT_EQ(Rebase(), OkStatus());
  EXPECT_EQ(Contents(*reader_, "table"), Contents(*writer_, "table"));
  EXPECT_EQ(reader_->OverlayBytes(), 0u);
}

TEST_F(OverlayFilesTest, AppendsToALogAreFoundWithoutRowsOfTheirOwn) {
  Write(*writer_, "log", 0, "first");
  Resize(*writer_, "log", kPageBytes);
  StartReader();
  const std::string before = Contents(*reader_, "log");
  Write(*writer_, "log", 5'000, "second");
  const auto view = *Snapshot().OpenView();
  EXPECT_EQ(ReadChangeListEnd(*view)->number, 1u);
  EXPECT_EQ(ReadLogEnds(*view)->at(0).bytes, 5'006u);
  EXPECT_EQ(ReadNewestLogEnds(*view, 5)->at(0).bytes, 5'006u);
  ASSERT_EQ(Rebase(), OkStatus());
  EXPECT_EQ(Contents(*reader_, "log"), before);
}

TEST_F(OverlayFilesTest, LogEndsOmitEmptyAndRemovedFiles) {
  Write(*writer_, "log1", 0, "removed");
  Write(*writer_, "log2", 0, Pages("ab"));
  Write(*writer_, "log3", 0, "short");
  Write(*writer_, "log4", 0, std::string(10, '\0'));
  Write(*writer_, "table", 0, "not a log");
  ASSERT_EQ(writer_->Remove(kRootId, "log1"), OkStatus());
  const auto view = *Snapshot().OpenView();
  EXPECT_EQ(*ReadLogEnds(*view), (std::vector<LogEnd>{{"log2", 2 * kPageBytes}, {"log3", 5}}));
  EXPECT_EQ(*ReadNewestLogEnds(*view, 1), (std::vector<LogEnd>{{"log3", 5}}));
}

TEST_F(OverlayFilesTest, OnlyACompleteLogStaysInTheOverlay) {
  StartReader();
  for (FileSystem* const files : std::initializer_list<FileSystem*>{&*writer_, &*reader_}) {
    Write(*files, "log1", 0, Pages("abc"));
    Write(*files, "log2", 0, Pages("d"));
    Resize(*files, "log2", 3 * kPageBytes);
  }
  ASSERT_EQ(Rebase(), OkStatus());
  EXPECT_EQ(reader_->OverlayBytes(), 3 * kPageBytes);
  ASSERT_EQ(reader_->Remove(kRootId, "log1"), OkStatus());
  EXPECT_EQ(reader_->OverlayBytes(), 0u);
}

TEST_F(OverlayFilesTest, RebaseFailsOnceTheChangeListHasExpired) {
  Write(*writer_, "f", 0, "0");
  StartReader();
  const auto change_twice = [this](uint64_t now_ms) {
    for (const char* bytes : {"1", "2"}) {
      Write(*writer_, "f", 0, bytes);
      writer_->Poll(now_ms);
    }
    writer_->Poll(now_ms);
  };
  change_twice(0);
  writer_->Poll(kChangeListRetentionMs - 1);
  ASSERT_EQ(Rebase(), OkStatus());
  writer_->Poll(kChangeListRetentionMs);
  change_twice(kChangeListRetentionMs);
  ASSERT_EQ(Rebase(), OkStatus());
  change_twice(kChangeListRetentionMs);
  writer_->Poll(2 * kChangeListRetentionMs);
  EXPECT_TRUE(absl::IsOutOfRange(Rebase()));
  EXPECT_EQ(Contents(*reader_, "f"), "0");
}

TEST_F(OverlayFilesTest, ChangesDuringRebasesAreKept) {
  constexpr uint64_t kBlocks = 100;
  const auto change = [](FileSystem& files, Random& random, std::string& model) {
    const uint64_t offset = random.Uniform(kBlocks) * kPageBytes;
    if (random.Uniform(10) == 0) {
      model.resize(offset + random.Uniform(2));
      return Resize(files, "f", model.size());
    }
    const std::string bytes = Pages(random.Uniform(2) == 0 ? "aaaa" : "bbbb");
    model.resize(std::max<size_t>(model.size(), offset + bytes.size()));
    model.replace(offset, bytes.size(), bytes);
    Write(files, "f", offset, bytes);
  };
  std::string model = Pages(std::string(kBlocks, 'a'));
  Write(*writer_, "f", 0, model);
  StartReader();
  std::atomic<bool> is_done = false;
  const std::jthread rebases([&, ignored = model]() mutable {
    SeededRandom random(1);
    for (int round = 0; round < 100; ++round) {
      for (int i = 0; i < 10; ++i) change(*writer_, random, ignored);
      EXPECT_EQ(Rebase(), OkStatus());
    }
    is_done = true;
  });
  for (SeededRandom random(2); !is_done;) {
    change(*reader_, random, model);
    ASSERT_TRUE(Contents(*reader_, "f") == model);
  }
}

}  // namespace
}  // namespace sixfold::storage::files
