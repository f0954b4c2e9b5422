// Tests the estimates of ReadView::Sample(), for rows in the recent layer, in the base store and in
// both.
#include <gtest/gtest.h>

#include <future>

#include "storage/client/in_process_volume.h"

namespace sixfold::storage {
namespace {

class KeySampleTest : public testing::Test {
 protected:
  static constexpr uint64_t kRows = 40'000;

  /// The keys are dense at the start and sparse at the end.
  static std::string KeyOf(uint64_t row) { return fmt::format("k{:016x}", row * row * row); }

  void Change(MutationKind kind, uint64_t first, uint64_t end) {
    const std::string value(kind == MutationKind::kPut ? value_bytes_ : 0, 'v');
    std::vector<std::string> keys;
    for (uint64_t row = first; row < end; ++row) keys.push_back(KeyOf(row));
    CommitRequest request;
    for (const std::string& key : keys) request.mutations.push_back({kind, key, value});
    std::promise<Lsn> decided;
    volume_->Commit(request, [&](CommitOutcome, Lsn lsn) { decided.set_value(lsn); });
    newest_ = decided.get_future().get();
  }

  void ExpectRows(uint64_t first, uint64_t end, double expected) {
    KeySample sample;
    ASSERT_TRUE((*volume_->OpenView(newest_))->Sample(KeyOf(first), KeyOf(end), 256, &sample).ok());
    double rows = 0, bytes = 0;
    for (const SampledKey& key : sample) {
      EXPECT_TRUE(KeyOf(first) <= key.key && key.key < KeyOf(end)) << key.key;
      rows += static_cast<double>(key.rows);
      bytes += static_cast<double>(key.bytes);
    }
    EXPECT_NEAR(rows, expected, expected / 4);
    const double stored = rows * static_cast<double>(value_bytes_ + KeyOf(0).size());
    EXPECT_NEAR(bytes, stored, stored / 4);
  }

  void ExpectAllRows() {
    ExpectRows(0, kRows, kRows);
    ExpectRows(0, 3000, 3000);
    ExpectRows(kRows - 3000, 2 * kRows, 3000);
    ExpectRows(777, 778, 1);
    ExpectRows(kRows, 2 * kRows, 0);
  }

  const std::unique_ptr<InProcessVolume> volume_ = *InProcessVolume::Create();
  Lsn newest_;
  size_t value_bytes_ = 200;
};

TEST_F(KeySampleTest, CountsEachRowOnceInWhicheverLayer) {
  Change(MutationKind::kPut, 0, kRows);
  ExpectAllRows();
  volume_->Checkpoint();
  ExpectAllRows();
  value_bytes_ *= 4;
  Change(MutationKind::kPut, 0, kRows);
  ExpectAllRows();
}

TEST_F(KeySampleTest, OmitsDeletedRows) {
  Change(MutationKind::kPut, 0, kRows);
  volume_->Checkpoint();
  Change(MutationKind::kDelete, 0, 30'000);
  ExpectRows(0, 30'000, 0);
  ExpectRows(0, kRows, 10'000);
}

}  // namespace
}  // namespace sixfold::storage
