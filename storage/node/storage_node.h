// The storage daemon of one AZ: two copies of the volume, their recent layer, and everybody who
// talks to them.
//
//   writer  --append, VDL-->  both copies' logs  --acks-->  writer
//   durable batches --> recent layer --> (Drainer) --> bases
//   peers and candidates fetch log and base from here; this daemon fetches what it lacks
//   (PeerCatchUp)
//
// One batch comes in once and serves both copies. All on one home thread, but for drains. The
// quorum logic is CopyState's; this class moves bytes and tells it what happened.
//
// When the recent layer is full, acknowledgements are held back, and with them the writer.
#pragma once

#include <array>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "core/base/clock.h"
#include "core/base/disk/disk.h"
#include "core/base/net/network.h"
#include "core/base/runtime/task_loop.h"
#include "storage/node/apply/apply_monitor.h"
#include "storage/node/apply/read_watch.h"
#include "storage/node/apply/shared_memory.h"
#include "storage/node/checkpoint/drainer.h"
#include "storage/node/disk/fault_disk.h"
#include "storage/node/disk/log_archive.h"
#include "storage/node/state/scrub_options.h"

namespace sixfold {
class BackgroundWorker;
class EventLoop;
class Random;
}  // namespace sixfold

namespace sixfold::topology {
class ControlServer;
}

namespace sixfold::storage {

struct NodeOptions {
  std::string cluster_id;
  std::string az;
  uint32_t az_index = 0;  // in the YAML: founding copies are 2*index+1 and 2*index+2
  std::string data_dir;
  std::string address;                        // "unix:/…/storage-az-a.sock"
  std::string tls_address;                    // for other hosts: "tls:host:port"; "" for none
  std::string control_socket;                 // "" for none
  std::vector<std::string> mounts;            // checked; copy n lies under mounts[n % size]
  std::vector<std::string> copy_directories;  // of copies 0 and 1
  /// For each copy, the number of this host's copies on its file system, itself included.
  std::array<uint32_t, 2> copies_on_file_system = {1, 1};
  std::vector<std::string> peers;  // addresses of the other AZs' daemons
  bool create = false;             // format empty mounts as founding copies …
  Uuid volume;                     // … of this volume; else nil: whatever the superblocks say
  bool allow_network_filesystem = false;
  bool records_log_extent = true;  // Only the simulator turns this off, for its older seeds.
  SegmentLogOptions log;
  DrainOptions drain;
  ScrubOptions scrub;
  ArchiveOptions archive;
  uint64_t retain_log_bytes = 4ull << 30;  // The limit of LogRetention; 0 disables it.
  SharedMemoryOptions shared_memory;
  uint64_t group_bytes = 10ull << 30;     // a larger protection group is split
  uint64_t read_hold_max_ms = 3'600'000;  // then the process that holds it is killed
  uint64_t replace_after_ms = 0;          // a copy that is out so long is built anew; 0: never
};

struct Fetch;
class GroupGrowth;
class BaseScrub;
class CopySwitch;
class DiskSpaceMonitor;
class LogRetention;
class LogScrub;
class LossDeclarer;
class PeerCatchUp;
class PeerLinks;
struct CopyHash;
struct FoundMounts;
struct Regroup;

class StorageNode {
 public:
  struct Seams {
    TaskLoop& loop;
    Disk& disk;
    Network& network;
    const Clock& clock;
    Random& random;
    EventLoop* sockets = nullptr;  // watches the control socket where there is one
    /// For drains. Empty: a thread of its own.
    std::function<std::unique_ptr<BackgroundWorker>()> make_worker = {};
    /// Called once when the daemon must be restarted to rebuild its shared memory.
    std::function<void(const Status& cause)> restart = {};
  };

  /// Checks the mounts, opens (or formats) the copies and listens. Touches nothing when it fails.
  static StatusOr<std::unique_ptr<StorageNode>> Open(const Seams& seams,
                                                     const NodeOptions& options);
  ~StorageNode();

  /// Prepares an orderly stop, and then calls `done`. A batch names only the VDL before it, so
  /// without this the next daemon could not serve the last commit until a writer confirms it.
  void RecordDurableLsn(std::function<void()> done);

  /// What `status` on the control socket answers.
  std::string StatusJson() const;
  LossDeclarer& loss_declarer() { return *loss_declarer_; }
  std::string address() const { return listener_->address(); }

 private:
  friend class BaseFetch;
  friend class BaseRebuild;
  friend class PeerCatchUp;
  friend class CopySwitch;
  friend class LogScrub;
  friend class BaseScrub;
  struct Session;

  StorageNode(const Seams& seams, const NodeOptions& options);
  Status OpenSlots(const FoundMounts& found);
  Status OpenOrFormat(CopySlot& slot);
  Status LockSlot(CopySlot& slot);
  Status OpenSlot(CopySlot& slot);
  Status StartVolume();
  std::unique_ptr<BackgroundWorker> MakeWorker() const;
  void VerifyBases();
  bool VerifySharedMemory();
  Status Listen();
  void Tick();

  // Messages.
  void OnAccept(std::unique_ptr<Connection> connection, bool remote);
  uint64_t SentAt(const Session& session, uint64_t sent_ns) const;
  void OnMessage(Session& session, uint16_t type, std::string_view body);
  Status Dispatch(Session& session, uint16_t type, std::string_view body);
  Status OnHello(Session& session, std::string_view body);
  Status OnPromise(Session& session, std::string_view body);
  Status OnAppend(Session& session, std::string_view body);
  Status OnVdl(Session& session, std::string_view body);
  Status OnFetch(Session& session, std::string_view body);
  CopySlot* ToFetchFrom(const Session& session, const Fetch& fetch) const;
  void NoteUnreadable(CopySlot& slot, const Fetch& fetch, const Status& why);
  void BeginImage(Session& session);
  Status OnFetchBase(Session& session, std::string_view body);
  Status OnFault(Session& session, std::string_view body);
  Status OnCompare(Session& session, std::string_view body);
  void CloseSession(Session& session, const Status& why);

  // What follows from progress of the copies.
  void Changed() { ack_due_ = true; }
  void SendAcks();
  void AdvanceRecent();
  void PublishLag();
  StatusOr<bool> NewestInBase(std::string_view key, std::string* value);
  void ServeOneBase();
  void ServeAnotherThan(const CopySlot& slot);
  void ForgetCompared(bool all);
  bool KeepsSnapshots(CopySlot& slot);
  void Publish();
  void PublishFloor();
  void PublishDamage();
  void WatchReaders();
  void WatchDiskSpace();
  void AskToRegroup(const Regroup& wanted);
  void ReseatRecent();
  std::array<FeedSource, 2> Sources() const;
  void CloseWriters(const Status& why);
  Lsn LogPin() const;
  void Pin(Session& session, Lsn from);
  void AnswerControl(const std::string& request, std::function<void(std::string)> reply);
  void AnswerSwitch(const std::string& request, bool attach,
                    std::function<void(std::string)> reply);
  void AnswerHash(std::function<void(std::string)> reply);
  void NoteHash(const CopyHash& hash);
  void NoteWriter(Epoch epoch, Lsn vdl, uint64_t sent_ns);

  FaultDisk fault_disk_;  // what seams_.disk is
  Seams seams_;
  NodeOptions options_;
  Uuid volume_;
  std::vector<std::unique_ptr<CopySlot>> slots_;
  std::unique_ptr<SharedMemory> shared_memory_;
  std::unique_ptr<RecentFeeder> feeder_;
  std::unique_ptr<Drainer> drainer_;
  std::unique_ptr<GroupGrowth> growth_;
  std::unique_ptr<LogArchive> archive_;  // where one is asked for
  std::unique_ptr<PeerLinks> links_;
  std::unique_ptr<PeerCatchUp> catch_up_;
  std::unique_ptr<LogRetention> retention_;
  std::unique_ptr<LogScrub> log_scrub_;
  std::unique_ptr<BaseScrub> base_scrub_;
  std::unique_ptr<CopySwitch> switch_;
  std::unique_ptr<LossDeclarer> loss_declarer_;
  std::unique_ptr<DiskSpaceMonitor> disk_space_;
  ReadWatch read_watch_;
  uint64_t watched_ms_ = 0;
  std::unique_ptr<topology::ControlServer> control_;
  std::unique_ptr<Listener> listener_;
  std::unique_ptr<Listener> tls_listener_;  // where there are other hosts
  std::vector<std::unique_ptr<Session>> sessions_;
  Session* writer_ = nullptr;  // the session acks go to
  bool ack_due_ = false;
  bool advance_posted_ = false;
  Epoch heard_epoch_;
  Lsn heard_vdl_;
  ApplyMonitor apply_monitor_{seams_.clock};
  const CopySlot* served_ = nullptr;
  TaskLoop::Timer tick_;
  std::shared_ptr<bool> alive_ = std::make_shared<bool>(true);
};

}  // namespace sixfold::storage
