#include "core/control/host/etcd/etcd_membership.h"

#include <gtest/gtest.h>

namespace sixfold::control {
namespace {

EtcdStep StepOfHostB(std::vector<EtcdPeer> peers, bool has_data) {
  peers.push_back({"1", "a", "https://a"});
  return NextEtcdStep(peers, "b", "https://b", has_data);
}

TEST(EtcdMembership, ANewHostVotesOnlyAfterBeingALearner) {
  EXPECT_EQ(StepOfHostB({}, false), EtcdStep{EtcdStep::kAddLearner});
  EXPECT_EQ(StepOfHostB({{"2", "", "https://b", true}}, false),
            (EtcdStep{EtcdStep::kStart, "b=https://b,a=https://a"}));
  EXPECT_EQ(StepOfHostB({{"2", "b", "https://b", true}}, true),
            (EtcdStep{EtcdStep::kPromote, "2"}));
  EXPECT_EQ(StepOfHostB({{"2", "b", "https://b"}}, true), EtcdStep());
}

TEST(EtcdMembership, AMemberThatLostItsDataOrMovedIsReplaced) {
  const EtcdStep remove{EtcdStep::kRemove, "2"};
  EXPECT_EQ(StepOfHostB({{"2", "b", "https://b"}}, false), remove);
  EXPECT_EQ(StepOfHostB({{"2", "", "https://b"}}, false), remove);
  EXPECT_EQ(StepOfHostB({{"2", "b", "https://b", true}}, false), remove);
  EXPECT_EQ(StepOfHostB({{"2", "b", "https://former"}}, true), remove);
  EXPECT_EQ(StepOfHostB({}, true), EtcdStep{EtcdStep::kDiscardData});
}

}  // namespace
}  // namespace sixfold::control
