#include "core/control/store/operations/operations.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "core/base/disk/temporary_directory.h"
#include "core/control/store/operations/job.h"
#include "core/control/store/state/control_state.h"

namespace sixfold::control {
namespace {

/// Notes the calls that it receives, together with its checkpoint.
class NotingTask final : public OperationTask {
 public:
  NotingTask(OperationContext& context, std::vector<std::string>& calls)
      : context_(context), calls_(calls) {}
  void Run() override { calls_.push_back("run " + context_.record().checkpoint); }
  void Cancel() override { calls_.push_back("cancel " + context_.record().checkpoint); }

 private:
  OperationContext& context_;
  std::vector<std::string>& calls_;
};

class OperationsTest : public testing::Test {
 protected:
  void Restart() {
    operations_ = Operations::Open(loop_, clock_, *state_).value();
    operations_->Register("test", [this](OperationContext& context) {
      context_ = &context;
      return std::make_unique<NotingTask>(context, calls_);
    });
  }
  void AwaitCalls(size_t count) {
    while (calls_.size() < count) loop_.RunOnce();
  }
  StatusOr<JsonObject> RunScript(const std::string& script, uint64_t timeout_ms = 0) {
    std::optional<StatusOr<JsonObject>> outcome;
    const Job job(
        loop_, {{"/bin/sh", "-c", script}, directory_ / "log", directory_ / "lock", timeout_ms},
        [this](const OperationProgress& progress) { calls_.push_back(progress.phase); },
        [&](StatusOr<JsonObject> result) { outcome = std::move(result); });
    while (!outcome) loop_.RunOnce();
    return *outcome;
  }

  const TemporaryDirectory directory_{"operations"};
  const SystemClock clock_{};
  EventLoop loop_;
  const std::unique_ptr<ControlState> state_ = ControlState::Open(directory_ / "state").value();
  std::unique_ptr<Operations> operations_;
  OperationContext* context_ = nullptr;
  std::vector<std::string> calls_;
};

TEST_F(OperationsTest, WorkAndCancellationResumeAfterRestarts) {
  Restart();
  const std::string id = operations_->Start("test", "demo", JsonObject::Of({{"n", 1}})).value().id;
  AwaitCalls(1);
  ASSERT_TRUE(context_->SaveCheckpoint("half").ok());
  Restart();
  AwaitCalls(2);
  ASSERT_TRUE(operations_->Cancel(id).ok());
  Restart();
  AwaitCalls(4);
  EXPECT_THAT(calls_, testing::ElementsAre("run ", "run half", "cancel half", "cancel half"));
  context_->Finish(OperationCancelled());
  Restart();
  EXPECT_EQ(operations_->Find(id)->state, OperationState::kCancelled);
  EXPECT_EQ(operations_->Find(id)->parameters, JsonObject::Of({{"n", 1}}));
}

TEST_F(OperationsTest, OnlyTheNewestFinishedRecordsAreKept) {
  Restart();
  const std::string running = operations_->Start("test", "demo", JsonObject()).value().id;
  AwaitCalls(1);
  for (size_t i = 0; i < 103; ++i) {
    ASSERT_TRUE(operations_->Start("test", "demo", JsonObject()).ok());
    AwaitCalls(i + 2);
    context_->Finish(JsonObject());
  }
  Restart();
  AwaitCalls(105);
  EXPECT_EQ(operations_->List().size(), 101u);
  EXPECT_FALSE(operations_->Find(running)->finished());
}

TEST_F(OperationsTest, JobReportsProgressResultsAndErrors) {
  EXPECT_EQ(RunScript(R"(echo '{"progress":{"phase":"p"}}'; echo '{"result":{"n":1}}')").value(),
            JsonObject::Of({{"n", 1}}));
  EXPECT_THAT(calls_, testing::ElementsAre("p"));
  EXPECT_EQ(RunScript(R"(echo '{"error":{"code":5,"message":"gone"}}'; exit 1)").status(),
            NotFound("gone"));
  EXPECT_TRUE(absl::IsDeadlineExceeded(RunScript("exec sleep 600", 10).status()));
}

TEST_F(OperationsTest, JobThatCrashesIsAttemptedThreeTimes) {
  const auto outcome = RunScript(R"(echo '{"progress":{"phase":"p"}}'; kill -9 $$)");
  EXPECT_THAT(std::string(MessageOf(outcome.status())), testing::HasSubstr("killed by signal 9"));
  EXPECT_EQ(calls_.size(), 3u);
}

}  // namespace
}  // namespace sixfold::control
