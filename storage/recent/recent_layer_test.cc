#include "storage/recent/recent_layer.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <sys/resource.h>

#include <filesystem>
#include <map>
#include <thread>

#include "core/base/disk/temporary_directory.h"
#include "core/base/random.h"
#include "storage/recent/recent_files.h"
#include "storage/recent/trie/trie_env.h"

namespace sixfold::storage {
namespace {

class RecentLayerTest : public testing::Test {
 protected:
  void SetUp() override { Open(); }
  RecentOptions Options(Lsn start = Lsn()) const {
    return {.directory = directory_, .start = start, .space = space_};
  }
  void Open() {
    layer_.reset();
    auto layer = RecentLayer::Open(Options());
    ASSERT_TRUE(layer.ok()) << layer.status();
    layer_ = std::move(*layer);
  }
  /// Restarts the layer as a daemon does after it has verified that the directory matches its log.
  void Inherit(Lsn start) {
    layer_.reset();
    auto layer = RecentLayer::Inherit(Options(start), *Progress::OpenAbandoned(directory_));
    ASSERT_TRUE(layer.ok()) << layer.status();
    layer_ = std::move(*layer);
  }
  std::string PublishedDirectory() const {
    return layer_->progress().ReadPaths()->recent_directory;
  }
  void Apply(Lsn lsn, std::vector<Mutation> mutations) {
    std::sort(mutations.begin(), mutations.end(),
              [](const Mutation& a, const Mutation& b) { return a.key < b.key; });
    std::string bytes;
    EncodeRecord({}, mutations, {}, &bytes);
    std::string_view input = bytes;
    auto record = RecordView::Parse(&input, Lsn(0));
    ASSERT_TRUE(record.ok()) << record.status();
    DurableRecord durable{lsn, false, record->mutations()};
    Status applied = layer_->Apply(std::span(&durable, 1), lsn);
    ASSERT_TRUE(applied.ok()) << applied;
  }
  void Put(Lsn lsn, std::string_view key, std::string_view value) {
    Apply(lsn, {{MutationKind::kPut, key, value}});
  }
  std::string Get(Lsn lsn, std::string_view key) {
    const auto env = *OpenRecentEnv(PublishedDirectory());
    const auto cursor = env->NewCursor();
    EXPECT_TRUE(cursor->Renew(lsn).ok());
    RecentVersion version;
    auto found = cursor->Get(key, &version);
    if (!found.ok()) {
      EXPECT_TRUE(absl::IsDataLoss(found.status()) && env->faulted()) << found.status();
      return "corrupt";
    }
    if (!*found) return "none";
    return version.tombstone ? "gone" : std::string(version.value);
  }

  /// Writes the rows "a" to "z" in one commit, each with 100 KB of `fill`.
  void PutLargeRows(Lsn lsn, char fill) {
    const std::string value(100'000, fill);
    const std::string_view letters = "abcdefghijklmnopqrstuvwxyz";
    std::vector<Mutation> mutations;
    for (size_t i = 0; i < letters.size(); ++i)
      mutations.push_back({MutationKind::kPut, letters.substr(i, 1), value});
    Apply(lsn, mutations);
  }
  /// Trims the layer and rewrites the large rows, `times` times. Returns the LSN of the last
  /// commit.
  Lsn ReplaceLargeRows(Lsn lsn, int times, char fill) {
    for (int i = 0; i < times; ++i) {
      EXPECT_TRUE(layer_->Trim(lsn).ok());
      PutLargeRows(lsn += 10, fill);
    }
    return lsn;
  }

  const TrieEnv& trie_env() const { return static_cast<const TrieEnv&>(layer_->env()); }

  /// Changes one bit of every occurrence of `bytes` in a file of the environment.
  void FlipBitOf(std::string_view bytes, size_t index) {
    const std::string_view file(trie_env().log_file().data(), trie_env().log_file().size());
    char* const map = const_cast<char*>(file.data());
    ASSERT_NE(file.find(bytes), std::string_view::npos);
    for (size_t at = file.find(bytes); at != std::string_view::npos; at = file.find(bytes, at + 1))
      map[at + index] ^= 0x20;
  }

  const TemporaryDirectory root_{"recent"};
  const std::string directory_ = root_ / "memory";
  RecentSpace space_;
  std::unique_ptr<RecentLayer> layer_;
};

TEST_F(RecentLayerTest, GivesTheNewestVersionNotNewerThanTheSnapshot) {
  Put(Lsn(10), "a", "1");
  Put(Lsn(20), "a", "2");
  Apply(Lsn(30), {{MutationKind::kDelete, "a", ""}});
  Put(Lsn(25 + 10), "ab", "x");
  EXPECT_EQ(Get(Lsn(9), "a"), "none");
  EXPECT_EQ(Get(Lsn(10), "a"), "1");
  EXPECT_EQ(Get(Lsn(29), "a"), "2");
  EXPECT_EQ(Get(Lsn(30), "a"), "gone");
  EXPECT_EQ(Get(Lsn(40), "ab"), "x");
  EXPECT_EQ(Get(Lsn(40), "b"), "none");
}

TEST_F(RecentLayerTest, MaxKeepsTheLargerOfRecentAndBase) {
  layer_->set_base_lookup([](std::string_view key, std::string* value) -> StatusOr<bool> {
    if (key != "base") return false;
    *value = "5";
    return true;
  });
  Apply(Lsn(10), {{MutationKind::kMax, "base", "3"}, {MutationKind::kMax, "fresh", "3"}});
  EXPECT_EQ(Get(Lsn(10), "base"), "5");
  EXPECT_EQ(Get(Lsn(10), "fresh"), "3");
  Apply(Lsn(20), {{MutationKind::kMax, "base", "7"}});
  Apply(Lsn(30), {{MutationKind::kMax, "base", "6"}});
  EXPECT_EQ(Get(Lsn(30), "base"), "7");
  std::string lng(600, 'k');
  Apply(Lsn(40), {{MutationKind::kMax, lng, "7"}});
  Apply(Lsn(50), {{MutationKind::kMax, lng, "6"}});
  EXPECT_EQ(Get(Lsn(50), lng), "7");
}

TEST_F(RecentLayerTest, ReadersKeepAnInheritedEnvironmentUntilTheNewOneHasCaughtUp) {
  Put(Lsn(10), "a", "1");
  Put(Lsn(20), "b", "2");
  const std::string inherited = PublishedDirectory();
  Inherit(Lsn(5));
  EXPECT_EQ(layer_->applied(), Lsn(5));
  Put(Lsn(10), "a", "1 from the log");
  EXPECT_EQ(layer_->progress().page().applied.load(), 20u);
  EXPECT_EQ(Get(Lsn(20), "a"), "1");
  EXPECT_EQ(Get(Lsn(20), "b"), "2");
  EXPECT_TRUE(layer_->Verify().ok());
  Inherit(Lsn(5));  // Restart a second time, before the layer has caught up.
  EXPECT_EQ(Get(Lsn(20), "b"), "2");
  Put(Lsn(10), "a", "1 from the log");
  Put(Lsn(20), "b", "2 from the log");
  EXPECT_EQ(Get(Lsn(20), "a"), "1 from the log");
  EXPECT_FALSE(std::filesystem::exists(inherited));
  EXPECT_TRUE(layer_->Verify().ok());
}

TEST_F(RecentLayerTest, KeepsValuesOfEverySizeWhenItMovesToDiskAndBack) {
  space_ = {.disk_directory = root_ / "disk", .memory_limit_bytes = 20 << 20};
  Open();
  const std::vector<size_t> sizes = {0, 256, 257, 512, 513, 5'000, (1 << 20), (1 << 20) + 1, 300};
  const auto value = [&](size_t i) { return std::string(sizes[i], static_cast<char>('a' + i)); };
  const std::string long_key(600, 'k');
  const auto put_all = [&](uint64_t lsn) {
    for (size_t i = 0; i < sizes.size(); ++i)
      Apply(Lsn(lsn + i),
            {{MutationKind::kPut, "k", value(i)}, {MutationKind::kPut, long_key, "v"}});
  };
  const auto expect_all = [&](uint64_t lsn) {
    for (size_t i = 0; i < sizes.size(); ++i) EXPECT_TRUE(Get(Lsn(lsn + i), "k") == value(i)) << i;
    EXPECT_EQ(Get(Lsn(lsn), long_key), "v");
  };
  put_all(10);
  EXPECT_EQ(layer_->medium(), Medium::kMemory);
  for (uint64_t lsn = 100; lsn < 108; ++lsn) PutLargeRows(Lsn(lsn), 'x');
  EXPECT_EQ(layer_->medium(), Medium::kDisk);
  EXPECT_THAT(PublishedDirectory(), testing::StartsWith(space_.disk_directory));
  expect_all(10);
  put_all(200);
  ASSERT_TRUE(layer_->Trim(Lsn(199)).ok());
  EXPECT_EQ(layer_->medium(), Medium::kMemory);
  EXPECT_TRUE(std::filesystem::is_empty(space_.disk_directory));
  expect_all(200);
  EXPECT_TRUE(layer_->Verify().ok());
}

TEST_F(RecentLayerTest, ACorruptValueIsNotReturned) {
  Put(Lsn(10), "small", "a small value");
  Put(Lsn(20), "large", "a large value" + std::string(1'000, '.'));
  FlipBitOf("a small value", 3);
  EXPECT_EQ(Get(Lsn(20), "small"), "corrupt");
  FlipBitOf("a large value", 3);
  EXPECT_EQ(Get(Lsn(20), "large"), "corrupt");
}

/// Otherwise the reader would fall back to the base store and return an older row.
TEST_F(RecentLayerTest, ACorruptKeyDoesNotMakeAVersionAppearAbsent) {
  const auto key = [](int i) { return fmt::format("key {:04} end", i); };
  for (int i = 0; i < 600; ++i) Put(Lsn(10 + i), key(i), "value");
  // Make some keys lower and some higher.
  for (int i = 0; i < 600; i += 37) FlipBitOf(key(i), i % 2 == 0 ? 0 : 5);
  for (int i = 0; i < 600; ++i) {
    EXPECT_THAT(Get(Lsn(1000), key(i)), testing::AnyOf("value", "corrupt")) << i;
    if (i % 37 == 0) {
      EXPECT_EQ(Get(Lsn(1000), key(i)), "corrupt") << i;
    }
  }
}

TEST_F(RecentLayerTest, NoVersionIsStoredOutOfOrderBesideACorruptKey) {
  Put(Lsn(10), "b key", "1");
  Put(Lsn(11), "z key", "1");
  FlipBitOf("b key", 0);  // The key now sorts before "b".
  const Mutation mutation{MutationKind::kPut, "b", "2"};
  std::string bytes;
  EncodeRecord({}, std::span(&mutation, 1), {}, &bytes);
  std::string_view input = bytes;
  const DurableRecord record{Lsn(20), false, RecordView::Parse(&input, Lsn())->mutations()};
  EXPECT_FALSE(layer_->Apply(std::span(&record, 1), Lsn(20)).ok());
  EXPECT_TRUE(layer_->corrupt());
}

TEST_F(RecentLayerTest, NoticesThatAnyOfItsFilesWasDeleted) {
  for (const char* name : {"../progress", "../snapshots", "index", "versions"}) {
    Open();
    EXPECT_TRUE(layer_->Verify().ok());
    ASSERT_TRUE(std::filesystem::remove(PublishedDirectory() + "/" + name));
    EXPECT_EQ(layer_->Verify().code(), StatusCode::kDataLoss) << name;
  }
}

TEST_F(RecentLayerTest, ACorruptProgressPageNeverPromisesMoreThanWasApplied) {
  for (size_t bit = 0; bit < 128; bit += 3) {
    Open();
    Put(Lsn(1000), "a", "1");
    ASSERT_TRUE(layer_->Trim(Lsn(500)).ok());
    ProgressPage& page = layer_->progress().page();
    reinterpret_cast<char*>(&page.applied)[bit / 8] ^= static_cast<char>(1 << bit % 8);
    reinterpret_cast<char*>(&page.covered_from)[bit / 8] ^= static_cast<char>(1 << bit % 8);
    EXPECT_LE(page.applied.load(), 1000u);
    EXPECT_GE(page.covered_from.load(), 500u);
    EXPECT_EQ(layer_->Verify().code(), StatusCode::kDataLoss);
  }
}

TEST_F(RecentLayerTest, TheDigestCountsAVersionThatIsAppliedAgainOnce) {
  const std::string long_key(600, 'k');
  for (const char* value : {"first", "first", "last"})
    Apply(Lsn(10), {{MutationKind::kPut, "a", value}, {MutationKind::kPut, long_key, value}});
  EXPECT_EQ(
      layer_->digests().Sum(Lsn(), Lsn(10)),
      VersionDigest("a", Lsn(10), false, "last") + VersionDigest(long_key, Lsn(10), false, "last"));
}

TEST(RecentSpace, TheLayerIsSizedFromTheSpaceThatExists) {
  constexpr uint64_t kMiB = 1 << 20, kGiB = 1 << 30;
  const auto size = [](uint64_t wanted, uint64_t shm_bytes) {
    const RecentSizing sizing =
        SizeRecentLayer(wanted, SharedMemoryShare(shm_bytes, 3), 100 * kGiB);
    return std::pair(sizing.full_bytes, sizing.preferred);
  };
  EXPECT_EQ(size(kGiB, 24 * kGiB), std::pair(kGiB, Medium::kMemory));
  EXPECT_EQ(size(kGiB, 3 * kGiB), std::pair(256 * kMiB, Medium::kMemory));
  EXPECT_EQ(size(kGiB, kGiB).second, Medium::kMemory);
  EXPECT_EQ(size(kGiB, 64 * kMiB), std::pair(128 * kMiB, Medium::kDisk));
  EXPECT_EQ(size(8 * kMiB, 128 * kMiB), std::pair(8 * kMiB, Medium::kMemory));
}

TEST_F(RecentLayerTest, MaxComparesWithALargeValue) {
  const std::string larger(1'000, '7');
  Apply(Lsn(10), {{MutationKind::kMax, "n", larger}});
  Apply(Lsn(20), {{MutationKind::kMax, "n", std::string(1'000, '6')}});
  EXPECT_EQ(Get(Lsn(20), "n"), larger);
}

TEST_F(RecentLayerTest, ATrimmedValueStaysReadableAcrossARestart) {
  PutLargeRows(Lsn(10), 'a');
  const auto env = *OpenRecentEnv(layer_->env().directory());
  const auto cursor = env->NewCursor();
  ASSERT_TRUE(cursor->Renew(Lsn(10)).ok());
  RecentVersion version;
  ASSERT_TRUE(*cursor->Get("m", &version));
  const Lsn lsn = ReplaceLargeRows(Lsn(10), 3, 'b');
  Inherit(lsn);
  ReplaceLargeRows(lsn, 3, 'c');
  EXPECT_TRUE(version.value == std::string(100'000, 'a'));
}

/// A partly trimmed key must not show an older version than the base store has.
TEST_F(RecentLayerTest, ATrimThatIsCutShortLeavesTheNewestVersions) {
  Put(Lsn(10), "a", "1");
  Put(Lsn(20), "a", "2");
  Apply(Lsn(30), {{MutationKind::kDelete, "a", ""}});
  Put(Lsn(40), "b", "1");
  Put(Lsn(50), "b", "2");
  bool done = false;
  for (int step = 0; !done; ++step) {
    ASSERT_LT(step, 10);
    auto trimmed = layer_->TrimStep(Lsn(50), 1);
    ASSERT_TRUE(trimmed.ok()) << trimmed.status();
    done = *trimmed;
    EXPECT_THAT(Get(Lsn(50), "a"), testing::AnyOf("gone", "none"));
    EXPECT_THAT(Get(Lsn(50), "b"), testing::AnyOf("2", "none"));
  }
  EXPECT_EQ(Get(Lsn(50), "a"), "none");
  EXPECT_EQ(Get(Lsn(50), "b"), "none");
}

TEST_F(RecentLayerTest, AnotherVolumeStartsEmpty) {
  Put(Lsn(10), "a", "1");
  layer_->progress().page().durable.store(10);
  layer_->progress().page().catalog.store(10);
  layer_->progress().page().epoch.store(3);
  layer_.reset();
  RecentOptions options;
  options.directory = directory_;
  options.volume.bytes[0] = 7;
  auto layer = RecentLayer::Open(options);
  ASSERT_TRUE(layer.ok()) << layer.status();
  EXPECT_EQ((*layer)->applied(), Lsn(0));
  // Neither the state nor the rows of the other volume remain.
  const ProgressPage& page = (*layer)->progress().page();
  EXPECT_EQ(page.durable.load() + page.catalog.load() + page.epoch.load() + page.floor.load(), 0u);
  size_t environments = 0;
  for (const auto& entry : std::filesystem::directory_iterator(directory_))
    environments += entry.is_directory() ? 1 : 0;
  EXPECT_EQ(environments, 1u);
}

TEST_F(RecentLayerTest, ResetIsPublishedToReaders) {
  Put(Lsn(10), "a", "1");
  ProgressPage& page = layer_->progress().page();
  const uint64_t generation = page.generation.load();
  ASSERT_TRUE(layer_->Reset(Lsn(50), "/rebuilt").ok());
  EXPECT_GT(page.generation.load(), generation);
  EXPECT_EQ(layer_->progress().ReadPaths()->base_directory, "/rebuilt");
  EXPECT_EQ(page.applied.load(), 50u);
  EXPECT_EQ(page.covered_from.load(), 50u);
  // The skipped records may have changed the catalog.
  EXPECT_EQ(page.catalog.load(), 50u);
  EXPECT_EQ(Get(Lsn(50), "a"), "none");
}

/// A reader on another thread never sees the new applied LSN with the old environment.
TEST_F(RecentLayerTest, ANewPositionIsSeenAfterItsGenerationOnly) {
  ProgressPage& page = layer_->progress().page();
  std::atomic<bool> stop{false};
  std::atomic<uint64_t> wrong{0}, looks{0};
  std::thread reader([&] {
    while (!stop) {
      const uint64_t before = page.generation.load();
      const uint64_t applied = page.applied.load();
      const uint64_t number = page.generation.load();
      // The n-th reset publishes generation 2n and the applied LSN 10n.
      if (before == number && number % 2 == 0 && applied > 10 * (number / 2)) ++wrong;
      ++looks;
    }
  });
  for (uint64_t n = page.generation.load() / 2 + 1; n < 200; ++n) {
    ASSERT_TRUE(layer_->Reset(Lsn(10 * n), "").ok());
    EXPECT_EQ(page.generation.load(), 2 * n);
  }
  while (looks < 1000) std::this_thread::yield();
  stop = true;
  reader.join();
  EXPECT_EQ(wrong, 0u);
}

TEST_F(RecentLayerTest, WaitAppliedWakesUp) {
  std::thread waiter([&] { EXPECT_TRUE(layer_->progress().WaitApplied(Lsn(10), 10'000'000)); });
  while (layer_->progress().page().waiters.load() == 0) std::this_thread::yield();
  Put(Lsn(10), "a", "1");
  waiter.join();
  EXPECT_FALSE(layer_->progress().WaitApplied(Lsn(11), 1000));
}

TEST_F(RecentLayerTest, SnapshotsAreCollectedInOrder) {
  auto second = layer_->snapshots().Publish(Lsn(20), ConnectionId(7), 1);
  auto first = layer_->snapshots().Publish(Lsn(10), ConnectionId(8), 2);
  ASSERT_TRUE(second.ok() && first.ok());
  auto live = layer_->snapshots().Collect();
  ASSERT_EQ(live.size(), 2u);
  EXPECT_EQ(live[0].lsn, Lsn(10));
  EXPECT_EQ(live[1].owner, ConnectionId(7));
  SnapshotTable::Withdraw(*first);
  SnapshotTable::Withdraw(*second);
  EXPECT_TRUE(layer_->snapshots().Collect().empty());
}

TEST_F(RecentLayerTest, ASnapshotIsKeptIfItsProcessCannotBeInspected) {
  ASSERT_TRUE(layer_->snapshots().Publish(Lsn(10), ConnectionId(7), 1).ok());
  rlimit limit;
  ASSERT_EQ(::getrlimit(RLIMIT_NOFILE, &limit), 0);
  const rlimit no_files{.rlim_cur = 0, .rlim_max = limit.rlim_max};
  ASSERT_EQ(::setrlimit(RLIMIT_NOFILE, &no_files), 0);
  const size_t live = layer_->snapshots().Collect().size();
  ASSERT_EQ(::setrlimit(RLIMIT_NOFILE, &limit), 0);
  EXPECT_EQ(live, 1u);
}

TEST_F(RecentLayerTest, FindsEveryVersionOfAFrequentlyChangedKey) {
  for (uint64_t lsn = 2; lsn <= 1'200; lsn += 2) Put(Lsn(lsn), "hot", std::to_string(lsn));
  EXPECT_EQ(Get(Lsn(1), "hot"), "none");
  for (uint64_t lsn = 2; lsn <= 1'201; ++lsn)
    ASSERT_EQ(Get(Lsn(lsn), "hot"), std::to_string(lsn / 2 * 2));
}

TEST_F(RecentLayerTest, ASliceThatFailsAndIsRepeatedCountsOnce) {
  bool has_base = false;
  layer_->set_base_lookup([&](std::string_view, std::string*) -> StatusOr<bool> {
    if (!has_base) return Unavailable("no base store");
    return false;
  });
  const Mutation mutations[] = {{MutationKind::kPut, "a", "1"},
                                {MutationKind::kPut, "a", "2"},
                                {MutationKind::kMax, "n", "3"}};
  std::string bytes[3];
  std::vector<DurableRecord> records;
  for (size_t i = 0; i < 3; ++i) {
    EncodeRecord({}, std::span(&mutations[i], 1), {}, &bytes[i]);
    std::string_view input = bytes[i];
    records.push_back({Lsn(i + 1), false, RecordView::Parse(&input, Lsn())->mutations()});
  }
  EXPECT_FALSE(layer_->Apply(records, Lsn(3)).ok());
  has_base = true;
  ASSERT_TRUE(layer_->Apply(records, Lsn(3)).ok());
  uint64_t digest = 0;
  for (size_t i = 0; i < 3; ++i) {
    EXPECT_EQ(Get(Lsn(i + 1), mutations[i].key), mutations[i].value);
    digest += VersionDigest(mutations[i].key, Lsn(i + 1), false, mutations[i].value);
  }
  EXPECT_EQ(layer_->digests().Sum(Lsn(), Lsn(3)), digest);
}

TEST_F(RecentLayerTest, ATrimFreesTheMemoryAndKeepsVersionsThatArriveMeanwhile) {
  PutLargeRows(Lsn(10), 'x');
  uint64_t lsn = 11;
  for (; lsn < 100; ++lsn) Put(Lsn(lsn), std::to_string(lsn % 30), std::to_string(lsn));
  const std::string old_directory = PublishedDirectory();
  const uint64_t base_generation = layer_->progress().ReadPaths()->base_generation;
  for (; !*layer_->TrimStep(Lsn(10), 5); ++lsn) {
    ASSERT_LT(lsn, 200u);
    Put(Lsn(lsn), std::to_string(lsn % 30), std::to_string(lsn));
  }
  EXPECT_GT(lsn, 100u);
  for (uint64_t i = 11; i < lsn; ++i)
    EXPECT_EQ(Get(Lsn(i), std::to_string(i % 30)), std::to_string(i));
  EXPECT_FALSE(std::filesystem::exists(old_directory));
  EXPECT_LT(trie_env().log_file().size(), size_t{128} << 10);
  EXPECT_EQ(layer_->progress().ReadPaths()->base_generation, base_generation);
  EXPECT_TRUE(layer_->Verify().ok());
}

TEST_F(RecentLayerTest, ATrimDoesNotDropACorruptVersionThatIsStillNeeded) {
  PutLargeRows(Lsn(10), 'x');
  Put(Lsn(20), "a key", "1");
  FlipBitOf("a key", 0);
  EXPECT_EQ(layer_->Trim(Lsn(10)).code(), StatusCode::kUnavailable);
  EXPECT_EQ(layer_->Verify().code(), StatusCode::kDataLoss);
}

TEST_F(RecentLayerTest, NoFlippedBitOrZeroedSlotOfTheIndexHidesAVersion) {
  const std::vector<std::string> keys = {"a", "ab", "ac", "b"};
  for (size_t i = 0; i < keys.size(); ++i) Put(Lsn(10 + i), keys[i], "value");
  size_t noticed = 0;
  const auto expect_no_loss = [&] {
    for (const std::string& key : keys) {
      RecentVersion version;
      const auto found = trie_env().Find(key, Lsn(20), &version);
      noticed += found.ok() ? 0 : 1;
      ASSERT_TRUE(!found.ok() || (*found && version.value == "value")) << key;
    }
  };
  auto* const words = reinterpret_cast<uint64_t*>(trie_env().index_file().data());
  for (size_t i = TrieIndex::kRoot.target; i < 100; ++i) {
    const uint64_t intact = words[i];
    for (int bit = 0; bit <= 64; ++bit) {
      words[i] = bit == 64 ? 0 : intact ^ uint64_t { 1 } << bit;
      expect_no_loss();
    }
    words[i] = intact;
  }
  EXPECT_GT(noticed, 65 * keys.size());
}

/// The writer takes no lock, so a reader sees every state in which a crash could leave the files.
TEST_F(RecentLayerTest, AReaderSeesItsSnapshotWhileKeysAreAdded) {
  constexpr uint64_t kKeys = 20'000;
  const auto key_of = [](uint64_t lsn) { return std::to_string(lsn * 7'919 % 100'003); };
  Put(Lsn(1), key_of(1), "");
  const auto env = *OpenRecentEnv(PublishedDirectory());
  std::thread writer([&] {
    for (uint64_t lsn = 2; lsn <= kKeys; ++lsn) Put(Lsn(lsn), key_of(lsn), "");
  });
  const auto cursor = env->NewCursor();
  for (int scan = 0; scan < 100; ++scan) {
    const Lsn snapshot = layer_->applied();
    uint64_t rows = 0;
    EXPECT_TRUE(cursor->Renew(snapshot).ok() && cursor->SeekForward("0").ok());
    for (std::string_view last; cursor->valid() && cursor->key() > last; ++rows) {
      last = cursor->key();
      EXPECT_TRUE(cursor->Next().ok());
    }
    EXPECT_EQ(rows, snapshot.value());
  }
  writer.join();
}

// Writes random versions of keys that share prefixes, some of them long, and compares the layer
// with a map of key -> LSN -> value.
TEST_F(RecentLayerTest, AgreesWithAModelInBothDirections) {
  SeededRandom random(20);
  std::vector<std::string> keys;
  std::string stem(485, 's');
  for (int i = 0; i < 60; ++i) {
    std::string key = random.Uniform(2) == 0 ? stem : "";
    size_t length = 1 + random.Uniform(8);
    for (size_t j = 0; j < length; ++j) key += static_cast<char>(random.Uniform(3) * 127);
    keys.push_back(key);
  }
  std::map<std::string, std::map<Lsn, std::optional<std::string>>> model;
  uint64_t lsn = 1;
  Lsn trimmed;
  for (int step = 0; step < 1500; ++step) {
    std::map<std::string, Mutation> changes;
    for (size_t i = 0; i <= random.Uniform(4); ++i) {
      const std::string& key = keys[random.Uniform(keys.size())];
      bool gone = random.Uniform(4) == 0;
      changes[key] = {gone ? MutationKind::kDelete : MutationKind::kPut, key, "v"};
    }
    lsn += 1 + random.Uniform(3);
    std::string value = "value " + std::to_string(lsn) + std::string(step % 7 * 100, '.');
    std::vector<Mutation> mutations;
    for (auto& [key, change] : changes) {
      if (change.kind == MutationKind::kPut) change.value = value;
      mutations.push_back(change);
      model[key][Lsn(lsn)] =
          change.kind == MutationKind::kPut ? std::optional(value) : std::nullopt;
    }
    Apply(Lsn(lsn), mutations);
    if (step % 100 == 99) {
      trimmed = Lsn(lsn - random.Uniform(100));
      ASSERT_TRUE(layer_->TrimStep(trimmed, 10).ok());
      ASSERT_TRUE(layer_->Trim(trimmed).ok());
      for (auto& [key, versions] : model) {
        // A trimmed version may remain readable until its space is freed.
        if (Get(trimmed, key) == "none")
          versions.erase(versions.begin(), versions.upper_bound(trimmed));
      }
    }
    if (step % 20 != 0) continue;

    Lsn snapshot(lsn - random.Uniform(std::min<uint64_t>(lsn - trimmed.value(), 60)));
    std::vector<std::pair<std::string, std::optional<std::string>>> expected;
    for (auto& [key, versions] : model) {
      auto after = versions.upper_bound(snapshot);
      if (after == versions.begin()) continue;
      expected.emplace_back(key, std::prev(after)->second);
    }
    const auto opened = layer_->env().NewCursor();
    RecentCursor& cursor = *opened;
    ASSERT_TRUE(cursor.Renew(snapshot).ok());
    std::vector<std::pair<std::string, std::optional<std::string>>> seen;
    auto note = [&] {
      seen.emplace_back(cursor.key(), cursor.version().tombstone
                                          ? std::nullopt
                                          : std::optional(std::string(cursor.version().value)));
    };
    ASSERT_TRUE(cursor.SeekForward("").ok());
    while (cursor.valid()) {
      note();
      ASSERT_TRUE(cursor.Next().ok());
    }
    ASSERT_EQ(seen, expected);
    seen.clear();
    ASSERT_TRUE(cursor.SeekBackward("").ok());
    while (cursor.valid()) {
      note();
      ASSERT_TRUE(cursor.Prev().ok());
    }
    std::reverse(seen.begin(), seen.end());
    ASSERT_EQ(seen, expected);
    for (int i = 0; i < 10; ++i) {
      const std::string& target = keys[random.Uniform(keys.size())];
      auto at = std::find_if(expected.begin(), expected.end(),
                             [&](const auto& e) { return e.first >= target; });
      ASSERT_TRUE(cursor.SeekForward(target).ok());
      ASSERT_EQ(cursor.valid(), at != expected.end());
      if (cursor.valid()) {
        ASSERT_EQ(cursor.key(), at->first);
        ASSERT_TRUE(cursor.Prev().ok());
        ASSERT_EQ(cursor.valid(), at != expected.begin());
        if (cursor.valid()) {
          ASSERT_EQ(cursor.key(), std::prev(at)->first);
        }
      }
      ASSERT_TRUE(cursor.SeekBackward(target).ok());
      ASSERT_EQ(cursor.valid(), at != expected.begin());
      if (cursor.valid()) {
        ASSERT_EQ(cursor.key(), std::prev(at)->first);
        ASSERT_TRUE(cursor.Next().ok());
        ASSERT_EQ(cursor.valid(), at != expected.end());
        if (cursor.valid()) {
          ASSERT_EQ(cursor.key(), at->first);
        }
      }
      RecentVersion version;
      auto found = cursor.Get(target, &version);
      ASSERT_TRUE(found.ok());
      ASSERT_EQ(*found, at != expected.end() && at->first == target);
      if (*found) {
        ASSERT_EQ(version.tombstone, !at->second.has_value());
      }
    }
  }
}

}  // namespace
}  // namespace sixfold::storage
