#include "core/engine/txn/transaction_ids.h"

#include <gtest/gtest.h>

namespace sixfold::txn {
namespace {

TEST(TransactionIds, RestartWithEachEpoch) {
  TransactionIds ids;
  ids.Begin(Epoch(5));
  const TxnId first = ids.Next();
  EXPECT_GT(ids.Next(), first);
  ids.Begin(Epoch(6));
  EXPECT_GT(ids.Next().value(), first.value() + TransactionIds::kCounterMax);
}

TEST(TransactionIds, NeverOverflowIntoTheNextEpoch) {
  TransactionIds ids;
  ids.Begin(Epoch(5), TransactionIds::kCounterMax - 1);
  EXPECT_EQ(ids.Next().value() >> TransactionIds::kCounterBits, 5u);
  EXPECT_DEATH((void)ids.Next(), "used up");
}

}  // namespace
}  // namespace sixfold::txn
