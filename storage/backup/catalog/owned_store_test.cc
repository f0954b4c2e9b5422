#include "storage/backup/catalog/owned_store.h"

#include <gtest/gtest.h>

#include "core/aws/cloud/directory_store.h"
#include "core/base/disk/temporary_directory.h"

namespace sixfold::storage::backup {
namespace {

class OwnedStoreTest : public testing::Test {
 protected:
  using Place = topology::DirectoryPlace;
  static constexpr char kHead[] = "heads/demo/volume/1";

  OwnedStore Open(const Place& place, LocationRole role = LocationRole::kConfigured) {
    return {location_, "demo", topology::DataDirIdentity{"id", "demo", original_, place}, role};
  }
  bool MayWrite(const Place& place) { return Open(place).Put(kHead, "head").ok(); }

  const Place original_{"db", "/data", 7, 100, {1}, {2, 3}};
  const Place copy_{"db", "/copy", 8, 200, {1}, {2, 3}};
  const TemporaryDirectory directory_{"owned-store"};
  cloud::DirectoryStore location_{directory_ / "backup"};
};

TEST_F(OwnedStoreTest, ACopyOnlyReadsUntilItClaimsTheLocation) {
  ASSERT_TRUE(MayWrite(original_));
  OwnedStore copy = Open(copy_);
  for (const Status& status : {copy.Put(kHead, "x"), copy.PutIfAbsent("new", "x"),
                               copy.Delete(kHead), Open(copy_, LocationRole::kOther).Delete(kHead)})
    EXPECT_TRUE(absl::IsFailedPrecondition(status)) << status;
  EXPECT_EQ(copy.Get(kHead).value(), "head");
  EXPECT_EQ(copy.List("").value().size(), 2u);
  ASSERT_EQ(copy.Claim(), OkStatus());
  EXPECT_TRUE(MayWrite(copy_));
  EXPECT_FALSE(MayWrite(original_));
}

TEST_F(OwnedStoreTest, OneDifferenceRevealsACopy) {
  ASSERT_TRUE(MayWrite(original_));
  EXPECT_FALSE(MayWrite({"db", "/snapshot", 7, 100, {1}, {2, 3}}));  // A mounted disk snapshot.
  EXPECT_FALSE(MayWrite({"db", "/data", 7, 200, {}, {}}));       // A copied volume of a container.
  EXPECT_FALSE(MayWrite({"db", "/data", 8, 0, {1}, {2, 3}}));    // A copy without a creation time.
  EXPECT_FALSE(MayWrite({"db", "/data", 7, 100, {9}, {2, 3}}));  // An image with a new machine ID.
  EXPECT_FALSE(MayWrite({"db", "/data", 7, 100, {1}, {9}}));     // An image with a new adapter.
}

TEST_F(OwnedStoreTest, OrdinaryChangesKeepTheOwner) {
  ASSERT_TRUE(MayWrite(original_));
  EXPECT_TRUE(MayWrite({"renamed", "/data", 7, 100, {1}, {3, 4}}));
  EXPECT_TRUE(MayWrite({"container", "/data", 9, 100, {}, {}}));
  OwnedStore new_host(location_, "demo", topology::DataDirIdentity{"new", "demo", copy_, copy_},
                      LocationRole::kConfigured);
  EXPECT_EQ(new_host.Put(kHead, "head"), OkStatus());
  EXPECT_TRUE(MayWrite(original_));
}

TEST_F(OwnedStoreTest, OnlyTheOriginalReplacesAMissingOrDamagedRecord) {
  ASSERT_EQ(location_.Put(kHead, "head"), OkStatus());
  EXPECT_FALSE(MayWrite(copy_));
  EXPECT_TRUE(MayWrite(original_));
  ASSERT_EQ(location_.Put("owners/id", "damaged"), OkStatus());
  EXPECT_FALSE(MayWrite(copy_));
  EXPECT_TRUE(MayWrite(original_));
  EXPECT_TRUE(LoadObject<Place>(location_, "owners/id").ok());
}

TEST_F(OwnedStoreTest, ACopyOwnsANewLocation) {
  EXPECT_TRUE(MayWrite(copy_));
  EXPECT_FALSE(MayWrite(original_));
}

}  // namespace
}  // namespace sixfold::storage::backup
