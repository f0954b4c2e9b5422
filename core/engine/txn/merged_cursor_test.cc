#include "core/engine/txn/merged_cursor.h"

#include <gtest/gtest.h>

#include <set>

#include "core/base/random.h"

namespace sixfold::txn {
namespace {

std::string NumberedKey(uint64_t number) { return fmt::format("{:04}", number); }

/// A view of a set of keys that counts the steps of its cursors.
class CountingView final : public storage::ReadView {
 public:
  explicit CountingView(uint64_t rows) {
    for (uint64_t i = 0; i < rows; ++i) keys.insert(NumberedKey(i));
  }
  Lsn lsn() const override { return Lsn(version); }
  StatusOr<bool> Get(std::string_view key, storage::RowView*) override {
    return keys.contains(key);
  }
  std::unique_ptr<storage::RowCursor> NewCursor(std::string_view begin,
                                                std::string_view end) override {
    return std::make_unique<Cursor>(*this, begin, end);
  }
  Status Renew(Lsn) override { return OkStatus(); }
  void Release() override {}

  using Keys = std::set<std::string, std::less<>>;
  Keys keys;
  uint64_t version = 1;
  uint64_t steps = 0;

 private:
  class Cursor final : public storage::RowCursor {
   public:
    Cursor(CountingView& view, std::string_view begin, std::string_view end)
        : view_(view), begin_(begin), end_(end) {}
    Status SeekForward(std::string_view target) override {
      return MoveTo(view_.keys.lower_bound(target));
    }
    Status SeekBackward(std::string_view target) override {
      const auto after = view_.keys.lower_bound(target);
      return MoveTo(after == view_.keys.begin() ? view_.keys.end() : std::prev(after));
    }
    Status Next() override { return MoveTo(view_.keys.upper_bound(row_.key)); }
    Status Prev() override { return SeekBackward(row_.key); }
    bool Valid() const override { return row_.key >= begin_ && row_.key < end_; }
    const storage::RowView& row() const override { return row_; }

   private:
    Status MoveTo(Keys::const_iterator at) {
      ++view_.steps;
      row_.key = at == view_.keys.end() ? std::string_view() : *at;
      return OkStatus();
    }

    CountingView& view_;
    const std::string begin_, end_;
    storage::RowView row_;
  };
};

/// Returns the first or last row with a number in [begin, end), or an empty string.
std::string OutermostRow(CountingView& view, const WriteSet& changes, uint32_t limit,
                         uint64_t begin, uint64_t end, bool last) {
  MergedCursor cursor(view, &changes, limit, NumberedKey(begin), NumberedKey(end));
  if (last) {
    cursor.SeekBackward({});
  } else {
    cursor.SeekForward({});
  }
  return cursor.Valid() ? std::string(cursor.key()) : "";
}

/// Returns the same as OutermostRow(), by looking up every key.
std::string OutermostRowByLookup(CountingView& view, const WriteSet& changes, uint32_t limit,
                                 uint64_t begin, uint64_t end, bool last) {
  for (uint64_t i = begin; i < end; ++i) {
    const std::string key = NumberedKey(last ? end - 1 - (i - begin) : i);
    std::string_view value;
    if (MergedGet(view, &changes, limit, key, &value)) return key;
  }
  return "";
}

TEST(MergedCursorTest, DeletingTheOutermostRowRepeatedlyTakesLinearWork) {
  constexpr uint32_t kRows = 2000;
  for (const bool last : {false, true}) {
    CountingView view(kRows);
    WriteSet changes(1 << 26);
    for (uint32_t i = 0; i < kRows; ++i) {
      const std::string key = OutermostRow(view, changes, i + 1, 0, kRows, last);
      ASSERT_EQ(key, NumberedKey(last ? kRows - 1 - i : i));
      changes.Delete(key, i + 1);
    }
    EXPECT_LT(view.steps, 20 * kRows);
  }
}

TEST(MergedCursorTest, SkipsNoRowAfterInsertsRollbacksAndCommits) {
  constexpr uint64_t kRows = 100;
  SeededRandom random(7);
  for (int round = 0; round < 30; ++round) {
    CountingView view(kRows);
    WriteSet changes(1 << 26);
    for (uint32_t statement = 1; statement < 40; ++statement) {
      const uint64_t key = random.Uniform(kRows), action = random.Uniform(8);
      if (action == 0) {
        changes.Undo(changes.Mark() - random.Uniform(changes.Mark() / 4 + 1));
      } else if (action == 1) {
        view.keys.insert(NumberedKey(key + kRows));
        ++view.version;
      } else if (action < 5) {
        changes.Put(NumberedKey(2 * key), "", statement);
      } else {
        for (uint64_t i = 2 * key; i < 2 * key + 40; ++i) {
          if (i < kRows || i % 2 == 0) changes.Delete(NumberedKey(i), statement);
        }
      }
      for (int seek = 0; seek < 6; ++seek) {
        const uint64_t begin = random.Uniform(2 * kRows), end = begin + 1 + random.Uniform(kRows);
        const auto limit =
            static_cast<uint32_t>(statement + 1 - random.Uniform(2) * random.Uniform(statement));
        const bool last = random.Uniform(2) == 0;
        ASSERT_EQ(OutermostRow(view, changes, limit, begin, end, last),
                  OutermostRowByLookup(view, changes, limit, begin, end, last));
      }
    }
  }
}

}  // namespace
}  // namespace sixfold::txn
