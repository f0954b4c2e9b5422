#include "storage/node/apply/retired_environments.h"

#include <gtest/gtest.h>

#include "core/base/disk/temporary_directory.h"
#include "storage/recent/trie/trie_env.h"

namespace sixfold::storage {
namespace {

struct RetirementClock final : Clock {
  uint64_t MonotonicNanos() const override { return now_ns; }
  int64_t WallMicros() const override { return 0; }
  uint64_t now_ns = 0;
};

/// Keeps its last job for the test to run.
class JobKeeper final : public BackgroundWorker {
 public:
  explicit JobKeeper(std::function<void()>* job) : job_(job) {}
  void Run(std::function<void()> job, std::function<void()>) override { *job_ = std::move(job); }

 private:
  std::function<void()>* const job_;
};

TEST(RetiredEnvironments, OnlyALargeEnvironmentIsClosedLaterAndInTheBackground) {
  const TemporaryDirectory directory("retired");
  RetirementClock clock;
  std::function<void()> job;
  RetiredEnvironments retired(clock, [&] { return std::make_unique<JobKeeper>(&job); });
  const auto retire = [&](const char* name, size_t bytes) {
    const std::shared_ptr<const RecentEnv> env = *TrieEnv::Create(directory / name);
    retired.Add(env, bytes);
    return std::weak_ptr(env);
  };
  const auto small = retire("small", size_t{1} << 20);
  const auto large = retire("large", size_t{1} << 30);
  EXPECT_TRUE(small.expired());
  retired.Tick();
  EXPECT_FALSE(job);
  clock.now_ns += 1'000'000'000;
  retired.Tick();
  ASSERT_TRUE(job);
  EXPECT_FALSE(large.expired());
  job();
  EXPECT_TRUE(large.expired());
}

}  // namespace
}  // namespace sixfold::storage
