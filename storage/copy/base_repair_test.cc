// Tests corrupt rows in a base store. They are found by comparing copies, and are then replaced
// from another copy or overwritten by a checkpoint.
#include <sys/wait.h>
#include <unistd.h>

#include <cstdio>
#include <filesystem>
#include <fstream>
#include <map>

#include "core/base/random.h"
#include "storage/copy/transfer/base_compare.h"
#include "storage/copy/transfer/replacement_rows.h"
#include "storage/lmdb/lmdb_tree.h"
#include "storage/lmdb/map_guard.h"
#include "test/lib/base_fixture.h"

namespace sixfold::storage {
namespace {

constexpr size_t kPage = 4096;

std::string RowKey(int i) { return fmt::format("key-{:05}", i); }

class BaseRepairTest : public BaseStoreTest {
 protected:
  void SetUp() override {
    BaseStoreTest::SetUp();
    std::vector<std::string> keys, values;
    for (int i = 0; i < 500; ++i) keys.push_back(RowKey(i));
    for (int i = 0; i < 20; ++i) keys.push_back(std::string(700, 'a' + i / 5) + RowKey(i));
    for (size_t i = 0; i < keys.size(); ++i) values.push_back(fmt::format("value of {:05}", i));
    values[7] = std::string(20'000, 'o');  // This value needs overflow pages.
    std::vector<Mutation> mutations;
    for (size_t i = 0; i < keys.size(); ++i) mutations.push_back({kPut, keys[i], values[i]});
    Log(Lsn(100), mutations);
    MustCheckpoint(Lsn(100));
    other_ = Open("b");
    ASSERT_TRUE(Checkpoint(*other_, Lsn(100)).ok());
  }
  static std::string DataFile(const BaseStore& store) {
    return store.directory() + "/pg-1/data.mdb";
  }
  /// Overwrites the first byte of every occurrence of `bytes` in the data file. Returns the number
  /// of occurrences.
  int CorruptBytes(const BaseStore& store, const std::string& bytes) {
    std::ifstream in(DataFile(store), std::ios::binary);
    const std::string all((std::istreambuf_iterator<char>(in)), {});
    std::fstream out(DataFile(store), std::ios::in | std::ios::out | std::ios::binary);
    int found = 0;
    for (size_t at = all.find(bytes); at != std::string::npos; at = all.find(bytes, at + 1)) {
      out.seekp(static_cast<std::streamoff>(at));
      out.put('!');
      ++found;
    }
    return found;
  }
  static std::vector<RangeDigest> Digests(const BaseStore& store, std::string_view begin,
                                          std::string_view end, size_t bytes) {
    const auto base = store.Export();
    EXPECT_TRUE(base.ok()) << base.status();
    const BaseExport* const one = base->get();
    auto digests = DigestRange({&one, 1}, begin, end, bytes);
    EXPECT_TRUE(digests.ok()) << digests.status();
    return std::move(*digests);
  }
  static Status Compare(const BaseStore& store, const std::string& begin,
                        const RangeDigest& right) {
    ASSIGN_OR_RETURN(const auto base, store.Export());
    const BaseExport* const one = base.get();
    ASSIGN_OR_RETURN(const auto digests, DigestRange({&one, 1}, begin, right.end, SIZE_MAX));
    RETURN_IF_ERROR(digests[0].corruption);
    return digests[0].hash == right.hash ? OkStatus() : Corrupt("other rows");
  }
  /// Compares `store` with `other_` range by range and repairs the ranges that differ, as a scrub
  /// does. Returns the number of ranges repaired.
  StatusOr<int> Repair(BaseStore& store, size_t range_bytes) {
    int wrong = 0;
    std::string begin;
    do {
      const RangeDigest right = Digests(*other_, begin, "", range_bytes)[0];
      if (!Compare(store, begin, right).ok()) {
        ++wrong;
        ReplacementRows rows{begin, right.end, right.hash};
        EXPECT_EQ(rows.ReadFrom(*other_), OkStatus());
        EXPECT_EQ(*HashOfChunk(rows.chunk), right.hash);
        RETURN_IF_ERROR(rows.WriteTo(store));
        RETURN_IF_ERROR(Compare(store, begin, right));
      }
      begin = right.end;
    } while (!begin.empty());
    return wrong;
  }
  int RepairAll(size_t range_bytes) {
    const auto wrong = Repair(*store_, range_bytes);
    EXPECT_TRUE(wrong.ok()) << wrong.status();
    return wrong.value_or(-1);
  }

  std::unique_ptr<BaseStore> other_;
};

TEST_F(BaseRepairTest, RangesOfEqualCopiesAreEqual) {
  for (const size_t bytes : {1, 100, 3'000, 1 << 20}) EXPECT_EQ(RepairAll(bytes), 0) << bytes;
}

TEST_F(BaseRepairTest, ASourceThatBecomesCorruptDoesNotCauseARebuildOfTheTarget) {
  ReplacementRows rows{.hash = Digests(*other_, "", "", SIZE_MAX)[0].hash};
  ASSERT_GT(CorruptBytes(*other_, "value of 00123"), 0);
  ASSERT_TRUE(absl::IsDataLoss((*other_->Export())->ChunkOf("", "").status()));
  EXPECT_TRUE(absl::IsUnavailable(rows.ReadFrom(*other_)));
  EXPECT_TRUE(absl::IsUnavailable(rows.WriteTo(*store_)));
  EXPECT_EQ(Digests(*store_, "", "", SIZE_MAX)[0].hash, rows.hash);
}

TEST_F(BaseRepairTest, CorruptRowsAreReplaced) {
  ASSERT_GT(CorruptBytes(*store_, "value of 00123"), 0);
  ASSERT_GT(CorruptBytes(*store_, "value of 00513"), 0);  // This row is in a bucket of long keys.
  EXPECT_FALSE(store_->Verify().ok());
  EXPECT_EQ(RepairAll(2'000), 2);
  EXPECT_TRUE(store_->Verify().ok());
  EXPECT_EQ(*store_->RangeHash(Lsn(100)), *other_->RangeHash(Lsn(100)));
  EXPECT_EQ(Get(Lsn(100), RowKey(123)), "value of 00123");
  // Checkpoints still work after the repair.
  Log(Lsn(200), {{kPut, RowKey(123), "new"}, {MutationKind::kDelete, RowKey(124), ""}});
  MustCheckpoint(Lsn(200));
  ASSERT_TRUE(Checkpoint(*other_, Lsn(200)).ok());
  EXPECT_EQ(*store_->RangeHash(Lsn(200)), *other_->RangeHash(Lsn(200)));
}

TEST_F(BaseRepairTest, CorruptRetainedRowsOfADroppedTableAreRemoved) {
  LogCheckpointBatch drop;
  drop.AddDropped("key-001", Lsn(200));
  ASSERT_TRUE(store_->Checkpoint(drop, Lsn(200), {.snapshots = {Lsn(100)}}).ok());
  ASSERT_TRUE(other_->Checkpoint(drop, Lsn(200), {}).ok());
  registry_.held = {Lsn(100)};
  EXPECT_EQ(Get(Lsn(100), RowKey(123)), "value of 00123");
  EXPECT_EQ(RepairAll(2'000), 0);  // Only one copy retains the rows, which is not a difference.
  ASSERT_GT(CorruptBytes(*store_, "value of 00123"), 0);
  EXPECT_EQ(RepairAll(2'000), 1);
  EXPECT_EQ(Get(Lsn(100), RowKey(123)), "snapshot too old");
  EXPECT_EQ(*store_->RangeHash(Lsn(200)), *other_->RangeHash(Lsn(200)));
}

TEST_F(BaseRepairTest, ARangeEndsAmongTheRetainedRowsOfADroppedTable) {
  constexpr size_t kRangeBytes = 200;
  LogCheckpointBatch drop, none;
  drop.AddDropped("key-", Lsn(200));
  ASSERT_TRUE(store_->Checkpoint(drop, Lsn(200), {.snapshots = {Lsn(100)}}).ok());
  ASSERT_TRUE(other_->Checkpoint(drop, Lsn(200), {}).ok());
  const std::string begin = RowKey(100);
  const std::string end = Digests(*store_, begin, "", kRangeBytes)[0].end;
  EXPECT_GT(end, begin);
  EXPECT_LT(end, RowKey(150));

  // The other copy has removed the rows, so it chooses a range that includes all of them.
  ASSERT_EQ(Digests(*other_, begin, "", kRangeBytes)[0].end, "");
  const auto base = store_->Export().value();
  const std::string shortened = DigestWithChanges(*base, none, begin, "", kRangeBytes).value().end;
  EXPECT_GT(shortened, end);
  EXPECT_LT(shortened, RowKey(200));
  const RangeDigest own = DigestWithChanges(*base, none, begin, shortened, kRangeBytes).value();
  EXPECT_EQ(own.end, shortened);
  EXPECT_EQ(own.hash, Digests(*other_, begin, shortened, kRangeBytes)[0].hash);
}

TEST_F(BaseRepairTest, MissingExtraAndStaleRowsAreReplaced) {
  auto log = std::move(log_);
  log_.clear();
  Log(Lsn(110), {{kPut, RowKey(3), "new"},
                 {kPut, "key-99999", "new"},
                 {MutationKind::kDelete, RowKey(400), ""}});
  MustCheckpoint(Lsn(110));
  log_.clear();
  Log(Lsn(105), {{kPut, "unrelated", "1"}});
  ASSERT_TRUE(Checkpoint(*other_, Lsn(110)).ok());  // This copy lacks the changes above.
  EXPECT_GT(RepairAll(2'000), 2);
  EXPECT_EQ(*store_->RangeHash(Lsn(110)), *other_->RangeHash(Lsn(110)));
  EXPECT_EQ(Get(Lsn(110), "key-99999"), "none");
}

TEST_F(BaseRepairTest, OldSnapshotsAreRefusedAfterHistoryIsDiscarded) {
  registry_.held = {Lsn(100)};
  Log(Lsn(200), {{kPut, RowKey(5), "new value"}});
  MustCheckpoint(Lsn(200), {Lsn(100)});
  ASSERT_TRUE(Checkpoint(*other_, Lsn(200)).ok());
  EXPECT_EQ(Get(Lsn(100), RowKey(5)), "value of 00005");
  ASSERT_GT(CorruptBytes(*store_, "new value"), 0);
  EXPECT_EQ(RepairAll(2'000), 1);
  EXPECT_EQ(Get(Lsn(200), RowKey(5)), "new value");
  EXPECT_EQ(Get(Lsn(100), RowKey(5)), "snapshot too old");
}

TEST_F(BaseRepairTest, ACheckpointReplacesCorruptRows) {
  registry_.held = {Lsn(100)};
  ASSERT_GT(CorruptBytes(*store_, "value of 00005"), 0);
  ASSERT_GT(CorruptBytes(*store_, "value of 00006"), 0);
  ASSERT_GT(CorruptBytes(*store_, "value of 00504"), 0);  // This row is in a bucket.
  const std::string long_key = std::string(700, 'a') + RowKey(4);
  Log(Lsn(200),
      {{kPut, RowKey(5), "new"}, {MutationKind::kDelete, RowKey(6), ""}, {kPut, long_key, "new"}});
  MustCheckpoint(Lsn(200), {Lsn(100)});
  EXPECT_EQ(last_.rows_lost, 3u);
  ASSERT_TRUE(Checkpoint(*other_, Lsn(200)).ok());
  EXPECT_EQ(*store_->RangeHash(Lsn(200)), *other_->RangeHash(Lsn(200)));
  EXPECT_EQ(Get(Lsn(100), RowKey(7)), "snapshot too old");
}

// LMDB must not modify a page whose structure is corrupt. It may modify a page in which only keys
// and values are corrupt.
TEST_F(BaseRepairTest, CorruptPagesAreDistinguishedFromCorruptRows) {
#if defined(__SANITIZE_THREAD__)
  GTEST_SKIP()
      << "ThreadSanitizer intercepts signals and does not support jumping out of a handler";
#endif
  InstallMapGuard();
  const auto check = [&] {
    const auto env = LmdbEnv::Open(store_->directory() + "/pg-1", {});
    const auto txn = LmdbReadTxn::Begin(*env);
    return CheckLmdbTree(**env, (*txn)->get(), "rows", "", "");
  };
  ASSERT_TRUE(check().ok()) << check();
  std::ifstream in(DataFile(*store_), std::ios::binary);
  const std::string intact((std::istreambuf_iterator<char>(in)), {});
  std::fstream out(DataFile(*store_), std::ios::in | std::ios::out | std::ios::binary);
  const auto write = [&](size_t at, std::string_view bytes) {
    out.seekp(static_cast<std::streamoff>(at));
    out.write(bytes.data(), static_cast<std::streamsize>(bytes.size()));
    out.flush();
  };
  // Find every page that contains this row. One of them is the leaf that is in use.
  std::vector<size_t> pages;
  for (size_t at = intact.find("value of 00250"); at != std::string::npos;
       at = intact.find("value of 00250", at + 1))
    pages.push_back(at / kPage * kPage);
  ASSERT_FALSE(pages.empty());
  // The offsets are those of the page number, the flags, the two bounds and the first entry
  // pointer.
  for (const size_t field : {0, 10, 12, 14, 16}) {
    for (const size_t page : pages) write(page + field, "\x77");
    EXPECT_EQ(check().code(), StatusCode::kDataLoss) << field;
    EXPECT_EQ(store_->ReplaceRows("", "", *(*other_->Export())->ChunkOf("", "")).code(),
              StatusCode::kDataLoss);
    for (const size_t page : pages) write(page, std::string_view(intact).substr(page, kPage));
  }
  EXPECT_TRUE(check().ok()) << check();
}

/// Corrupts whole pages of a base store that continues to receive checkpoints.
class LostPagesTest : public BaseRepairTest {
 protected:
  static constexpr int kRows = 6'000;
  static constexpr unsigned kTimeoutSeconds = 60;
  // The outcomes of a run, as exit statuses.
  static constexpr int kRepaired = 20;  // The base store is correct after the repair.
  static constexpr int kRebuilt = 21;   // Corruption was detected that requires a rebuild.
  static constexpr int kStuck = 22;     // Operations keep failing, but no corruption is detected.
  static constexpr int kWrong = 23;

  /// Saves the data files of both copies, and that of the first copy before its last checkpoint.
  void SetUp() override {
    BaseRepairTest::SetUp();
    SeededRandom random(1);
    for (uint64_t lsn = 110; lsn <= 150; lsn += 10) {
      Change(Lsn(lsn), random, lsn == 110 ? kRows : kRows / 10);
      if (lsn == 150) before_ = ReadFile(*store_);
      MustCheckpoint(Lsn(lsn));
      ASSERT_TRUE(Checkpoint(*other_, Lsn(lsn)).ok());
    }
    intact_ = ReadFile(*store_);
    others_ = ReadFile(*other_);
    manifest_ = store_->manifest();
    store_.reset();
    other_.reset();
  }
  static std::string ReadFile(const BaseStore& store) {
    std::ifstream in(DataFile(store), std::ios::binary);
    return {std::istreambuf_iterator<char>(in), {}};
  }
  void WriteFile(const std::string& name, const std::string& bytes) const {
    std::ofstream(root_ / name + "/pg-1/data.mdb", std::ios::binary) << bytes;
    ASSERT_TRUE(manifest_.Store(root_ / name).ok());
  }

  void Change(Lsn lsn, SeededRandom& random, int rows) {
    std::map<std::string, std::string> values;
    for (int i = 0; i < rows; ++i) {
      const size_t bytes = random.Uniform(500) == 0 ? 9'000 : 10 + random.Uniform(150);
      values[RowKey(static_cast<int>(random.Uniform(kRows)))] =
          std::string(bytes, 'a' + lsn.value() % 26);
    }
    std::vector<Mutation> mutations;
    for (const auto& [key, value] : values) {
      const bool remove = random.Uniform(5) == 0;
      mutations.push_back({remove ? MutationKind::kDelete : kPut, key,
                           remove ? std::string_view() : std::string_view(value)});
    }
    Log(lsn, mutations);
  }

  std::string WithCorruptPage(SeededRandom& random) const {
    const auto page = [&] { return random.Uniform(intact_.size() / kPage) * kPage; };
    std::string bytes = intact_;
    size_t at = page();
    switch (random.Uniform(4)) {
      case 0: {  // Lost write: the page keeps its previous contents.
        const std::string_view before = before_;
        while (at < before.size() && before.substr(at, kPage) == intact_.substr(at, kPage))
          at = page();
        std::string old(before.substr(std::min(at, before.size()), kPage));
        old.resize(kPage);
        return bytes.replace(at, kPage, old);
      }
      case 1:  // Misdirected write: the page has the contents of another.
        return bytes.replace(at, kPage, intact_.substr(page(), kPage));
      default:
        for (size_t left = 1 + random.Uniform(kPage); left > 0 && at < bytes.size(); --left, ++at)
          bytes[at] = static_cast<char>(random.Next64());
        return bytes;
    }
  }

  /// Checkpoints, scrubs and repairs the corrupt copy as a storage daemon would. Returns the
  /// outcome.
  int RunLikeDaemon(SeededRandom& random) {
    constexpr size_t kRangeBytes = 100'000;
    constexpr uint64_t kEnd = 700;
    other_ = Open("b");
    auto victim = BaseStore::Open(Options("a"));
    if (!victim.ok()) return kRebuilt;
    const uint64_t compared_at = 200 + 100 * random.Uniform(4);
    for (uint64_t lsn = 200; lsn <= kEnd; lsn += 100) {
      Change(Lsn(lsn), random, kRows / 20);
      if (!Checkpoint(*other_, Lsn(lsn)).ok()) return kWrong;
      if (!Checkpoint(**victim, Lsn(lsn)).ok()) {  // Reopen and verify the copy, then try again.
        victim->reset();
        victim = BaseStore::Open(Options("a"));
        if (!victim.ok() || !(*victim)->Verify().ok()) return kRebuilt;
        if (!Checkpoint(**victim, Lsn(lsn)).ok()) return kStuck;
      }
      if (lsn != compared_at && lsn != kEnd) continue;
      const auto repaired = Repair(**victim, kRangeBytes);
      if (!repaired.ok()) return absl::IsDataLoss(repaired.status()) ? kRebuilt : kStuck;
    }
    const auto ours = (*victim)->RangeHash(Lsn(kEnd)), theirs = other_->RangeHash(Lsn(kEnd));
    return ours.ok() && *ours == *theirs ? kRepaired : kWrong;
  }
  /// Verifies the copy, as a storage daemon does after repeated crashes during checkpoints.
  int VerifyAfterCrash() {
    const auto victim = BaseStore::Open(Options("a"));
    return victim.ok() && (*victim)->Verify().ok() ? kStuck : kRebuilt;
  }
  /// Runs `work` in a child process. Returns its exit status, or the negated number of the signal
  /// that killed it.
  template <typename Work>
  static int RunInChildProcess(Work work) {
    const pid_t child = ::fork();
    if (child == 0) {
      ::alarm(kTimeoutSeconds);
      (void)!std::freopen("/dev/null", "w", stderr);
      InstallMapGuard();
      ::_exit(work());
    }
    int status = 0;
    EXPECT_EQ(::waitpid(child, &status, 0), child);
    return WIFEXITED(status) ? WEXITSTATUS(status) : -WTERMSIG(status);
  }

  std::string before_, intact_, others_;
  Manifest manifest_;  // The manifest that goes with those files.
};

/// LMDB trusts its pages, so a corrupt page can cause anything, including a crash. In every case
/// the storage daemon must recover by comparing copies, verifying the base store or rebuilding it.
TEST_F(LostPagesTest, SlowABaseStoreIsRepairedOrRebuilt) {
#if defined(__SANITIZE_THREAD__)
  GTEST_SKIP()
      << "ThreadSanitizer intercepts signals and does not support jumping out of a handler";
#endif
  const char* const wanted = std::getenv("SIXFOLD_SEEDS");
  const uint64_t seeds = wanted == nullptr ? 60 : std::stoull(wanted);
  std::map<int, int> ends;
  for (uint64_t seed = 1; seed <= seeds; ++seed) {
    SeededRandom random(seed);
    WriteFile("a", WithCorruptPage(random));
    WriteFile("b", others_);
    int end = RunInChildProcess([&] { return RunLikeDaemon(random); });
    EXPECT_NE(end, -SIGALRM) << seed;
    if (end < kRepaired) {
      ++ends[end];
      end = RunInChildProcess([&] { return VerifyAfterCrash(); });
    }
    ++ends[end];
    EXPECT_TRUE(end == kRepaired || end == kRebuilt) << "seed " << seed << " ends with " << end;
  }
  for (const auto& [end, count] : ends) RecordProperty(fmt::format("ends_with_{}", end), count);
  EXPECT_GT(ends[kRepaired], 0);
  EXPECT_GT(ends[kRebuilt], 0);
}

}  // namespace
}  // namespace sixfold::storage
