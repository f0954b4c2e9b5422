// Compares an OverlayView with a map that holds the same rows, and tests the life of a commit in
// the CommitOverlay.
#include "core/engine/txn/overlay/overlay_view.h"

#include <fmt/format.h>
#include <gtest/gtest.h>

#include <array>
#include <future>
#include <map>

#include "core/base/clock.h"
#include "core/base/random.h"
#include "storage/client/in_process_volume.h"

namespace sixfold::txn {
namespace {

class OverlayViewTest : public testing::Test {
 protected:
  using Rows = std::map<std::string, std::string>;  // As a change, an empty value deletes a row.
  using Pairs = std::vector<std::pair<std::string, std::string>>;
  static constexpr uint64_t kKeys = 300;

  static std::string Key(uint64_t number) { return fmt::format("k{:03}", number); }

  static std::vector<storage::Mutation> Mutations(const Rows& changes) {
    using enum storage::MutationKind;
    std::vector<storage::Mutation> mutations;
    for (const auto& [key, value] : changes)
      mutations.push_back({value.empty() ? kDelete : kPut, key, value});
    return mutations;
  }

  /// Commits the changes to storage, and returns their LSN.
  Lsn Store(const Rows& changes) {
    storage::CommitRequest request;
    request.mutations = Mutations(changes);
    const auto lsn = std::make_shared<std::promise<Lsn>>();
    std::future<Lsn> result = lsn->get_future();
    volume_->Commit(request, [lsn](storage::CommitOutcome, Lsn at) { lsn->set_value(at); });
    return result.get();
  }

  std::shared_ptr<OverlayCommit> Submit(const Rows& changes) {
    std::shared_ptr<OverlayCommit> commit = overlay_.Add(Mutations(changes), nullptr);
    submitted_ = overlay_.MarkSubmitted(commit);
    return commit;
  }

  void MakeDurable(OverlayCommit& commit, const Rows& changes) {
    commit.set_lsn(Store(changes));
    overlay_.Decide(commit, /*durable=*/true);
  }

  void ShowSubmitted() {
    view_.set_scope({Lsn(), submitted_, overlay_.chain()});
    ASSERT_TRUE(view_.Renew(volume_->Progress().applied).ok());
  }

  /// Returns changes to adjacent keys and applies them to `model_`. A run of deletes can be long
  /// enough for storage to jump over it.
  Rows RandomChanges() {
    Rows changes;
    const bool deletes = random_.Uniform(3) == 0;
    const uint64_t first = random_.Uniform(kKeys);
    const uint64_t end = std::min(kKeys, first + 1 + random_.Uniform(deletes ? 120 : 60));
    for (uint64_t i = first; i < end; ++i) {
      if (deletes) {
        changes[Key(i)] = "";
        model_.erase(Key(i));
      } else {
        model_[Key(i)] = changes[Key(i)] = std::to_string(random_.Uniform(1000));
      }
    }
    return changes;
  }

  /// Reads the cursor's range, forward in as few calls as the cursor allows, or backward.
  static Pairs Read(storage::RowCursor& cursor, bool forward) {
    Pairs rows;
    EXPECT_TRUE((forward ? cursor.SeekForward("") : cursor.SeekBackward("")).ok());
    while (cursor.Valid() && rows.size() <= kKeys) {
      std::array<storage::RowView, 7> taken;
      const size_t count = forward ? cursor.TakeRows(taken).value() : 0;
      for (size_t i = 0; i < count; ++i) rows.emplace_back(taken[i].key, taken[i].value);
      if (count > 0) continue;
      rows.emplace_back(cursor.row().key, cursor.row().value);
      EXPECT_TRUE((forward ? cursor.Next() : cursor.Prev()).ok());
    }
    if (!forward) std::ranges::reverse(rows);
    return rows;
  }

  void CompareWithModel() {
    const auto cursor = view_.NewCursor("k", "l");
    ASSERT_EQ(Read(*cursor, true), Pairs(model_.begin(), model_.end()));
    for (int range = 0; range < 3; ++range) {
      const uint64_t first = random_.Uniform(kKeys);
      const std::string begin = Key(first), end = Key(first + 1 + random_.Uniform(kKeys - first));
      const Pairs expected(model_.lower_bound(begin), model_.lower_bound(end));
      ASSERT_TRUE(cursor->SetRange(begin, end));
      ASSERT_EQ(Read(*cursor, true), expected);
      ASSERT_EQ(Read(*cursor, false), expected);
      ASSERT_EQ(ValueOf(begin), model_.contains(begin) ? model_[begin] : "");
    }
  }

  std::string ValueOf(const std::string& key) {
    storage::RowView row;
    return view_.Get(key, &row).value() ? std::string(row.value) : "";
  }

  SystemClock clock_;
  SeededRandom random_{26};
  const std::unique_ptr<storage::InProcessVolume> volume_ =
      storage::InProcessVolume::Create().value();
  CommitOverlay overlay_{*volume_, clock_};
  OverlayView view_{*volume_, overlay_};
  uint64_t submitted_ = 0;
  Rows model_;
};

TEST_F(OverlayViewTest, ShowsTheSameRowsAsAMap) {
  for (int round = 0; round < 150; ++round) {
    SCOPED_TRACE(round);
    std::vector<std::pair<std::shared_ptr<OverlayCommit>, Rows>> pending;
    for (uint64_t left = 1 + random_.Uniform(3); left > 0; --left) {
      Rows changes = RandomChanges();
      pending.emplace_back(Submit(changes), changes);
    }
    ShowSubmitted();
    ASSERT_NO_FATAL_FAILURE(CompareWithModel());

    // The same rows are shown from durable commits above the stored LSN, and then from storage.
    const Lsn before = volume_->Progress().applied;
    for (const auto& [commit, changes] : pending) MakeDurable(*commit, changes);
    view_.set_scope({volume_->durable(), 0, nullptr});
    for (const Lsn stored : {before, volume_->Progress().applied}) {
      ASSERT_TRUE(view_.Renew(stored).ok());
      ASSERT_NO_FATAL_FAILURE(CompareWithModel());
    }
    view_.Release();
    if (round % 20 == 19) volume_->Checkpoint();
  }
}

TEST_F(OverlayViewTest, HidesLaterSubmissions) {
  Submit({{"a", "1"}});
  ShowSubmitted();
  Submit({{"a", "2"}, {"b", "2"}});
  EXPECT_EQ(ValueOf("a"), "1");
  EXPECT_EQ(ValueOf("b"), "");
}

TEST_F(OverlayViewTest, FailsOnceAShownCommitIsRefused) {
  const auto commit = Submit({{"a", "1"}});
  ShowSubmitted();
  overlay_.Decide(*commit, /*durable=*/false);
  storage::RowView row;
  EXPECT_EQ(view_.Get("a", &row).status().code(), StatusCode::kAborted);
}

TEST_F(OverlayViewTest, KeepsAnAppliedCommitOnlyWhileAViewNeedsIt) {
  const Rows changes = {{"a", "1"}};
  const auto commit = Submit(changes);
  ShowSubmitted();
  MakeDurable(*commit, changes);
  Submit({{"b", "1"}});
  EXPECT_EQ(ValueOf("a"), "1");
  EXPECT_EQ(overlay_.commits(), 2u);
  view_.Release();
  Submit({{"c", "1"}});
  EXPECT_EQ(overlay_.commits(), 2u);
}

TEST_F(OverlayViewTest, ABrokenChainAcceptsNoCommitUntilAllOfItsCommitsAreDecided) {
  const Rows changes = {{"c", "1"}};
  const auto first = Submit({{"a", "1"}}), second = Submit({{"b", "1"}});
  overlay_.Decide(*first, /*durable=*/false);
  EXPECT_EQ(overlay_.Add(Mutations(changes), nullptr), nullptr);
  overlay_.Decide(*second, /*durable=*/false);
  EXPECT_EQ(overlay_.Add(Mutations(changes), first->chain().get()), nullptr);
  EXPECT_NE(overlay_.Add(Mutations(changes), nullptr), nullptr);
}

}  // namespace
}  // namespace sixfold::txn
