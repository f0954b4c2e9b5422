#include "storage/copy/base_store.h"

#include <gtest/gtest.h>
#include <sys/wait.h>
#include <unistd.h>

#include <filesystem>
#include <fstream>
#include <map>
#include <thread>

#include "core/base/bytes.h"
#include "core/base/checksum.h"
#include "core/base/random.h"
#include "storage/lmdb/map_guard.h"
#include "test/lib/base_fixture.h"

namespace sixfold::storage {
namespace {

std::string ReadAll(const std::string& path) {
  std::ifstream file(path, std::ios::binary);
  return std::string((std::istreambuf_iterator<char>(file)), {});
}

/// Replaces `from` with `to` in the data file of the first group. Returns the number of
/// occurrences.
int Replace(const std::string& base_directory, const std::string& from, const std::string& to) {
  const std::string path = base_directory + "/pg-1/data.mdb";
  std::string bytes = ReadAll(path);
  int found = 0;
  for (size_t at = bytes.find(from); at != std::string::npos; at = bytes.find(from, at + 1)) {
    bytes.replace(at, from.size(), to);
    ++found;
  }
  std::ofstream(path, std::ios::binary) << bytes;
  return found;
}

TEST_F(BaseStoreTest, CheckpointedRowsSurviveReopening) {
  Log(Lsn(10), {{kPut, "a", "1"}, {kPut, "b", "1"}});
  Log(Lsn(20), {{kPut, "a", "2"}, {kDelete, "b", ""}, {kPut, std::string(700, 'k'), "long"}});
  MustCheckpoint(Lsn(20));
  EXPECT_EQ(last_.rows_written, 2u);  // Versions are coalesced; "b" was inserted and deleted.
  store_.reset();
  store_ = Open("a");
  EXPECT_EQ(store_->applied_lsn(), Lsn(20));
  EXPECT_EQ(Get(Lsn(20), "a"), "2");
  EXPECT_EQ(Get(Lsn(20), "b"), "none");
  EXPECT_EQ(Get(Lsn(20), std::string(700, 'k')), "long");
  EXPECT_EQ(Get(Lsn(19), "a"), "snapshot too old");
}

TEST_F(BaseStoreTest, CheckpointingTheSameBatchAgainChangesNothing) {
  Log(Lsn(10), {{kPut, "a", "1"}, {MutationKind::kMax, "m", "5"}});
  MustCheckpoint(Lsn(10));
  auto hash = store_->RangeHash(Lsn(10));
  MustCheckpoint(Lsn(10));
  EXPECT_EQ(last_.rows_written, 0u);
  Log(Lsn(20), {{MutationKind::kMax, "m", "3"}});
  MustCheckpoint(Lsn(20));  // The batch contains the first record again.
  EXPECT_EQ(last_.rows_written, 1u);
  EXPECT_EQ(Get(Lsn(20), "m"), "5");
  EXPECT_EQ(store_->RangeHash(Lsn(10)).status().code(), StatusCode::kFailedPrecondition);
  EXPECT_NE(*store_->RangeHash(Lsn(20)), *hash);
}

TEST_F(BaseStoreTest, RegisteredSnapshotsKeepTheirVersions) {
  Log(Lsn(10), {{kPut, "a", "1"}, {kPut, "gone", "1"}});
  MustCheckpoint(Lsn(10));
  Log(Lsn(20), {{kPut, "a", "2"}});
  Log(Lsn(30), {{kPut, "a", "3"}, {kDelete, "gone", ""}, {kPut, "new", "3"}});
  Log(Lsn(40), {{kPut, "a", "4"}});
  registry_.held = {Lsn(12), Lsn(25)};
  MustCheckpoint(Lsn(40), {Lsn(12), Lsn(25)});
  EXPECT_EQ(last_.history_written, 3u);
  EXPECT_EQ(Get(Lsn(12), "a"), "1");
  EXPECT_EQ(Get(Lsn(25), "a"), "2");
  EXPECT_EQ(Get(Lsn(40), "a"), "4");
  EXPECT_EQ(Get(Lsn(12), "gone"), "1");
  EXPECT_EQ(Get(Lsn(40), "gone"), "none");
  EXPECT_EQ(Get(Lsn(25), "new"), "none");
  EXPECT_EQ(Get(Lsn(40), "new"), "3");
  EXPECT_EQ(Get(Lsn(30), "a"), "snapshot too old");  // This snapshot is not registered.

  // A second checkpoint extends the history chain, and the older snapshot ends.
  Log(Lsn(50), {{kPut, "a", "5"}});
  registry_.held = {Lsn(25), Lsn(40)};
  MustCheckpoint(Lsn(50), {Lsn(25), Lsn(40)});
  EXPECT_EQ(Get(Lsn(25), "a"), "2");
  EXPECT_EQ(Get(Lsn(40), "a"), "4");
  EXPECT_EQ(Get(Lsn(50), "a"), "5");
  EXPECT_EQ(Get(Lsn(12), "a"), "snapshot too old");
}

TEST_F(BaseStoreTest, FloorsTrimHistoryAndTombstones) {
  std::string longer(600, 'z');
  Log(Lsn(10), {{kPut, "a", "1"}, {kPut, "b", "1"}, {kPut, longer, "1"}});
  MustCheckpoint(Lsn(10));
  Log(Lsn(20), {{kPut, "a", "2"}, {kDelete, "b", ""}, {kDelete, longer, ""}});
  registry_.held = {Lsn(10)};
  MustCheckpoint(Lsn(20), {Lsn(10)});
  EXPECT_EQ(store_->floor(), Lsn(10));
  EXPECT_EQ(last_.history_written, 3u);
  EXPECT_EQ(Get(Lsn(10), longer), "1");
  MustCheckpoint(Lsn(21), {Lsn(10)});
  EXPECT_EQ(last_.trimmed, 0u);
  registry_.held = {};
  MustCheckpoint(Lsn(22));
  EXPECT_EQ(store_->floor(), Lsn(22));
  // Three history entries (a, b and the bucket) and two tombstone entries are trimmed.
  EXPECT_EQ(last_.trimmed, 5u);
  EXPECT_EQ(Get(Lsn(22), "b"), "none");
  EXPECT_EQ(Get(Lsn(22), longer), "none");
  EXPECT_EQ(Get(Lsn(22), "a"), "2");
}

TEST_F(BaseStoreTest, AWrongByteInARowIsFound) {
  Log(Lsn(10), {{kPut, "a", "a value that can be found in the file"}});
  MustCheckpoint(Lsn(10));
  store_.reset();
  std::string path = root_ / "a/pg-1/data.mdb";
  std::fstream file(path, std::ios::in | std::ios::out | std::ios::binary);
  std::string bytes((std::istreambuf_iterator<char>(file)), {});
  size_t at = bytes.find("a value that can");
  ASSERT_NE(at, std::string::npos);
  while (at != std::string::npos) {
    file.seekp(static_cast<std::streamoff>(at));
    file.put('A');
    at = bytes.find("a value that can", at + 1);
  }
  file.close();
  store_ = Open("a");
  EXPECT_EQ(Get(Lsn(10), "a").substr(0, 6), "row 61");
  EXPECT_EQ(store_->RangeHash(Lsn(10)).status().code(), StatusCode::kDataLoss);
}

TEST_F(BaseStoreTest, AWrongByteInTheStateOfAGroupIsFound) {
  Log(Lsn(0x1234567890abcd), {{kPut, "a", "1"}});
  MustCheckpoint(Lsn(0x1234567890abcd));
  store_.reset();
  std::string applied;
  PutFixed(&applied, uint64_t{0x1234567890abcd});
  ASSERT_GT(Replace(Options("a").directory, applied + applied, applied + std::string(8, '\x7f')),
            0);
  EXPECT_EQ(BaseStore::Open(Options("a")).status().code(), StatusCode::kDataLoss);
}

TEST_F(BaseStoreTest, CorruptMetaPagesAreDetected) {
  Log(Lsn(10), {{kPut, "a", "1"}});
  MustCheckpoint(Lsn(10));
  store_.reset();
  const std::string path = root_ / "a/pg-1/data.mdb";
  const std::string intact = ReadAll(path);
  // The offsets are those of the page number, flags, magic, version, page size, depth, root and
  // last page.
  for (const size_t at : {0, 10, 16, 20, 40, 46, 85, 141, 4096, 4096 + 41, 4096 + 133}) {
    SCOPED_TRACE(at);
    std::string bytes = intact;
    bytes[at] = static_cast<char>(bytes[at] ^ 0x5a);
    std::ofstream(path, std::ios::binary) << bytes;
    EXPECT_EQ(BaseStore::Open(Options("a")).status().code(), StatusCode::kDataLoss);
  }
  std::ofstream(path, std::ios::binary) << intact.substr(0, 5000);
  EXPECT_EQ(BaseStore::Open(Options("a")).status().code(), StatusCode::kDataLoss);
  std::ofstream(path, std::ios::binary) << intact;
  store_ = Open("a");
  EXPECT_TRUE(store_->Verify().ok());
}

// Bytes from disk must not trigger an assertion, not even one of LMDB. Reading a corrupt file
// returns either rows that were written or an error.
TEST_F(BaseStoreTest, RandomCorruptionIsAnErrorAtWorst) {
#if defined(__SANITIZE_THREAD__)
  GTEST_SKIP()
      << "ThreadSanitizer intercepts signals and does not support jumping out of a handler";
#endif
  InstallMapGuard();
  std::vector<std::string> keys;
  for (int i = 0; i < 3'000; ++i) keys.push_back(fmt::format("key-{:05}", i));
  std::vector<Mutation> mutations;
  for (const std::string& key : keys) mutations.push_back({kPut, key, key});
  Log(Lsn(100), mutations);
  MustCheckpoint(Lsn(100));
  const uint64_t hash = *store_->RangeHash(Lsn(100));
  store_.reset();
  const std::string path = root_ / "a/pg-1/data.mdb";
  const std::string intact = ReadAll(path);
  int found = 0;
  for (uint64_t seed = 1; seed <= 200; ++seed) {
    SCOPED_TRACE(seed);
    SeededRandom random(seed);
    std::string bytes = intact;
    const size_t noise = 1 + random.Uniform(8'192), at = random.Uniform(bytes.size() - noise);
    for (size_t i = at; i < at + noise; ++i) bytes[i] = static_cast<char>(random.Next64());
    std::ofstream(path, std::ios::binary) << bytes;
    auto store = BaseStore::Open(Options("a"));
    if (!store.ok()) {
      EXPECT_EQ(store.status().code(), StatusCode::kDataLoss) << store.status();
      ++found;
      continue;
    }
    std::string value;
    for (size_t i = 0; i < keys.size(); i += 97) {
      const auto got = (*store)->GetNewest(keys[i], &value);
      if (got.ok() && *got) {
        EXPECT_EQ(value, keys[i]);
      }
    }
    const auto rows = (*store)->RangeHash(Lsn(100));
    const Status verified = (*store)->Verify();
    found += !verified.ok();
    if (verified.ok()) {
      EXPECT_EQ(rows.value_or(0), hash);
    }
  }
  EXPECT_GT(found, 100);
}

TEST_F(BaseStoreTest, HashIsIndependentOfCheckpointsAndSnapshots) {
  SeededRandom random(3);
  auto other = Open("b");
  uint64_t lsn = 0;
  for (int i = 0; i < 300; ++i) {
    lsn += 1 + random.Uniform(5);
    std::string key =
        std::string(random.Uniform(3) * 245, 'k') + std::to_string(random.Uniform(50));
    std::string value = std::to_string(lsn);
    Log(Lsn(lsn), {{random.Uniform(3) == 0 ? kDelete : kPut, key, value}});
    if (random.Uniform(20) == 0) MustCheckpoint(Lsn(lsn), {Lsn(lsn / 2)});
    if (random.Uniform(50) == 0) {
      ASSERT_TRUE(Checkpoint(*other, Lsn(lsn)).ok());
    }
  }
  MustCheckpoint(Lsn(lsn), {Lsn(lsn / 2)});
  ASSERT_TRUE(Checkpoint(*other, Lsn(lsn)).ok());
  EXPECT_EQ(*store_->RangeHash(Lsn(lsn)), *other->RangeHash(Lsn(lsn)));
}

/// Runs all parts in parallel and records their number.
class ManyThreads final : public BackgroundWorker {
 public:
  void Run(std::function<void()>, std::function<void()>) override {}
  void RunParts(size_t count, const std::function<void(size_t)>& part) override {
    parts = count;
    std::vector<std::thread> threads;
    for (size_t i = 0; i < count; ++i) threads.emplace_back(part, i);
    for (std::thread& thread : threads) thread.join();
  }
  size_t parts = 0;
};

TEST_F(BaseStoreTest, GroupsAreCheckpointedInParallel) {
  BaseOptions options = Options("groups");
  options.split_keys = {"1", "2", "3", "4", "5", "6", "7"};
  const auto groups = BaseStore::Open(options);
  ASSERT_TRUE(groups.ok()) << groups.status();
  ManyThreads worker;
  SeededRandom random(5);
  for (uint64_t lsn = 100; lsn <= 500; lsn += 100) {
    std::map<std::string, std::string> rows;
    for (int i = 0; i < 500; ++i) rows[std::to_string(random.Uniform(80'000))] = random.Bytes(50);
    std::vector<Mutation> mutations;
    for (const auto& [key, value] : rows)
      mutations.push_back({key.ends_with('7') ? kDelete : kPut, key, value});
    LogCheckpointBatch batch;
    Log(Lsn(lsn), mutations);
    std::string_view input = *log_.back().second;
    ASSERT_TRUE(batch.Add(Lsn(lsn), *RecordView::Parse(&input, Lsn(0))).ok());
    ASSERT_TRUE((*groups)->Checkpoint(batch, Lsn(lsn), {}, &worker).ok());
    EXPECT_EQ(worker.parts, 7u);  // No key belongs to the first group.
    MustCheckpoint(Lsn(lsn));
  }
  EXPECT_EQ(*(*groups)->RangeHash(Lsn(500)), *store_->RangeHash(Lsn(500)));
}

TEST_F(BaseStoreTest, AnImpossibleKeyOfAPeerIsRefused) {
  std::string chunk;
  PutLengthPrefixed(&chunk, std::string(kMaxUserKeyBytes + 1, 'k'));
  PutFixed<uint64_t>(&chunk, 7);
  PutLengthPrefixed(&chunk, "value");
  PutFixed(&chunk, Checksum64(chunk));
  EXPECT_EQ(RowsOfChunk(chunk).status().code(), StatusCode::kDataLoss);
}

// A process that is killed at any time leaves the base store as of its last completed checkpoint.
TEST_F(BaseStoreTest, AKilledCheckpointLeavesThePreviousOneIntact) {
  store_.reset();
  for (int round = 0; round < 5; ++round) {
    int pipe_ends[2];
    ASSERT_EQ(::pipe(pipe_ends), 0);
    pid_t child = ::fork();
    ASSERT_GE(child, 0);
    if (child == 0) {
      auto store = BaseStore::Open(Options("a"));
      if (!store.ok()) ::_exit(1);
      for (uint64_t n = (*store)->applied_lsn().value() + 1;; ++n) {
        log_.clear();
        std::string value = std::to_string(n);
        std::vector<std::string> keys;
        for (int k = 0; k < 300; ++k) keys.push_back("key" + std::to_string(k));
        std::vector<Mutation> mutations;
        for (const std::string& key : keys) mutations.push_back({kPut, key, value});
        Log(Lsn(n), mutations);
        if (!Checkpoint(**store, Lsn(n)).ok()) ::_exit(2);
        if (::write(pipe_ends[1], &n, sizeof(n)) != sizeof(n)) ::_exit(3);
      }
    }
    uint64_t acknowledged = 0;
    for (int i = 0; i < 3 + round; ++i) {
      ASSERT_EQ(::read(pipe_ends[0], &acknowledged, 8), 8);
    }
    ::kill(child, SIGKILL);
    ::waitpid(child, nullptr, 0);
    ::close(pipe_ends[0]);
    ::close(pipe_ends[1]);
    store_ = Open("a");
    Lsn applied = store_->applied_lsn();
    EXPECT_GE(applied.value(), acknowledged);
    for (const char* key : {"key0", "key150", "key299"}) {
      EXPECT_EQ(Get(applied, key), std::to_string(applied.value()));
    }
    store_.reset();
  }
}

// Wherever the file is truncated, the checkpoint fails and the process survives.
TEST_F(BaseStoreTest, ACheckpointIntoATruncatedFileFails) {
#if defined(__SANITIZE_THREAD__)
  GTEST_SKIP()
      << "ThreadSanitizer intercepts signals and does not support jumping out of a handler";
#endif
  InstallMapGuard();
  constexpr int kKeys = 400;
  const std::string value(300, 'v');
  std::vector<std::string> keys;
  for (int i = 0; i < kKeys; ++i) keys.push_back(fmt::format("key-{:05}", i));
  const auto change_all = [&](int step, Lsn lsn) {
    std::vector<Mutation> mutations;
    for (int i = 0; i < kKeys; i += step) {
      mutations.push_back({MutationKind::kPut, keys[static_cast<size_t>(i)], value});
    }
    log_.clear();
    Log(lsn, mutations);
  };
  int failed = 0;
  for (uintmax_t pages = 0; pages < 40; ++pages) {
    SCOPED_TRACE(pages);
    store_.reset();
    std::filesystem::remove_all(Options("a").directory);
    store_ = Open("a");
    change_all(1, Lsn(100));
    MustCheckpoint(Lsn(100));
    for (const auto& entry :
         std::filesystem::recursive_directory_iterator(Options("a").directory)) {
      if (entry.path().filename() != "data.mdb") continue;
      if (entry.file_size() > pages * 4096) {
        std::filesystem::resize_file(entry.path(), pages * 4096);
      }
    }
    change_all(7, Lsn(200));
    const auto checkpointed = Checkpoint(*store_, Lsn(200));
    if (checkpointed.ok()) continue;
    ++failed;
    EXPECT_EQ(checkpointed.status().code(), StatusCode::kDataLoss) << checkpointed.status();
    EXPECT_EQ(store_->applied_lsn(), Lsn(100));
    EXPECT_FALSE(Checkpoint(*store_, Lsn(200)).ok());
  }
  EXPECT_GT(failed, 20);
}

}  // namespace
}  // namespace sixfold::storage
