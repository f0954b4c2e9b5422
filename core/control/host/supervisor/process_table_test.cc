#include "core/control/host/supervisor/process_table.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "core/base/disk/temporary_directory.h"

namespace sixfold::control {
namespace {

class ProcessTableTest : public testing::Test {
 protected:
  ~ProcessTableTest() override {
    for (const auto& row : table_->rows())
      if (row->running()) KillProcess(row->identity()).Wait();
  }

  std::unique_ptr<ProcessTable> OpenTable() {
    return std::make_unique<ProcessTable>(loop_, clock_, config_, *state_, directory_.path(),
                                          *state_->Processes());
  }
  /// Returns hooks that run a program which only waits, and that record its starts and exits.
  Supervised::Hooks Sleeper(const std::string& label) {
    return {[this](const Supervised&, ProcessSpec* spec) {
              spec->arguments = {"/bin/sleep", "60"};
              spec->log_file = directory_ / "log";
            },
            [this, label](bool adopted) {
              history_.push_back((adopted ? "adopt " : "start ") + label);
            },
            [this, label](const ProcessEnd&) { history_.push_back("exit " + label); }};
  }
  void ExpectHistory(const std::vector<std::string>& expected) {
    bool timed_out = false;
    const auto timeout = loop_.After(30'000'000, [&] { timed_out = true; });
    while (history_.size() < expected.size() && !timed_out) loop_.RunOnce();
    EXPECT_EQ(std::exchange(history_, {}), expected);
  }

  const TemporaryDirectory directory_{"process-table"};
  EventLoop loop_;
  SystemClock clock_;
  ClusterConfig config_;
  std::unique_ptr<ControlState> state_ = ControlState::Open(directory_ / "state").value();
  std::unique_ptr<ProcessTable> table_ = OpenTable();
  std::vector<std::string> history_;
};

TEST_F(ProcessTableTest, AReplacementStartsAfterTheExitAndIsNoFailure) {
  Supervised& row = table_->Add(ProcessKind::kBackup, "", Sleeper("a"));
  row.SetWanted(true);
  row.Replace();
  row.Replace();
  ExpectHistory({"start a", "exit a", "start a"});
  EXPECT_EQ(row.restarts(), 0u);
  row.Kill();
  ExpectHistory({"exit a", "start a"});
  EXPECT_EQ(row.restarts(), 1u);
  EXPECT_THAT(row.failure(), testing::HasSubstr("sixfold-backup exited (killed by signal 9"));
}

TEST_F(ProcessTableTest, StopsOneKindAfterAnotherAndCancelsReplacements) {
  Supervised& storage = table_->Add(ProcessKind::kStorage, "az", Sleeper("storage"));
  Supervised& proxy = table_->Add(ProcessKind::kProxy, "", Sleeper("proxy"));
  storage.SetWanted(true);
  proxy.SetWanted(true);
  proxy.Replace();
  table_->Stop({ProcessKind::kProxy, ProcessKind::kInstance, ProcessKind::kStorage},
               [this] { history_.emplace_back("done"); });
  EXPECT_TRUE(storage.wanted());
  ExpectHistory({"start storage", "start proxy", "exit proxy", "exit storage", "done"});
  EXPECT_TRUE(state_->Processes()->empty());
}

TEST_F(ProcessTableTest, ARowRemainsUntilItsProcessHasExited) {
  table_->Reconcile(ProcessKind::kReadServer, {"a"}, Sleeper("a"));
  table_->Reconcile(ProcessKind::kReadServer, {"b"}, Sleeper("b"));
  EXPECT_NE(table_->Find(ProcessKind::kReadServer, "a"), nullptr);
  ExpectHistory({"start a", "start b", "exit a"});
  table_->Reconcile(ProcessKind::kReadServer, {"b"});
  ASSERT_EQ(table_->rows().size(), 1u);
  EXPECT_EQ(table_->rows()[0]->name(), "read-server-b");
}

TEST_F(ProcessTableTest, TheNextTableAdoptsOnlyWhatIsRunning) {
  table_->Add(ProcessKind::kBackup, "", Sleeper("a")).SetWanted(true);
  table_ = OpenTable();
  table_->Add(ProcessKind::kReplicator, "", Sleeper("b")).AdoptIfRunning();
  table_->Add(ProcessKind::kBackup, "", Sleeper("a")).AdoptIfRunning();
  ExpectHistory({"start a", "adopt a"});
}

}  // namespace
}  // namespace sixfold::control
