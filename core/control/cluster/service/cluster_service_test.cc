// Tests the defaults and the validation of ClusterService on a cluster that was never started.
#include "core/control/cluster/service/cluster_service.h"

#include <gtest/gtest.h>

#include <fstream>

#include "core/base/disk/temporary_directory.h"
#include "core/control/cluster/backtrack/backtracks.h"
#include "core/control/cluster/backup/backup_monitor.h"
#include "core/control/cluster/scaling/reader_scaling.h"
#include "core/control/cluster/view/cluster_view.h"
#include "core/control/host/peers/peer_hosts.h"
#include "core/control/host/peers/storage_daemons.h"
#include "core/control/host/peers/topology_publisher.h"
#include "core/control/host/peers/volume_creation.h"
#include "core/control/host/supervisor/control_groups.h"
#include "core/control/host/supervisor/endpoint_sockets.h"
#include "core/control/host/supervisor/supervisor.h"
#include "core/control/monitoring/events/event_history.h"
#include "core/control/monitoring/load/monitoring.h"
#include "core/control/store/host_store.h"
#include "core/control/store/operations/operations.h"

namespace sixfold::control {
namespace {

class ClusterServiceTest : public testing::Test {
 protected:
  ClusterConfig MakeConfig() const {
    ClusterConfig config;
    config.id = "demo";
    config.data_dir = directory_.path();
    config.azs = {{"az-a", {directory_ / "a"}}, {"az-b", {directory_ / "b"}}};
    return config;
  }
  /// Returns a callback that stores the status of any result in `status_`.
  auto KeepStatus() {
    status_ = Internal("the callback has not run");
    return [this](const auto& result) { status_ = result.status(); };
  }
  Status Reboot(const RebootRequest& request) {
    status_ = Internal("the callback has not run");
    service_.RebootInstance(request, [this](const Status& status) { status_ = status; });
    return status_;
  }

  Status status_;
  TemporaryDirectory directory_{"cluster-service"};
  EventLoop loop_;
  SystemClock clock_;
  ClusterConfig config_ = MakeConfig();
  ControlGroups groups_{directory_ / "no/groups"};
  std::unique_ptr<ControlState> state_ = ControlState::Open(config_.ControlDir()).value();
  EndpointSockets sockets_{loop_, config_, *state_};
  std::unique_ptr<PeerHosts> peers_ =
      std::make_unique<PeerHosts>(loop_, clock_, config_, nullptr, "");
  TopologyPublisher topology_{loop_, clock_, config_, *peers_};
  VolumeCreation volume_{config_, *state_, topology_};
  OpenCalls calls_;
  StorageDaemons storage_{loop_, clock_, config_, *peers_};
  Supervisor supervisor_{
      {loop_, clock_, config_, *state_, groups_, sockets_, storage_.monitor(), calls_}, "", {}, {}};
  std::unique_ptr<Monitoring> monitoring_ = Monitoring::Open(loop_, config_, supervisor_).value();
  FailoverCoordinator failover_{
      loop_,  clock_, config_, topology_.store(), storage_.health(), supervisor_.instances(),
      *peers_};
  EventHistory events_{loop_, clock_, directory_ / "events"};
  std::unique_ptr<HostStore> store_ = HostStore::Open(loop_, clock_, config_, *state_).value();
  ResourceStore resources_{store_->replica()};
  SpecCatalog specs_{store_->replica(), *state_, {{.text = "clusters: [{id: demo}]"}, config_}};
  Reconfigurer reconfigurer_{
      {loop_, clock_, config_, *state_, sockets_, supervisor_, failover_, resources_, events_}};
  SpecFollower follower_{{config_, specs_, reconfigurer_, *peers_, events_}, ""};
  SpecEditor editor_{{clock_, config_, specs_, follower_, reconfigurer_, *peers_}};
  ReaderScaling scaling_{
      {clock_, config_, supervisor_.instances(), failover_.election(), calls_, {}, {}, {}}};
  BackupMonitor backup_{
      {clock_, config_, *state_, supervisor_.processes(), topology_.store(), *peers_, events_}};
  std::unique_ptr<Operations> operations_ = Operations::Open(loop_, clock_, *state_).value();
  Backtracks backtracks_{
      {loop_, clock_, config_, supervisor_.instances(), failover_.election(), *operations_}};
  const std::string rds_api_url_;
  ClusterView view_{{config_, supervisor_, groups_, sockets_, storage_, volume_, *peers_,
                     topology_.store(), failover_.election(), backtracks_,
                     reconfigurer_.maintenance(), scaling_, backup_, "", "", rds_api_url_}};
  ClusterService service_{{loop_, clock_, config_, supervisor_, storage_, failover_, editor_,
                           *monitoring_, view_, events_}};
};

TEST_F(ClusterServiceTest, RejectsDrainTimeoutsAboveTenMinutes) {
  service_.Failover({.drain_timeout_s = 601}, KeepStatus());
  EXPECT_EQ(status_.code(), StatusCode::kInvalidArgument);
  EXPECT_EQ(Reboot({"db-9", 601}).code(), StatusCode::kInvalidArgument);
  EXPECT_EQ(Reboot({"db-9", 600}).code(), StatusCode::kNotFound);
}

TEST_F(ClusterServiceTest, SessionOperationsDefaultToTheWriter) {
  service_.ListSessions("", 0, KeepStatus());
  EXPECT_EQ(status_.code(), StatusCode::kUnavailable);
  service_.ListSessions("db-9", 0, KeepStatus());
  EXPECT_EQ(status_.code(), StatusCode::kNotFound);
}

TEST_F(ClusterServiceTest, RejectsUnknownAzs) {
  EXPECT_EQ(service_.FindAz("az-b").value(), 1u);
  service_.DetachCopy("az-x", 1, KeepStatus());
  EXPECT_EQ(status_.code(), StatusCode::kNotFound);
  service_.DeclareCopiesLost({"az-x", {1, 2, 3}}, KeepStatus());
  EXPECT_EQ(status_.code(), StatusCode::kNotFound);
}

TEST_F(ClusterServiceTest, ClampsLoadRequests) {
  LoadRequest request;
  request.instance = "db-1";
  request.to_s = 1'200'000;
  request.minutes = 1'000'000;
  const LoadReport report = service_.GetLoad(request).value();
  EXPECT_EQ(report.from_s, 1'200'000 - 7 * 86'400);
  EXPECT_EQ(report.step_s, 84 * 60);
}

}  // namespace
}  // namespace sixfold::control
