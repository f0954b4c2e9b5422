#include "core/base/runtime/blocking_calls.h"

#include <gtest/gtest.h>

#include <future>
#include <optional>
#include <vector>

#include "core/base/runtime/event_loop.h"

namespace sixfold {
namespace {

class BlockingCallsTest : public testing::Test {
 protected:
  /// Starts a call that returns only after `release_` is set.
  void Hang(uint64_t timeout_ms) {
    const auto wait = [released = released_] {
      released.wait();
      return OkStatus();
    };
    calls_->Run("the check of /a", timeout_ms, wait,
                [this](const Status& status) { outcomes_.push_back(status); });
  }

  StatusOr<int> RunQuickCall(BlockingCalls& calls) {
    std::optional<StatusOr<int>> result;
    calls.Run(
        "a sum", 60'000, [] { return StatusOr<int>(42); }, [&](auto sum) { result = sum; });
    EXPECT_FALSE(result);
    while (!result) loop_.RunOnce();
    return *result;
  }

  EventLoop loop_;
  std::unique_ptr<BlockingCalls> calls_ = std::make_unique<BlockingCalls>(loop_);
  std::promise<void> release_;
  std::shared_future<void> released_ = release_.get_future();
  std::vector<Status> outcomes_;
};

TEST_F(BlockingCallsTest, AHungCallTimesOutOnceAndDelaysNoOther) {
  Hang(1);
  EXPECT_EQ(RunQuickCall(*calls_).value_or(0), 42);
  while (outcomes_.empty()) loop_.RunOnce();
  EXPECT_FALSE(calls_->idle());
  release_.set_value();
  while (!calls_->idle()) loop_.RunOnce();
  EXPECT_EQ(outcomes_, std::vector{DeadlineExceeded("the check of /a did not finish within 1 ms")});
}

TEST_F(BlockingCallsTest, BoundsTheOverdueThreads) {
  for (size_t i = 0; i < BlockingCalls::kMaxOverdue; ++i) Hang(1);
  while (outcomes_.size() < BlockingCalls::kMaxOverdue) loop_.RunOnce();
  EXPECT_TRUE(absl::IsResourceExhausted(RunQuickCall(*calls_).status()));
  release_.set_value();
  while (!calls_->idle()) loop_.RunOnce();
  EXPECT_TRUE(RunQuickCall(*calls_).ok());
}

TEST_F(BlockingCallsTest, ACallbackMayDestroyTheObjectWhileACallHangs) {
  Hang(BlockingCalls::kNoTimeout);
  calls_->Run("nothing", 60'000, OkStatus, [this](const Status&) { calls_.reset(); });
  while (calls_ != nullptr) loop_.RunOnce();
  release_.set_value();
  BlockingCalls others(loop_);
  EXPECT_TRUE(RunQuickCall(others).ok());
  EXPECT_TRUE(outcomes_.empty());
}

}  // namespace
}  // namespace sixfold
