#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "core/base/clock.h"
#include "core/base/disk/temporary_directory.h"
#include "core/base/json_text.h"
#include "core/base/runtime/event_loop.h"
#include "core/base/status.h"
#include "core/cluster/config/cluster_config.h"
#include "core/control/store/host_store.h"
#include "core/control/store/spec/cluster_patch.h"
#include "core/control/store/spec/cluster_spec.h"
#include "core/control/store/spec/host_edits.h"
#include "core/control/store/spec/host_file.h"
#include "core/control/store/spec/host_record.h"
#include "core/control/store/spec/member_edits.h"
#include "core/control/store/spec/scaled_readers.h"
#include "core/control/store/spec/spec_catalog.h"
#include "core/control/store/spec/spec_change.h"
#include "core/control/store/state/control_state.h"
#include "core/control/store/store_entry.h"

namespace sixfold::control {
namespace {

using testing::HasSubstr;

constexpr char kFiveHosts[] = R"(clusters:
  - id: demo
    master_user: admin
    master_password: secret
    data_dir: /var
    hosts:
      - {name: a, address: 10.0.0.1}
      - {name: b, address: 10.0.0.2}
      - {name: c, address: 10.0.0.3}
      - {name: d, address: 10.0.0.4}
      - {name: e, address: 10.0.0.5, az: az-b}
    tls: {ca: ca.pem, cert: host.pem, key: host.key}
    etcd: {endpoints: ["https://10.0.0.1:2379"]}
    azs:
      - {name: az-a, host: a, mounts: [/1, /2], nodes: [{name: az-a2, host: d, mounts: [/1]}]}
      - {name: az-b, host: b, mounts: [/1, /2]}
      - {name: az-c, host: c, mounts: [/1, /2]}
    instances:
      - {id: db-1, az: az-b, host: e}
      - {id: db-2, az: az-b, host: e}
      - {id: db-3, az: az-c}
    endpoints:
      - {name: one, type: instance, listen: "0.0.0.0:1", instance: db-1}
      - {name: some, type: custom, listen: "0.0.0.0:2", members: [db-1, db-2, db-3]}
)";

class SpecChangeTest : public testing::Test {
 protected:
  SpecChangeTest() {
    const auto import = [this](StoreTransaction& transaction) {
      PutSpec(transaction, "demo",
              {.spec = specs_.file().spec(), .applied_file = specs_.file().spec()});
      return OkStatus();
    };
    specs_.store().Start(0, import, [this] { specs_.SetAppliedFile(FileWith("")); });
  }

  static HostFile FileWith(const std::string& extra) {
    Config file = ParseConfigText(kFiveHosts + extra, "c.yaml").value();
    file.clusters[0].this_host = "b";
    return {file, file.clusters[0]};
  }
  const ClusterConfig& cluster() const { return specs_.Find("demo").value()->config; }

  /// These functions store a change, and return the error message or an empty string.
  std::string Commit(const StatusOr<SpecProposal>& proposal) {
    if (!proposal.ok()) return std::string(MessageOf(proposal.status()));
    std::optional<Status> outcome;
    specs_.store().Update(
        [&](StoreTransaction& transaction) {
          return StoreProposal(specs_, *proposal, clock_, transaction);
        },
        [&](const Status& status) { outcome = status; });
    while (!outcome) loop_.RunOnce();
    return std::string(MessageOf(*outcome));
  }
  std::string Change(const SpecChange& change) {
    return Commit(ProposeChange(specs_, "demo", change));
  }
  template <typename Function, typename... Arguments>
  std::string Edit(Function edit, const Arguments&... arguments) {
    return Change({[&](ClusterSpec& spec, const ClusterConfig& before) {
      return edit(spec, before, arguments...);
    }});
  }
  std::string Patch(const std::string& json) {
    return Edit(ApplyClusterPatch, ParseJsonText(json), nullptr);
  }
  std::string Apply(const std::string& extra, EditPermissions permissions = {}) {
    return Change({.file = FileWith(extra).spec(), .permissions = permissions});
  }

  const TemporaryDirectory directory_{"spec"};
  const std::unique_ptr<ControlState> state_ = ControlState::Open(directory_ / "control").value();
  EventLoop loop_;
  SystemClock clock_;
  const std::unique_ptr<HostStore> store_ =
      HostStore::Open(loop_, clock_, {.data_dir = directory_.path()}, *state_).value();
  SpecCatalog specs_{store_->replica(), *state_, FileWith("")};
};

TEST_F(SpecChangeTest, AFileKeepsTheChangesOfCommands) {
  EXPECT_EQ(Apply("    tags: {file: 1}"), "");
  EXPECT_EQ(Patch(R"({"tags": {"command": 2}, "instances": {"db-2": {"tier": 7}}})"), "");
  EXPECT_EQ(Apply(""), "");
  EXPECT_EQ(cluster().tags, (TextMap{{"command", "2"}}));
  EXPECT_EQ(cluster().instances[1].tier, 7u);
  EXPECT_EQ(Apply("", {.overwrite = true}), "");
  EXPECT_EQ(cluster().instances[1].tier, 1u);
}

TEST_F(SpecChangeTest, AConflictNamesTheKeyAndNeedsForce) {
  EXPECT_EQ(Patch(R"({"tags": {"team": "red", "same": 1}})"), "");
  EXPECT_THAT(Apply("    tags: {team: blue, same: 1}"), HasSubstr("command: tags.team. "));
  EXPECT_EQ(cluster().tags.at("team"), "red");
  EXPECT_EQ(Apply("    tags: {team: blue}", {.force = true}), "");
  EXPECT_EQ(cluster().tags, (TextMap{{"team", "blue"}, {"same", "1"}}));
}

TEST_F(SpecChangeTest, AFileDoesNotBringBackWhatACommandHasRemoved) {
  EXPECT_EQ(Edit(RemoveInstanceFrom, "db-1", true), "");
  EXPECT_EQ(Apply("      - {name: more, type: reader, listen: \"0.0.0.0:3\"}"), "");
  EXPECT_EQ(cluster().FindEndpoint("one"), nullptr);
  EXPECT_NE(cluster().FindEndpoint("more"), nullptr);
}

TEST_F(SpecChangeTest, AnOutdatedFileDoesNotUndoANewerOne) {
  EXPECT_EQ(Apply("    tags: {team: red}"), "");
  const HostFile own = FileWith("    data_api: true");
  EXPECT_THAT(Change({.file = own.spec(), .own_file = own}),
              HasSubstr("undo its changes of: tags.team"));
}

TEST_F(SpecChangeTest, RemovingTheBackupOrAMountNeedsForce) {
  EXPECT_EQ(Apply("    backup: {url: /backup}"), "");
  EXPECT_THAT(Apply(""), HasSubstr("disables the backup"));
  EXPECT_EQ(Apply("", {.force = true}), "");
  ClusterSpec file = FileWith("").spec();
  SetMountListed(file, cluster().azs[2], "/2", false);
  EXPECT_THAT(Change({.file = file}), HasSubstr("removes mount /2 from az-c"));
}

TEST_F(SpecChangeTest, AProposalForAnOlderSpecIsNotStored) {
  const auto outdated =
      ProposeChange(specs_, "demo", {.file = FileWith("    data_api: true").spec()});
  EXPECT_EQ(Patch(R"({"tags": {"a": 1}})"), "");
  EXPECT_THAT(Commit(outdated), HasSubstr("try again"));
}

TEST_F(SpecChangeTest, AliasesBecomeIndependent) {
  EXPECT_EQ(Apply("    tags: &shared {a: 1}\n    annotations: *shared"), "");
  EXPECT_EQ(Patch(R"({"annotations": {"a": 2}})"), "");
  EXPECT_EQ(cluster().tags.at("a"), "1");
}

TEST_F(SpecChangeTest, ValuesKeepTheirText) {
  TextMap tags{{"empty", ""}};
  for (const char* text : {"null", "~", "0123", "ON", "a: b", "a:", "-", "---", " x ", "a\rb\n",
                           "#", "\"'\\", "B\u00fccher", "\u00a0", "\u0085", "x \u00a0\U0001F600"})
    tags[text] = text;
  EXPECT_EQ(Edit(ApplyClusterPatch, SpecValue{{"tags", tags}}, nullptr), "");
  EXPECT_EQ(cluster().tags, tags);
}

TEST_F(SpecChangeTest, ErrorsNameTheEntry) {
  EXPECT_THAT(Patch(R"({"instances": {"db-2": {"tier": 16}}})"),
              testing::StartsWith("instance db-2: tier: expected"));
  EXPECT_EQ(Patch(R"({"instances": {"db-9": {"tier": 1}}})"), "there is no db-9 in instances");
  EXPECT_THAT(Edit(RemoveInstanceFrom, "db-1", false), HasSubstr("endpoints name it: one, some"));
  EXPECT_THAT(Edit(AddInstanceTo, "db-3", SpecValue{{"tier", 5}}, nullptr),
              HasSubstr("already exists"));
  EXPECT_THAT(Edit(AddInstanceTo, "DB-3", SpecValue(), nullptr), HasSubstr("only in case"));
}

TEST_F(SpecChangeTest, ScaledReadersOutlastFilesButNotAutoScaling) {
  const std::string scaling = "    auto_scaling: {max: 5, metric: cpu, target: 60}\n";
  EXPECT_EQ(Apply(scaling), "");
  const std::vector readers{NextReader(cluster(), {})};
  EXPECT_EQ(Change({.scaled_readers = readers}), "");
  EXPECT_EQ(Apply(scaling, {.overwrite = true}), "");
  EXPECT_EQ(ScaledReaders(cluster()), readers);
  EXPECT_THAT(Edit(RemoveInstanceFrom, "scaled-1", false), HasSubstr("managed by auto scaling"));
  EXPECT_EQ(Apply(""), "");
  EXPECT_EQ(cluster().instances.size(), 3u);
  EXPECT_EQ(Edit(AddInstanceTo, "scaled-1", SpecValue(), nullptr), "");
  EXPECT_THAT(Apply(scaling), HasSubstr("scaled-1 has a name that is reserved"));
}

TEST_F(SpecChangeTest, AddsAHostOnce) {
  for (int i = 0; i < 2; ++i) EXPECT_EQ(Edit(AddHostTo, HostConfig{"f", "fd00::6", 0, "az-c"}), "");
  EXPECT_EQ(cluster().hosts.back(), (HostConfig{"f", "fd00::6", 7400, "az-c"}));
  EXPECT_EQ(specs_.Find("demo").value()->generation, 2u);
}

TEST_F(SpecChangeTest, RefusesInvalidAndDuplicateHosts) {
  for (const HostConfig& host : std::vector<HostConfig>{{"", "10.0.0.6"},
                                                        {"f}", "10.0.0.6"},
                                                        {"f", "x,DNS:a"},
                                                        {"f", "10.0.0.6:7400"},
                                                        {"f", "10.0.0.6", 0, "az-x"},
                                                        {"E", "10.0.0.6"},
                                                        {"e", "10.0.0.6"},
                                                        {"f", "10.0.0.5"}})
    EXPECT_NE(Edit(AddHostTo, host), "") << host.name << " " << host.address;
}

TEST_F(SpecChangeTest, RemovesAHostWithItsInstancesAndKeepsThePortsOfTheOthers) {
  EXPECT_EQ(Edit(RemoveHostFrom, "e"), "");
  EXPECT_EQ(cluster().FindHost("e"), nullptr);
  EXPECT_TRUE(ReadHostRecords(specs_.store())["e"].departed);
  ASSERT_EQ(cluster().instances.size(), 1u);
  EXPECT_EQ(cluster().instances[0].port, 7413);
  ASSERT_EQ(cluster().endpoints.size(), 1u);
  EXPECT_THAT(cluster().endpoints[0].members, testing::ElementsAre("db-3"));
  for (const char* id : {"db-4", "db-5"})
    EXPECT_EQ(Edit(AddInstanceTo, id, SpecValue{{"az", "az-c"}}, nullptr), "");
  EXPECT_EQ(cluster().FindInstance("db-5")->port, 7411);
}

TEST_F(SpecChangeTest, ExplainsWhyAHostMustStay) {
  EXPECT_THAT(Edit(RemoveHostFrom, "a"), HasSubstr("only four of the six copies"));
  EXPECT_THAT(Edit(RemoveHostFrom, "d"), HasSubstr("storage node az-a2"));
  EXPECT_THAT(Edit(RemoveHostFrom, "x"), HasSubstr("does not exist"));
  EXPECT_EQ(Edit(RemoveInstanceFrom, "db-3", true), "");
  EXPECT_THAT(Edit(RemoveHostFrom, "e"), HasSubstr("the last instance"));
}

}  // namespace
}  // namespace sixfold::control
