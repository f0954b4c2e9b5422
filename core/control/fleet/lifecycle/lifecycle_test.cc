#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "core/cluster/config/address_pool.h"
#include "core/cluster/messages/json_struct.h"
#include "core/cluster/topology/listeners.h"
#include "core/control/fleet/lifecycle/create_cluster_task.h"
#include "core/control/fleet/lifecycle/restored_volume.h"

namespace sixfold::control {
namespace {

constexpr char kSourceFile[] = R"(
clusters:
  - id: demo
    master_user: admin
    master_password: "hidden: 1"
    data_dir: /srv/data
    aws: {access_key: hidden-id, secret_key: hidden-key}
    azs: [{name: a, mounts: [/srv/a]}, {name: b, mounts: [/srv/b]}, {name: c, mounts: [/srv/c]}]
    instances: [{id: db-1, az: a}]
    endpoints:
      - {name: demo, type: cluster, listen: "127.0.0.1:3306"}
      - {name: other, type: reader, listen: "unix:/srv/socket"}
    settings: {api_writes_config: false, workers: 3}
)";

StatusOr<Config> ParseSource(const std::string& extra = "") {
  return ParseConfig(kSourceFile + extra, "file", "/");
}

TEST(ClusterDefinition, DescendantsAreSiblingsOnDisk) {
  const HostFile file(*ParseSource(), ParseSource()->clusters[0]);
  const DefinedCluster owner = file.Define("demo", {.spec = file.spec()}).value();
  DefinedCluster source = owner;
  AddressClaims claims;
  std::set<std::string> addresses;
  for (const char* id : {"child", "grandchild"}) {
    const ClusterRecord record{
        .id = id, .volume = "4036be80-3773-49db-b7fb-9e1eeb1421a3", .source = source.config.id};
    const auto assign = [&](const AddressRequest& request) {
      return AssignAddresses({}, request, {}, claims);
    };
    source = file.Define(id, DefineCluster(record, source, {}, assign).value()).value();
    for (const EndpointConfig& endpoint : source.config.endpoints)
      addresses.insert(endpoint.listen.ToString());
    EXPECT_TRUE(ParseClusterRecord(id, EncodeClusterRecord(record)).value() == record);
  }
  const ClusterConfig& last = source.config;
  EXPECT_EQ(last.data_dir, "/srv/data/clusters/grandchild");
  EXPECT_THAT(last.azs[1].mounts, testing::ElementsAre("/srv/b/clusters/grandchild"));
  EXPECT_EQ(last.backup, owner.config.backup);
  EXPECT_EQ(last.aws, owner.config.aws);
  EXPECT_EQ(last.master_password, "hidden: 1");
  EXPECT_EQ(last.settings.workers, 3u);
  EXPECT_TRUE(last.settings.api_writes_config);
  EXPECT_EQ(last.endpoints[0].name, "grandchild");
  EXPECT_EQ(addresses.size(), 4u);
}

TEST(HostProgress, IsReadWithoutARemovalWarning) {
  const auto progress = ParseStruct<HostProgress>(
      R"({"prepared":true,"origin_warning":"","step":"available 1","problem":""})", "progress");
  ASSERT_EQ(progress.status(), OkStatus());
  EXPECT_TRUE(progress->prepared);
  EXPECT_EQ(progress->removal_warning, "");
}

TEST(AddressAssignment, FallsBackToAnotherPort) {
  const EndpointConfig blocker{.listen = {"127.6.255.253", 0}};
  const UniqueFd socket = topology::OpenListener(blocker).value();
  const std::string taken = topology::ListenerAddress(blocker, socket.get());
  const RuntimeClustersConfig pool{"127.6.255.252/30", std::stoul(taken.substr(14))};
  const AddressRequest two{.hosts = {"", ""}};
  AddressClaims claims;
  const auto assigned = AssignAddresses(pool, two, {}, claims).value();
  EXPECT_THAT(assigned.endpoints, testing::Each(testing::Not(testing::EndsWith(taken.substr(13)))));
  EXPECT_EQ(assigned.endpoints.size(), 2u);
  EXPECT_TRUE(
      absl::IsResourceExhausted(AssignAddresses({"127.6.0.1/32"}, two, {}, claims).status()));
}

TEST(AddressAssignment, ClaimsExcludeEachOtherWithoutListening) {
  const EndpointConfig probe{.listen = {"127.6.255.249", 0}};
  const std::string text = topology::ListenerAddress(probe, topology::OpenListener(probe)->get());
  const ListenAddress address{probe.listen.host,
                              static_cast<uint16_t>(std::stoul(text.substr(14)))};
  AddressClaims first, second;
  ASSERT_TRUE(first.Claim(address));
  EXPECT_FALSE(first.Claim(address));
  EXPECT_FALSE(second.Claim(address));
  first.Retain({});
  EXPECT_TRUE(second.Claim(address));
}

TEST(AddressAssignment, PoolIsValidatedWithTheFile) {
  EXPECT_EQ(AddressPool::Parse("10.1.2.0/24")->At(254), "10.1.2.1");
  for (const char* pool : {"127.6.0.0", "127.6.0.1/16", "127.6.0.0/33", "0.0.0.0/8", "::1/128"})
    EXPECT_THAT(
        ToString(ParseSource(fmt::format("    runtime_clusters: {{address_pool: '{}'}}", pool))
                     .status()),
        testing::HasSubstr("address_pool"));
}

TEST(RestoredVolume, TooLittleSpaceIsRefused) {
  EXPECT_TRUE(
      absl::IsResourceExhausted(CheckSpaceForCopies(ParseSource()->clusters[0], 1ull << 55)));
}

TEST(RestoredVolume, DataMountsNeedNoSpaceForLogs) {
  ClusterConfig cluster = ParseSource()->clusters[0];
  // /proc counts as a file system without a limit.
  for (AzConfig& az : cluster.azs) az.mounts = {"/proc/first", "/proc/second", "/srv/data-mount"};
  EXPECT_EQ(CheckSpaceForCopies(cluster, 0, 1ull << 55), OkStatus());
  EXPECT_TRUE(absl::IsResourceExhausted(CheckSpaceForCopies(cluster, 1ull << 55)));
}

}  // namespace
}  // namespace sixfold::control
