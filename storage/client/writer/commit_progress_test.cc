#include "storage/client/writer/commit_progress.h"

#include <gtest/gtest.h>

namespace sixfold::storage {
namespace {

TEST(CommitProgress, NewWriterInheritsTheStallOfItsAz) {
  CommitProgress progress;
  progress.OnDurable(10'000);
  progress.AssumeReadable(10'000);
  EXPECT_EQ(progress.confirmed_ms(), 10'000u);
  progress.OnReadStall(2'010, 10'010);
  EXPECT_EQ(progress.confirmed_ms(), 8'000u);
}

TEST(CommitProgress, MeasuredTimeNeverGoesBack) {
  CommitProgress progress;
  progress.OnDurable(11'000);
  progress.AssumeReadable(10'000);
  progress.OnReadStall(0, 10'010);
  progress.OnReadStall(UINT64_MAX, 10'060);
  EXPECT_EQ(progress.confirmed_ms(), 10'010u);
}

TEST(CommitProgress, AzThatWasNeverReadableCountsAsStalled) {
  CommitProgress progress;
  progress.OnDurable(10'000);
  progress.AssumeReadable(10'000);
  progress.OnReadStall(UINT64_MAX, 10'010);
  EXPECT_EQ(progress.confirmed_ms(), 1u);
}

}  // namespace
}  // namespace sixfold::storage
