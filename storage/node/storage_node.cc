#include "storage/node/storage_node.h"

#include "core/base/check.h"
#include "core/base/log.h"
#include "core/base/runtime/worker_thread.h"
#include "core/base/sim_hooks.h"
#include "core/topology/control_socket.h"
#include "storage/node/checkpoint/group_growth.h"
#include "storage/node/copy_switch.h"
#include "storage/node/disk/disk_space_monitor.h"
#include "storage/node/log_retention.h"
#include "storage/node/loss_declarer.h"
#include "storage/node/node_session.h"
#include "storage/node/repair/peer_catch_up.h"
#include "storage/node/scrub/base_scrub.h"
#include "storage/node/scrub/log_scrub.h"
#include "storage/node/state/mounts.h"
#include "storage/node/status_json.h"

namespace sixfold::storage {

namespace {

constexpr uint64_t kTickUs = 50'000;
constexpr uint64_t kWatchMs = 500;
constexpr uint64_t kDeathsAmidDrains = 2;  // in a row: then a base may be what kills it

}  // namespace

StorageNode::StorageNode(const Seams& seams, const NodeOptions& options)
    : fault_disk_(seams.disk, seams.loop, seams.clock, seams.random),
      seams_{seams.loop,   fault_disk_,   seams.network,     seams.clock,
             seams.random, seams.sockets, seams.make_worker, seams.restart},
      options_(options),
      read_watch_(seams.clock, options.read_hold_max_ms) {}

StorageNode::~StorageNode() {
  *alive_ = false;
  seams_.disk.SetAfterCompletions(nullptr);
  drainer_.reset();  // its thread uses what follows
}

StatusOr<std::unique_ptr<StorageNode>> StorageNode::Open(const Seams& seams,
                                                         const NodeOptions& options) {
  CHECK_EQ(options.copy_directories.size(), 2u);
  std::unique_ptr<StorageNode> node(new StorageNode(seams, options));
  ASSIGN_OR_RETURN(const FoundMounts found, CheckMounts(seams.disk, options));
  node->volume_ = found.volume;
  RETURN_IF_ERROR(node->OpenSlots(found));
  if (!node->volume_.IsNil()) RETURN_IF_ERROR(node->StartVolume());
  seams.disk.SetAfterCompletions([raw = node.get()] {
    raw->SendAcks();
    raw->AdvanceRecent();
  });
  node->links_ = std::make_unique<PeerLinks>(
      seams.network, seams.clock, Hello{options.cluster_id, fmt::format("storage {}", options.az)},
      [raw = node.get()] { return raw->volume_; }, options.peers);
  node->catch_up_ = std::make_unique<PeerCatchUp>(*node);
  node->retention_ = std::make_unique<LogRetention>(options.retain_log_bytes, node->seams_.disk,
                                                    *node->links_, node->slots_);
  node->log_scrub_ = std::make_unique<LogScrub>(*node);
  node->base_scrub_ = std::make_unique<BaseScrub>(*node);
  node->switch_ = std::make_unique<CopySwitch>(*node);
  node->loss_declarer_ = std::make_unique<LossDeclarer>(
      node->seams_, node->options_, node->volume_, node->slots_, *node->switch_,
      [raw = node.get()] { raw->CloseWriters(Unavailable("copies were declared lost")); });
  node->disk_space_ = std::make_unique<DiskSpaceMonitor>(
      node->seams_.disk, node->slots_, options.log.segment_bytes, options.copies_on_file_system);
  RETURN_IF_ERROR(node->Listen());
  node->tick_ = seams.loop.Every(kTickUs, [raw = node.get()] { raw->Tick(); });
  return node;
}

/// A copy whose disk cannot be used stays out; the other one goes on (CopySwitch).
Status StorageNode::OpenSlots(const FoundMounts& found) {
  size_t usable = 0;
  for (uint32_t n = 0; n < options_.copy_directories.size(); ++n) {
    auto slot = std::make_unique<CopySlot>();
    slot->number = n;
    slot->directory = DirectoryOfCopy(seams_.disk, options_, n);
    slot->trouble = found.copies[n].trouble;
    if (slot->trouble.ok()) slot->trouble = OpenOrFormat(*slot);
    if (!slot->trouble.ok()) {
      if (options_.create || IsMisconfigured(slot->trouble)) return slot->trouble;
      log::Error("copy {} at {} takes no part any more: {}", found.copies[n].id, slot->directory,
                 ToString(slot->trouble));
      slot->Close();
      slot->out = true;
      slot->out_id = found.copies[n].id;
    }
    usable += slot->trouble.ok() || IsAbsentOrCorrupt(slot->trouble);
    slots_.push_back(std::move(slot));
  }
  return usable > 0 ? OkStatus() : slots_[0]->trouble;
}

Status StorageNode::OpenOrFormat(CopySlot& slot) {
  if (options_.create) {
    RETURN_IF_ERROR(seams_.disk.MakeDirectories(slot.directory));
    RETURN_IF_ERROR(LockSlot(slot));
  }
  ASSIGN_OR_RETURN(const bool exists, CopyHost::Exists(seams_.disk, slot.directory));
  if (!exists && !options_.create) return OkStatus();
  if (!exists) {
    std::vector<CopyId> founding;
    for (uint64_t id = 1; id <= kCopies; ++id) founding.emplace_back(id);
    const CopyId id(2 * options_.az_index + slot.number + 1);
    RETURN_IF_ERROR(
        CopyHost::Format(seams_.disk, slot.directory, {volume_, options_.cluster_id, options_.az},
                         id, CopyStanding::kMember, Membership::Founding(std::move(founding))));
    log::Info("formatted copy {} at {}", id, slot.directory);
  }
  return OpenSlot(slot);
}

Status StorageNode::LockSlot(CopySlot& slot) {
  if (slot.lock != nullptr) return OkStatus();
  ASSIGN_OR_RETURN(slot.lock, seams_.disk.Lock(slot.directory, options_.data_dir));
  return OkStatus();
}

Status StorageNode::OpenSlot(CopySlot& slot) {
  RETURN_IF_ERROR(LockSlot(slot));
  auto base = BaseStore::Open({.directory = slot.base_directory(), .volume = volume_});
  slot.rebuilding = base.status().code() == StatusCode::kDataLoss;
  if (!base.ok() && !slot.rebuilding) return base.status();
  if (!base.ok()) {
    slot.waits_for = fmt::format("its base store is rebuilt from the other copies: {}",
                                 MessageOf(base.status()));
    log::Warning("copy at {}: {}", slot.directory, slot.waits_for);
  }
  const Lsn applied = base.ok() ? (*base)->applied_lsn() : Lsn();
  std::optional<Lsn> needed_from;
  if (applied != Lsn()) needed_from = applied;
  ASSIGN_OR_RETURN(slot.host, CopyHost::Open(seams_.disk, slot.directory, options_.log, needed_from,
                                             [this] { Changed(); }));
  // A log that went on from a base that is gone (a rebuild was cut short as it began).
  slot.rebuilding |= !needed_from.has_value() && slot.host->log().start() > kFirstLogLsn;
  if (slot.rebuilding) SIM_MARK("half a base is found");
  slot.host->set_place(static_cast<uint8_t>(2 * options_.az_index + slot.number));
  if (base.ok() && !slot.rebuilding) slot.base = std::move(*base);
  if (slot.host->state().standing() == CopyStanding::kRebuilding && applied == Lsn())
    slot.rebuilding = true;
  log::Info("copy {} at {}: log {}-{}, durable up to {} for sure, base up to {}{}",
            slot.host->state().copy(), slot.directory, slot.host->log().start(),
            slot.host->state().tail().end, slot.host->state().vdl(), applied,
            slot.host->state().uncertain() ? ", something damaged behind its end" : "");
  if (slot.host->log_is_incomplete())
    log::Warning("copy {} at {}: {}", slot.host->state().copy(), slot.directory,
                 DescribeIncompleteLog(*slot.host));
  return OkStatus();
}

/// Once the volume's id is known: at once, or when a peer told an AZ that lost both disks.
Status StorageNode::StartVolume() {
  shared_memory_ = std::make_unique<SharedMemory>(
      SharedMemoryDirectories(options_.cluster_id, options_.data_dir, options_.az),
      options_.shared_memory, volume_);
  uint64_t unfinished = shared_memory_->unfinished_checkpoints();
  if (unfinished >= kDeathsAmidDrains) {
    VerifyBases();
    unfinished = 0;
  }
  ASSIGN_OR_RETURN(auto recent, shared_memory_->OpenLayer(slots_, Sources(), seams_.random));
  if (const auto warning = shared_memory_->SizeWarning()) log::Warning("{}", *warning);
  recent->progress().page().drains_unfinished.store(unfinished);
  recent->set_base_lookup(
      [this](std::string_view key, std::string* value) { return NewestInBase(key, value); });
  feeder_ = std::make_unique<RecentFeeder>(std::move(recent));
  DrainOptions drain = options_.drain;
  const size_t azs = options_.peers.size() + 1;
  drain.phase_ms = drain.interval_ms * options_.az_index / azs;
  // Under a steady load bytes decide, and they are the same everywhere: apart by a sixth.
  drain.bytes -= drain.bytes * options_.az_index / (2 * azs);
  drainer_ =
      std::make_unique<Drainer>(seams_.loop, seams_.clock, MakeWorker(), *feeder_, slots_, drain);
  drainer_->set_on_regrouped([this](const CopySlot& slot) {
    if (&slot == served_) Publish();
  });
  growth_ = std::make_unique<GroupGrowth>(*drainer_, options_.group_bytes,
                                          [this](const Regroup& wanted) { AskToRegroup(wanted); });
  if (!options_.archive.directory.empty()) {
    archive_ = std::make_unique<LogArchive>(options_.archive,
                                            fmt::format("{}-{}", volume_.ToString(), options_.az),
                                            slots_, MakeWorker());
  }
  for (const auto& slot : slots_) {
    if (slot->host != nullptr)
      NoteWriter(slot->host->state().promised(), slot->host->state().applicable(), 0);
  }
  feeder_->recent().progress().page().heard_ns.store(0);  // no writer was heard yet
  ServeOneBase();
  AdvanceRecent();
  return OkStatus();
}

/// For what can wait at the disk.
std::unique_ptr<BackgroundWorker> StorageNode::MakeWorker() const {
  if (seams_.make_worker) return seams_.make_worker();
  return std::make_unique<WorkerThread>(seams_.loop, WorkerThread::Priority::kReadAndWriteLast);
}

/// LMDB takes its pages for what it wrote: changing damaged ones may end the process, over and
/// over.
void StorageNode::VerifyBases() {
  for (const auto& slot : slots_) {
    if (slot->base == nullptr) continue;
    log::Warning("copy {} at {}: the daemon died amid drains, its base is read through", slot->id(),
                 slot->directory);
    const Status sound = slot->base->Verify();
    if (sound.ok()) continue;
    log::Error("copy {} at {}: its base is rebuilt from peers: {}", slot->id(), slot->directory,
               ToString(sound));
    slot->base.reset();
    slot->rebuilding = true;
  }
}

void StorageNode::RecordDurableLsn(std::function<void()> done) {
  const auto pending = std::make_shared<size_t>(slots_.size());
  const auto finish_one = [pending, done = std::move(done)] {
    if (--*pending == 0) done();
  };
  for (const auto& slot : slots_)
    slot->takes_part() ? slot->host->RecordDurableLsn(finish_one) : finish_one();
}

/// Shared memory is rebuilt in one way only, by the start of a daemon. Returns false if it must be.
bool StorageNode::VerifySharedMemory() {
  const Status verified = shared_memory_->Verify(feeder_->recent());
  if (verified.ok()) return true;
  if (const auto restart = std::exchange(seams_.restart, nullptr)) {
    SIM_MARK("shared memory is discarded while the daemon runs");
    log::Error(
        "shared memory is unusable: {}. The storage daemon restarts and rebuilds it from the log, "
        "which holds every commit",
        MessageOf(verified));
    shared_memory_->Discard();
    restart(verified);
  }
  return false;
}

Status StorageNode::Listen() {
  const auto accept = [this](bool remote) {
    return [this, remote](std::unique_ptr<Connection> connection) {
      OnAccept(std::move(connection), remote);
    };
  };
  ASSIGN_OR_RETURN(listener_, seams_.network.Listen(options_.address, accept(false)));
  if (!options_.tls_address.empty()) {
    ASSIGN_OR_RETURN(tls_listener_, seams_.network.Listen(options_.tls_address, accept(true)));
  }
  if (options_.control_socket.empty()) return OkStatus();
  CHECK(seams_.sockets != nullptr);
  ASSIGN_OR_RETURN(control_, topology::ControlServer::Open(
                                 *seams_.sockets, options_.control_socket,
                                 [this](const std::string& request, topology::ControlReply reply) {
                                   AnswerControl(request, std::move(reply));
                                 }));
  return OkStatus();
}

void StorageNode::Tick() {
  switch_->Tick();
  loss_declarer_->Tick();
  if (feeder_ == nullptr) {
    catch_up_->Tick();
    return;
  }
  if (!VerifySharedMemory()) return;
  for (const auto& slot : slots_) {
    if (slot->serves()) KeepsSnapshots(*slot);
  }
  ReseatRecent();
  ServeOneBase();
  WatchDiskSpace();
  PublishFloor();
  AdvanceRecent();
  // Before the drains: a rebuild begins between two of them, and a copy far behind, which it is
  // for, makes each tick begin one.
  catch_up_->Tick();
  retention_->Tick(seams_.clock.MonotonicMillis());
  drainer_->Tick(LogPin());
  growth_->Tick(served_, seams_.clock.MonotonicMillis());
  if (archive_ != nullptr) archive_->Tick(seams_.clock.MonotonicMillis());
  log_scrub_->Tick();
  base_scrub_->Tick();
  ForgetCompared(false);
  PublishDamage();
  WatchReaders();
  SendAcks();
  for (const auto& slot : slots_) {
    if (slot->host == nullptr) continue;
    if (options_.records_log_extent && slot->takes_part()) slot->host->RecordLogExtent();
    slot->host->log().Retry();
    if (slot->answer == AckState::kFollowing) slot->host->log().Hurry();
  }
  seams_.disk.Flush();
}

/// For a counter that grows. Nothing newer can be applied here without its row, and no comparison
/// with peers, which are ahead then, would ever find the damage: so a base is not waited for.
StatusOr<bool> StorageNode::NewestInBase(std::string_view key, std::string* value) {
  if (served_ == nullptr || served_->base == nullptr) return Unavailable("no base is served");
  const RecentLayer& recent = feeder_->recent();
  // A base that is past the recent layer knows the counter's future, which a base that is drained
  // from here would then have at too low an LSN.
  const auto fits = [&recent, key](const CopySlot& slot) {
    if (!slot.serves()) return false;
    const Lsn applied = slot.base->AppliedLsnOf(key);
    return applied >= recent.covered_from() && applied <= recent.applied();
  };
  const CopySlot* asked = served_;
  for (const auto& slot : slots_) {
    if (!fits(*asked) && fits(*slot)) asked = slot.get();
  }
  auto found = asked->base->GetNewest(key, value);
  if (found.status().code() != StatusCode::kDataLoss) return found;
  for (const auto& slot : slots_) {
    if (slot.get() == asked || !fits(*slot)) continue;
    auto other = slot->base->GetNewest(key, value);
    if (other.ok()) return other;
  }
  for (const auto& slot : slots_) {
    if (slot.get() != asked || catch_up_ == nullptr || !catch_up_->Rebuild(*slot)) continue;
    log::Error("copy {}: its base is rebuilt from peers: {}", slot->id(), ToString(found.status()));
    ++slot->corruptions_found;
  }
  return found;
}

void StorageNode::ServeOneBase() {
  if (served_ != nullptr && served_->serves()) return;
  served_ = nullptr;
  for (const auto& slot : slots_) {
    // A base that starts where the recent layer no longer reaches would leave a hole.
    if (!slot->serves() || slot->base->applied_lsn() < feeder_->recent().covered_from()) continue;
    if (!KeepsSnapshots(*slot)) continue;
    served_ = slot.get();
    PublishFloor();
    Publish();
    return;
  }
}

/// Readers go to the other copy, where there is one that they can go on with.
void StorageNode::ServeAnotherThan(const CopySlot& slot) {
  if (served_ != &slot) return;
  for (const auto& other : slots_) {
    if (other.get() == &slot || !other->serves() ||
        other->base->applied_lsn() < feeder_->recent().covered_from() || !KeepsSnapshots(*other))
      continue;
    served_ = other.get();
    PublishFloor();
    Publish();
  }
}

/// A base may have drained further than this AZ was read when its disk went away, or the host went
/// down. It knows nothing of the snapshots registered here meanwhile: its drains kept nothing for
/// them, so it must refuse them. What it drains from here on heeds them.
bool StorageNode::KeepsSnapshots(CopySlot& slot) {
  std::atomic<uint64_t>& keeps = feeder_->recent().progress().page().keeps_snapshots[slot.number];
  if (keeps.load() == slot.id().value()) return true;
  if (drainer_->busy()) return false;
  const Status raised = slot.base->RaiseFloor();
  if (absl::IsResourceExhausted(raised)) {
    slot.space.write_failed = true;  // DiskSpaceMonitor reports it once.
    return false;
  }
  if (!raised.ok()) {
    log::Error("base of {}: {}", slot.directory, ToString(raised));
    return false;
  }
  keeps.store(slot.id().value());
  return true;
}

/// Names the served base store to readers.
void StorageNode::Publish() { feeder_->recent().ServeBase(served_->base->directory()); }

/// Readers are told before they could meet what it no longer has, and read elsewhere.
void StorageNode::PublishFloor() {
  if (served_ == nullptr || served_->base == nullptr) return;
  feeder_->recent().progress().page().floor.store(served_->base->floor().value());
}

void StorageNode::PublishDamage() {
  uint64_t found = 0, mended = 0;
  for (const auto& slot : slots_) {
    found += slot->corruptions_found;
    mended += slot->corruptions_repaired;
  }
  ProgressPage& page = feeder_->recent().progress().page();
  page.corruptions_found.store(found);
  page.corruptions_repaired.store(mended);
}

void StorageNode::AskToRegroup(const Regroup& wanted) {
  if (writer_ == nullptr) return;
  writer_->connection->Send(static_cast<uint16_t>(MessageType::kRegroup), wanted.Encode());
}

void StorageNode::WatchReaders() {
  const uint64_t now_ms = seams_.clock.MonotonicMillis();
  if (now_ms < watched_ms_ + kWatchMs) return;
  watched_ms_ = now_ms;
  std::vector<std::shared_ptr<LmdbEnv>> envs = {feeder_->recent().env().tree()};
  for (const auto& slot : slots_) {
    if (!slot->serves()) continue;
    const auto groups = slot->base->Envs();
    envs.insert(envs.end(), groups.begin(), groups.end());
  }
  read_watch_.Look(envs);
}

void StorageNode::WatchDiskSpace() {
  if (!disk_space_->Tick(seams_.clock.MonotonicMillis(), served_)) return;
  if (served_ != nullptr && disk_space_->ShouldServeSibling(*served_)) ServeAnotherThan(*served_);
  if (writer_ == nullptr) return;
  // A new connection assumes that nothing is limited.
  const SpaceReport report = disk_space_->Report();
  const bool limited = std::ranges::any_of(report.copies, [](const SpaceReport::Copy& copy) {
    return copy.room_bytes != SpaceReport::kUnlimited;
  });
  if (std::exchange(writer_->space_limited, limited) || limited)
    writer_->connection->Send(static_cast<uint16_t>(MessageType::kSpace), report.Encode());
}

std::array<FeedSource, 2> StorageNode::Sources() const {
  std::array<FeedSource, 2> sources;
  for (const auto& slot : slots_) {
    if (!slot->serves()) continue;
    sources[slot->number] = {true, slot->host->log().start(), slot->host->state().applicable(),
                             slot->base->applied_lsn()};
  }
  return sources;
}

/// Once no log leads on from where the recent layer stands and another base is further.
void StorageNode::ReseatRecent() {
  if (feeder_ == nullptr || drainer_->busy() || feeder_->amid_round()) return;
  const auto sources = Sources();
  if (ChooseFeed(sources, feeder_->position()).has_value()) return;
  const auto seat = ChooseSeat(sources);
  if (!seat.has_value() || *seat <= feeder_->position()) return;
  CopySlot* seated = nullptr;
  for (const auto& slot : slots_) {
    if (slot->serves() && slot->base->applied_lsn() >= *seat) seated = slot.get();
  }
  CHECK(seated != nullptr);
  served_ = nullptr;
  if (!KeepsSnapshots(*seated)) return;
  served_ = seated;
  SIM_MARK("the recent layer starts over from a rebuilt base");
  log::Info("the recent layer goes on from the base rebuilt up to {}, it stood at {}", *seat,
            feeder_->position());
  PublishFloor();
  const Status status = feeder_->Reset(*seat, "");
  if (!status.ok()) log::Error("recent layer: {}", ToString(status));
  Publish();
}

void StorageNode::AdvanceRecent() {
  if (feeder_ == nullptr || feeder_->recent().corrupt()) return;
  const auto feed = ChooseFeed(Sources(), feeder_->position());
  if (!feed.has_value() && !feeder_->amid_round()) return PublishLag();
  auto more = feeder_->Advance(feed.has_value() ? slots_[*feed]->host.get() : nullptr);
  apply_monitor_.NoteAttempt(more);
  PublishLag();
  if (!more.ok()) {
    if (feed.has_value() && more.status().code() == StatusCode::kDataLoss)
      slots_[*feed]->log_suspect = feeder_->position();
    return;
  }
  if (!*more || advance_posted_) return;
  advance_posted_ = true;
  seams_.loop.Post([this, alive = alive_] {
    if (!*alive) return;
    advance_posted_ = false;
    AdvanceRecent();
  });
}

void StorageNode::PublishLag() {
  const uint64_t lag_us = apply_monitor_.Update(feeder_->recent().applied(), feeder_->MustWait());
  feeder_->recent().progress().page().lag_us.store(lag_us, std::memory_order_relaxed);
}

void StorageNode::NoteWriter(Epoch epoch, Lsn vdl, uint64_t sent_ns) {
  if (epoch < heard_epoch_) return;
  heard_epoch_ = epoch;
  heard_vdl_ = std::max(heard_vdl_, vdl);
  apply_monitor_.NoteWriter(heard_vdl_, sent_ns);
  if (feeder_ == nullptr) return;
  ProgressPage& page = feeder_->recent().progress().page();
  page.epoch.store(epoch.value());
  page.durable.store(std::max(page.durable.load(), heard_vdl_.value()));  // also after a restart
  page.heard_ns.store(seams_.clock.MonotonicNanos());
}

void StorageNode::AnswerControl(const std::string& request, topology::ControlReply reply) {
  const std::string command = ControlCommand(request);
  if (command == "status") return reply(StatusJson());
  if (command == "attach" || command == "detach")
    return AnswerSwitch(request, command == "attach", std::move(reply));
  if (command == "declare_lost") return loss_declarer_->Answer(request, std::move(reply));
  if (command == "replace")
    return reply(EncodeOutcome(switch_->AcceptNewDisk(ControlMount(request))));
  if (drainer_ == nullptr) return reply(R"({"error":"no copy yet"})");
  if (command == "drain") {
    drainer_->DrainSoon();
    return reply("{}");
  }
  if (command == "hash") return AnswerHash(std::move(reply));
  reply(
      R"({"error":"unknown command; known: status, drain, hash, detach, attach, replace, declare_lost"})");
}

void StorageNode::AnswerSwitch(const std::string& request, bool attach,
                               topology::ControlReply reply) {
  const CopyId copy = ControlCopy(request);
  const auto done = [reply = std::move(reply)](const Status& status) {
    reply(EncodeOutcome(status));
  };
  attach ? switch_->Attach(copy, done) : switch_->Detach(copy, done);
}

/// Reads the whole base of each copy, between drains.
void StorageNode::AnswerHash(topology::ControlReply reply) {
  auto hashes = std::make_shared<std::vector<CopyHash>>();
  // A split that has just finished replaces the base store's groups on the home thread.
  drainer_->RunAloneWhenIdle(
      [this, hashes] {
        for (const auto& slot : slots_) {
          if (!slot->serves()) continue;
          const Lsn at = slot->base->applied_lsn();
          hashes->push_back({slot->host->state().copy(), at, slot->base->RangeHash(at)});
        }
      },
      [this, hashes, reply = std::move(reply)] {
        for (const CopyHash& each : *hashes) NoteHash(each);
        reply(EncodeCopyHashes(*hashes));
      });
}

/// A base that cannot be read to its end is of no use to anybody.
void StorageNode::NoteHash(const CopyHash& hash) {
  if (hash.hash.status().code() != StatusCode::kDataLoss) return;
  for (const auto& slot : slots_) {
    if (slot->id() != hash.copy || !slot->serves()) continue;
    slot->base_suspect = true;
    slot->host->Fail(WithContext(hash.hash.status(), "comparison"));
  }
}

std::string StorageNode::StatusJson() const {
  NodeStatus status;
  status.az = options_.az;
  status.volume = volume_;
  status.epoch = heard_epoch_;
  status.vdl = heard_vdl_;
  status.apply = apply_monitor_.status();
  status.readable = served_ != nullptr && !feeder_->recent().corrupt();
  if (feeder_ != nullptr) {
    status.recent_applied = feeder_->recent().applied();
    status.recent_bytes = feeder_->recent().bytes();
    status.recent_limit_bytes = feeder_->recent().full_bytes();
    status.recent_on_disk = feeder_->recent().medium() == Medium::kDisk;
    if (auto warning = shared_memory_->SizeWarning()) status.warnings.push_back(*warning);
  }
  if (archive_ != nullptr) status.archived = archive_->archived();
  if (log_scrub_ != nullptr) status.log_checks = log_scrub_->passes();
  if (base_scrub_ != nullptr) status.row_checks = base_scrub_->passes();
  for (const auto& slot : slots_) status.slots.push_back(slot.get());
  return EncodeNodeStatus(status);
}

}  // namespace sixfold::storage
