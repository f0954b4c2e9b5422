#include "core/control/store/resources/resource_store.h"

#include <gtest/gtest.h>

#include "core/base/disk/temporary_directory.h"
#include "core/control/store/host_store.h"
#include "core/control/store/state/control_state.h"

namespace sixfold::control {
namespace {

class ResourceStoreTest : public testing::Test {
 protected:
  StatusOr<std::unique_ptr<HostStore>> Open() {
    return HostStore::Open(loop_, clock_, {.data_dir = directory_.path()}, *state_);
  }
  void Reopen() {
    host_ = Open().value();
    store_.emplace(host_->replica());
    host_->replica().Start(
        0, [](StoreTransaction&) { return OkStatus(); }, [] {});
  }
  void SetUp() override { Reopen(); }
  /// Calls a method of the store for the kind "key", and returns the code of its outcome.
  template <typename Method, typename... Arguments>
  StatusCode Run(Method method, const Arguments&... arguments) {
    std::optional<Status> outcome;
    std::invoke(method, *store_, "key", arguments...,
                [&](const Status& status) { outcome = status; });
    while (!outcome) loop_.RunOnce();
    return outcome->code();
  }

  const TemporaryDirectory directory_{"resources"};
  const std::unique_ptr<ControlState> state_ = ControlState::Open(directory_ / "control").value();
  EventLoop loop_;
  SystemClock clock_;
  std::unique_ptr<HostStore> host_;
  std::optional<ResourceStore> store_;
};

TEST_F(ResourceStoreTest, ARetiredKeyCannotWrite) {
  const auto update = [this](const StoreReplica::Change& change) {
    std::optional<Status> outcome;
    host_->replica().Update(change, [&](const Status& status) { outcome = status; });
    while (!outcome) loop_.RunOnce();
    EXPECT_EQ(*outcome, OkStatus());
  };
  const std::string old_key = host_->keys().ChooseForWriting("").value();
  const auto forge = [&](const std::string& key, uint64_t generation, const std::string& value) {
    const std::string sealed = SealEntry(key, {generation, value}, host_->keys(), old_key);
    EXPECT_TRUE(
        state_->Write({{"store/values/" + key, sealed}, {"store/version", key + value}}).ok());
    update([](StoreTransaction&) { return OkStatus(); });
  };
  constexpr size_t kEntries = 70;  // They need more than one transaction.
  for (size_t i = 0; i < kEntries; ++i) forge(fmt::format("hosts/{}", i), 1, "genuine");
  const auto genuine = host_->replica().List("hosts/");
  ASSERT_EQ(genuine.size(), kEntries);

  ASSERT_TRUE(host_->keys().BeginRound(1).ok());
  while (host_->replica().oldest_key_round() == 0)
    update(std::bind_front(&StoreReplica::RetireOldKeys, &host_->replica()));
  for (const char* key : {"key_round", "hosts/9", "hosts/new"}) forge(key, 100, "forged");
  EXPECT_EQ(host_->replica().List("hosts/"), genuine);
  EXPECT_TRUE(host_->replica().Matches("hosts/9"));
}

TEST_F(ResourceStoreTest, AHostWithoutTheLatestKeyIgnoresRetiredOnes) {
  SystemRandom random;
  DeploymentKeys later(
      "", [](const std::string&) { return OkStatus(); }, random);
  ASSERT_TRUE(later.BeginRound(1).ok());
  const auto put = [this](const std::string& key, DeploymentKeys& keys) {
    const std::string sealed = SealEntry(key, {1, "1"}, keys, keys.ChooseForWriting("").value());
    EXPECT_TRUE(state_->Write({{"store/values/" + key, sealed}, {"store/version", key}}).ok());
  };
  put("key_round", later);
  for (const char* key : {"hosts/forged", "removed/former"}) put(key, host_->keys());
  host_->replica().Refresh([](const Status&) {});
  while (host_->replica().problem().ok()) loop_.RunOnce();
  EXPECT_EQ(host_->replica().Find("hosts/forged"), nullptr);
  EXPECT_NE(host_->replica().Find("removed/former"), nullptr);
}

TEST_F(ResourceStoreTest, RecordsSurviveARestart) {
  EXPECT_EQ(Run(&ResourceStore::Create, "a", "1"), StatusCode::kOk);
  EXPECT_EQ(Run(&ResourceStore::Create, "a", "2"), StatusCode::kAlreadyExists);
  EXPECT_EQ(Run(&ResourceStore::Put, "b", "3"), StatusCode::kOk);
  EXPECT_EQ(Run(&ResourceStore::Put, "b", R"({"x":4})"), StatusCode::kOk);
  EXPECT_EQ(Run(&ResourceStore::Put, "c", "5"), StatusCode::kOk);
  EXPECT_EQ(Run(&ResourceStore::Delete, "c"), StatusCode::kOk);
  EXPECT_EQ(Run(&ResourceStore::Delete, "c"), StatusCode::kNotFound);
  Reopen();
  EXPECT_EQ(store_->List("key"), (Resources{{"a", "1"}, {"b", R"({"x":4})"}}));
  EXPECT_TRUE(store_->List("other").empty());
}

TEST_F(ResourceStoreTest, RefusesMalformedAndOversizedRecords) {
  const std::string huge = '"' + std::string(StoreEntry::kMaxBytes, 'x') + '"';
  EXPECT_EQ(Run(&ResourceStore::Put, "a", "{"), StatusCode::kInvalidArgument);
  EXPECT_EQ(Run(&ResourceStore::Put, "\xff", "1"), StatusCode::kInvalidArgument);
  EXPECT_EQ(Run(&ResourceStore::Put, "a", huge), StatusCode::kFailedPrecondition);
  EXPECT_TRUE(store_->List("key").empty());
}

TEST_F(ResourceStoreTest, IsEncryptedAndIsNotOpenedIfCorrupt) {
  ASSERT_EQ(Run(&ResourceStore::Put, "a", R"("hidden")"), StatusCode::kOk);
  std::string stored = state_->Get("store/values/resources/key")->value();
  EXPECT_EQ(stored.find("hidden"), std::string::npos);
  stored[0] = '7';  // The generation.
  ASSERT_TRUE(state_->Put("store/values/resources/key", stored).ok());
  EXPECT_EQ(Open().status().code(), StatusCode::kFailedPrecondition);
}

}  // namespace
}  // namespace sixfold::control
