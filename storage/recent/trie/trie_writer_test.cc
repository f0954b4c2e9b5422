#include "storage/recent/trie/trie_writer.h"

#include <gtest/gtest.h>
#include <signal.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <unistd.h>

#include <map>

#include "core/base/disk/temporary_directory.h"
#include "core/base/random.h"
#include "storage/recent/trie/trie_cursor.h"

namespace sixfold::storage {
namespace {

class TrieWriterTest : public testing::Test {
 protected:
  static constexpr uint64_t kKeys = 5'003;

  /// Returns the key that the commit `n` changes. Each key recurs after kKeys commits.
  static std::string KeyOf(uint64_t n) { return std::to_string(n * 1'237 % kKeys); }
  /// Writes the commit `n`, whose LSN and commit number are also `n`.
  Status Commit(uint64_t n) {
    RETURN_IF_ERROR(writer_->Begin());
    RETURN_IF_ERROR(writer_->Put(KeyOf(n), {std::to_string(n), Lsn(n)}));
    return writer_->Commit();
  }
  /// Checks that a scan at the commit `last` finds the newest version of each key.
  void ExpectCommitsUpTo(uint64_t last) const {
    std::map<std::string, std::string> expected, seen;
    for (uint64_t n = last - std::min(last, kKeys) + 1; n <= last; ++n)
      expected[KeyOf(n)] = std::to_string(n);
    TrieCursor cursor(*reader_);
    ASSERT_TRUE(cursor.Renew(Lsn(last)).ok());
    Status moved = cursor.SeekForward("");
    for (; moved.ok() && cursor.valid(); moved = cursor.Next())
      seen.emplace(cursor.key(), cursor.version().value);
    ASSERT_TRUE(moved.ok()) << moved;
    ASSERT_EQ(seen, expected);
  }
  uint64_t PublishedCommits() const { return reader_->index().header().commits.load(); }

  const TemporaryDirectory root_{"trie"};
  const std::unique_ptr<TrieWriter> writer_ = *TrieWriter::Create(root_ / "env");
  const std::unique_ptr<TrieEnv> reader_ = *TrieEnv::OpenToRead(root_ / "env");
};

TEST_F(TrieWriterTest, AnotherProcessReadsEveryCommitWhileTheWriterRunsAndAfterItIsKilled) {
  const pid_t child = ::fork();
  ASSERT_GE(child, 0);
  if (child == 0) {
    for (uint64_t n = 1; n <= 300'000 && Commit(n).ok();) ++n;
    ::_exit(0);
  }
  bool exited = false;
  while (!exited && PublishedCommits() < 4 * kKeys && !HasFatalFailure()) {
    ExpectCommitsUpTo(PublishedCommits());
    exited = ::waitpid(child, nullptr, WNOHANG) == child;
  }
  if (!exited) {
    ::kill(child, SIGKILL);
    ::waitpid(child, nullptr, 0);
  }
  ASSERT_GE(PublishedCommits(), 4 * kKeys);
  ExpectCommitsUpTo(PublishedCommits());
  ExpectCommitsUpTo(kKeys / 2);
}

TEST_F(TrieWriterTest, ContinuesAfterItsFilesCouldNotGrow) {
  rlimit original;
  ASSERT_EQ(::getrlimit(RLIMIT_FSIZE, &original), 0);
  const rlimit small = {100'000, original.rlim_max};
  const auto handler = ::signal(SIGXFSZ, SIG_IGN);
  ASSERT_EQ(::setrlimit(RLIMIT_FSIZE, &small), 0);
  uint64_t n = 1;
  while (n < kKeys && Commit(n).ok()) ++n;
  ::setrlimit(RLIMIT_FSIZE, &original);
  ::signal(SIGXFSZ, handler);
  ASSERT_LT(n, kKeys);
  writer_->Abort();
  EXPECT_FALSE(writer_->env()->faulted());
  ExpectCommitsUpTo(n - 1);
  for (; n <= 2 * kKeys; ++n) ASSERT_TRUE(Commit(n).ok());
  ExpectCommitsUpTo(2 * kKeys);
}

/// Both searches pass over the nodes that have not changed, and are compared with a full search.
TEST_F(TrieWriterTest, FindsExactlyTheKeysThatHaveChangedSinceAnLsn) {
  constexpr uint64_t kLast = kKeys + 1'000;
  for (uint64_t n = 1; n <= kLast; ++n) ASSERT_TRUE(Commit(n).ok());
  SeededRandom random(3);
  for (int round = 0; round < 300; ++round) {
    const uint64_t since = kLast - random.Uniform(40);
    const std::string from = KeyOf(random.Uniform(kKeys)), to = KeyOf(random.Uniform(kKeys)) + "5";
    if (from == to) continue;
    const auto [begin, end] = std::minmax(from, to);
    std::vector<std::string> changed, seen;
    for (uint64_t n = since + 1; n <= kLast; ++n) {
      if (KeyOf(n) >= begin && KeyOf(n) < end) changed.push_back(KeyOf(n));
    }
    std::ranges::sort(changed);
    const std::string boundary = changed.empty() ? to
                                 : from < to     ? changed.front()
                                                 : changed.back() + '\0';
    ASSERT_EQ(*TrieCursor(*reader_).UnchangedUntil(from, to, Lsn(since)), boundary);

    const auto history = *reader_->ReadHistory({begin, end, Lsn(since)});
    std::string_view key;
    std::vector<RecentVersion> versions;
    while (*history->Next(&key, &versions)) seen.emplace_back(key);
    ASSERT_EQ(seen, changed);
  }
}

}  // namespace
}  // namespace sixfold::storage
