#include "core/control/store/state/key_store.h"

#include <gtest/gtest.h>

#include "core/base/disk/temporary_directory.h"
#include "test/lib/hung_disk.h"

namespace sixfold::control {
namespace {

class GuardedKeyStoreTest : public testing::Test {
 protected:
  void Reopen() {
    guard_.reset();
    store_.reset();
    store_ = *KeyStore::Open(directory_.path(), "test", 1 << 20);
  }

  std::string Contents() const {
    std::string text;
    const Status scanned = store_->Scan("a", [&](std::string_view key, std::string_view value) {
      text.append(key).append(value);
      return true;
    });
    return scanned.ok() ? text : ToString(scanned);
  }

  const TemporaryDirectory directory_{"key-store"};
  std::optional<DiskGuard> guard_;
  std::unique_ptr<KeyStore> store_;
};

TEST_F(GuardedKeyStoreTest, DeferredChangesAreVisibleBeforeTheyAreDurable) {
  Reopen();
  ASSERT_TRUE(store_->Write({{"b", "1"}, {"c", "1"}, {"d", "1"}}).ok());
  std::atomic<bool> durable = false;
  {
    const HungDisk hung(guard_.emplace(directory_.path(), /*timeout_ms=*/50));
    ASSERT_TRUE(store_
                    ->WriteLater({{"a", "2"}, {"b", std::nullopt}, {"c", "2"}, {"e", "2"}},
                                 [&] { durable = true; })
                    .ok());
    EXPECT_TRUE(absl::IsUnavailable(store_->Write({{"c", "3"}, {"f", "3"}})));
    EXPECT_TRUE(absl::IsUnavailable(store_->Sync()));
    EXPECT_EQ(Contents(), "a2c2d1e2");
    EXPECT_EQ(*store_->Get("b"), std::nullopt);
    EXPECT_FALSE(durable);
  }
  EXPECT_TRUE(durable);
  Reopen();
  EXPECT_EQ(Contents(), "a2c2d1e2");
}

TEST_F(GuardedKeyStoreTest, AFailedChangeIsRepeatedUnlessItHasBeenReplaced) {
  Reopen();
  ASSERT_TRUE(
      store_->WriteLater({{"a", std::string(2 << 20, 'x')}, {"b", "1"}}, [] { FAIL(); }).ok());
  EXPECT_FALSE(store_->Sync().ok());
  ASSERT_TRUE(store_->Write({{"a", "2"}}).ok());
  Reopen();
  EXPECT_EQ(Contents(), "a2b1");
}

}  // namespace
}  // namespace sixfold::control
