#include "storage/node/storage_node.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "core/base/check.h"
#include "core/cluster/messages/storage_commands.h"
#include "core/cluster/topology/control_socket.h"
#include "storage/node/checkpoint/job_scheduler.h"
#include "storage/node/clone/layer_monitor.h"
#include "storage/node/clone/volume_forker.h"
#include "storage/node/control_handler.h"
#include "storage/node/copy_switch.h"
#include "storage/node/disk/disk_space_monitor.h"
#include "storage/node/log_retention.h"
#include "storage/node/loss_declarer.h"
#include "storage/node/placement/placement_service.h"
#include "storage/node/repair/peer_catch_up.h"
#include "storage/node/scrub/base_scrub.h"
#include "storage/node/scrub/history_scrub.h"
#include "storage/node/scrub/log_scrub.h"
#include "storage/node/state/mounts.h"
#include "storage/node/status_json.h"
#include "storage/node/striping/disk_commands.h"
#include "storage/node/striping/group_compactor.h"
#include "storage/stream/peer_links.h"

namespace sixfold::storage {

namespace {

constexpr uint64_t kTickUs = 50'000;
constexpr uint64_t kIdleTickUs = 500'000;

}  // namespace

StorageNode::StorageNode(const Seams& seams, const NodeOptions& options)
    : fault_disk_(seams.disk, seams.loop, seams.clock, seams.random),
      seams_{seams.loop,   fault_disk_,   seams.network,     seams.clock,
             seams.random, seams.sockets, seams.make_worker, seams.restart},
      options_(options),
      copies_(seams_.disk, options_),
      serving_(
          seams_, options_, copies_,
          {.rebuild_base_store =
               [this](CopySlot& slot) { return catch_up_ != nullptr && catch_up_->Rebuild(slot); },
           .request_group_changes =
               [this](const GroupChangeRequest& wanted) {
                 sessions_.RequestGroupChanges(wanted);
               }}),
      sessions_(seams_.loop, seams_.clock, copies_, serving_),
      requests_(seams_, options_, fault_disk_, copies_, serving_, sessions_,
                {[this](Lsn from) { retention_->OnBackupPosition(from); },
                 [this](const PinSecondaries& pins) { retention_->OnSecondaryPositions(pins); },
                 [this] { tick_.Hurry(); }}),
      tick_(seams_.loop, seams_.clock, kTickUs, [this] {
        Tick();
        if (!IsIdle()) tick_.Hurry();
        return kIdleTickUs;
      }) {}

StorageNode::~StorageNode() {
  seams_.disk.SetAfterCompletions(nullptr);
  serving_.Stop();  // Its background jobs use the other members.
}

StatusOr<std::unique_ptr<StorageNode>> StorageNode::Open(const Seams& seams,
                                                         const NodeOptions& options) {
  CHECK_EQ(options.copy_directories.size(), 2u);
  std::unique_ptr<StorageNode> node(new StorageNode(seams, options));
  ASSIGN_OR_RETURN(const FoundMounts found, CheckMounts(seams.disk, options));
  RETURN_IF_ERROR(node->copies_.Open(found));
  if (!node->copies_.volume().IsNil()) RETURN_IF_ERROR(node->serving_.Start());
  node->CreateMaintenanceParts();
  seams.disk.SetAfterCompletions([raw = node.get()] {
    raw->sessions_.AcknowledgeWrites();
    raw->placement_->relay().OnLogAdvanced();
    raw->serving_.AdvanceRecent();
  });
  node->CreateScheduler();
  RETURN_IF_ERROR(node->Listen());
  node->tick_.Start();
  return node;
}

void StorageNode::CreateMaintenanceParts() {
  links_ = std::make_unique<PeerLinks>(
      seams_.network, seams_.clock,
      Hello{options_.cluster_id, fmt::format("storage {}", options_.az)},
      [this] { return copies_.volume(); }, options_.peers);
  log_only_ = std::make_unique<LogOnlyKeeper>(copies_, *links_);
  catch_up_ = std::make_unique<PeerCatchUp>(seams_, options_, copies_, serving_, sessions_, *links_,
                                            *log_only_);
  retention_ = std::make_unique<LogRetention>(options_.retain_log_bytes, seams_.disk, *links_,
                                              copies_.slots());
  if (options_.has_backup) retention_->ExpectBackup();
  placement_ =
      std::make_unique<PlacementService>(seams_, options_, copies_, serving_, sessions_, *links_);
  requests_.set_placement(*placement_);
  log_scrub_ = std::make_unique<LogScrub>(seams_.clock, options_.scrub, copies_, serving_, *links_,
                                          *catch_up_);
  base_scrub_ = std::make_unique<BaseScrub>(seams_.loop, seams_.clock, options_.scrub, copies_,
                                            serving_, *links_, *catch_up_, placement_->sources());
  history_scrub_ =
      std::make_unique<HistoryScrub>(seams_.clock, options_.scrub, copies_, serving_, *catch_up_);
  switch_ = std::make_unique<CopySwitch>(seams_.disk, seams_.clock, options_, copies_, serving_,
                                         sessions_, *catch_up_);
  loss_declarer_ = std::make_unique<LossDeclarer>(seams_, options_, copies_, sessions_, *switch_);
  balancer_ =
      std::make_unique<DiskBalancer>(seams_.clock, options_.move_bytes_per_s, copies_, serving_);
  compactor_ = std::make_unique<GroupCompactor>(seams_.clock, options_.compaction_min_bytes,
                                                copies_, serving_);
  disks_ = std::make_unique<DiskCommands>(seams_, options_, copies_, serving_, *balancer_);
  forker_ =
      std::make_unique<VolumeForker>(seams_, options_, copies_, serving_, placement_->placement());
  layers_ = std::make_unique<LayerMonitor>(seams_.clock, copies_, serving_);
  disk_space_ =
      std::make_unique<DiskSpaceMonitor>(seams_.disk, copies_.slots(), options_.log.segment_bytes,
                                         options_.copies_on_file_system, options_.borrows_disks);
}

void StorageNode::CreateScheduler() {
  std::vector<JobScheduler::TickFunction> jobs = {
      [this] { serving_.TickGroupGrowth(); },
      [this] { serving_.TickMerges(); },
      [this] { layers_->Tick(); },
      [this] { balancer_->Tick(); },
      [this] { compactor_->Tick(); },
      // A scrub and an import both hold checkpoints at an LSN of their own, so they take turns.
      [this] {
        if (!placement_->importing()) base_scrub_->Tick();
      },
      [this] { history_scrub_->Tick(); },
      [this] {
        if (!base_scrub_->in_session()) placement_->TickJobs();
      },
  };
  scheduler_ = std::make_unique<JobScheduler>(
      seams_.clock, [this] { return serving_.checkpoint_thread().busy(); },
      [this] {
        serving_.TickBackgroundWork(
            std::min({catch_up_->LogPin(), sessions_.LogPin(), placement_->LogPin()}));
      },
      std::move(jobs));
}

Status StorageNode::Listen() {
  const auto accept = [this](bool remote) {
    return [this, remote](std::unique_ptr<Connection> connection) {
      requests_.OnAccept(std::move(connection), remote);
    };
  };
  ASSIGN_OR_RETURN(listener_, seams_.network.Listen(options_.address, accept(false)));
  if (!options_.tls_address.empty()) {
    ASSIGN_OR_RETURN(tls_listener_, seams_.network.Listen(options_.tls_address, accept(true)));
  }
  if (options_.control_socket.empty()) return OkStatus();
  CHECK(seams_.sockets != nullptr);
  control_handler_ =
      std::make_unique<ControlHandler>(copies_, serving_, *switch_, *loss_declarer_, *forker_,
                                       *disks_, *placement_, [this] { return StatusJson(); });
  ASSIGN_OR_RETURN(control_, topology::ControlServer::Open(
                                 *seams_.sockets, options_.control_socket,
                                 [this](const std::string& request, topology::ControlReply reply) {
                                   if (!ReceivedCommand(request).Is<messages::StatusCommand>())
                                     tick_.Hurry();
                                   control_handler_->Answer(request, std::move(reply));
                                 }));
  return OkStatus();
}

void StorageNode::Tick() {
  requests_.Tick();
  switch_->Tick();
  loss_declarer_->Tick();
  if (!serving_.started()) {
    catch_up_->Tick();
    return;
  }
  if (!serving_.VerifySharedMemory()) return;
  serving_.UpdateServedCopy();
  WatchDiskSpace();
  serving_.PublishFloor();
  serving_.AdvanceRecent();
  log_only_->Tick(seams_.clock.MonotonicMillis());
  // This must precede the checkpoints. A rebuild can begin only between two of them, and a copy
  // that is far behind makes every tick start one.
  catch_up_->Tick();
  retention_->Tick(seams_.clock.MonotonicMillis());
  placement_->Tick();
  forker_->Tick();
  scheduler_->Tick();
  log_scrub_->Tick();  // Its reads are queued on the checkpoint thread, so it needs no turn.
  sessions_.ReleaseExpiredComparisons(options_.read_hold_max_ms);
  serving_.PublishCorruptionCounts();
  serving_.WatchReaders();
  sessions_.SendAcks();
  copies_.MaintainLogs();
}

bool StorageNode::IsIdle() const {
  const auto is_healthy = [this](const auto& slot) {
    return (slot->log_only() ? slot->serves_log() : slot->serves()) && !slot->space.low() &&
           slot->host->state().acknowledged() >= serving_.writer_vdl();
  };
  const bool archives =
      !options_.archive.directory.empty() && serving_.archived() < serving_.writer_vdl();
  return serving_.HasWriter() && !archives && !serving_.checkpointer().has_jobs() &&
         !base_scrub_->in_session() && !placement_->spread() &&
         serving_.feeder().recent().applied() >= serving_.writer_vdl() &&
         std::ranges::all_of(copies_.slots(), is_healthy);
}

void StorageNode::WatchDiskSpace() {
  const CopySlot* const served = serving_.served();
  const Lsn last_drop = serving_.feeder().last_drop();
  if (!disk_space_->Tick(seams_.clock.MonotonicMillis(), served, last_drop)) return;
  if (served != nullptr && disk_space_->ShouldServeSibling(*served))
    serving_.MoveReadersOff(*served);
  sessions_.SendSpaceReport(disk_space_->Report());
}

void StorageNode::RecordDurableLsn(std::function<void()> done) {
  copies_.RecordDurableLsn(std::move(done));
}

NodeStatus StorageNode::CollectStatus() const {
  NodeStatus status;
  status.az = options_.az;
  status.volume = copies_.volume();
  status.lineage = copies_.lineage();
  status.epoch = serving_.writer_epoch();
  status.vdl = serving_.writer_vdl();
  status.apply = serving_.apply_status();
  status.readable = serving_.readable();
  if (serving_.started()) {
    status.recent_applied = serving_.feeder().recent().applied();
    status.recent_bytes = serving_.feeder().recent().bytes();
    status.recent_limit_bytes = serving_.feeder().recent().full_bytes();
    status.recent_on_disk = serving_.feeder().recent().medium() == Medium::kDisk;
    if (auto warning = serving_.SizeWarning()) status.warnings.push_back(*warning);
  }
  status.votes = !options_.spread.additional;
  if (placement_ != nullptr) status.placement_json = placement_->StatusJson();
  status.archived = serving_.archived();
  if (log_scrub_ != nullptr) status.log_checks = log_scrub_->passes();
  if (base_scrub_ != nullptr) status.row_checks = base_scrub_->passes();
  for (const auto& slot : copies_.slots()) status.slots.push_back(slot.get());
  if (auto warning = DescribeUnexpectedRole(*copies_.slots()[1], options_.RoleOfNewCopy(1)))
    status.warnings.push_back(*warning);
  if (disks_ != nullptr) status.disks = disks_->Describe();
  for (uint32_t n = 0; balancer_ != nullptr && n < 2; ++n) {
    status.moved_bytes += balancer_->moves(n).bytes;
    status.moved_groups += balancer_->moves(n).groups;
  }
  return status;
}

std::string StorageNode::StatusJson() const { return EncodeNodeStatus(CollectStatus()); }

}  // namespace sixfold::storage
