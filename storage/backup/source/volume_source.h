// Reads the durable log and the checkpointed rows of a volume from its storage daemons, through the
// storage protocol. It needs neither a writer nor a local copy.
//
// Every request calls its callback exactly once, never from within the call, unless the source is
// destroyed first. Must be used only on the thread of the event loop.
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "storage/log/time/clock_comparison.h"
#include "storage/stream/log_reader.h"

namespace sixfold::storage::backup {

/// The state of the volume according to a read quorum of its copies.
struct Survey {
  int64_t time_us = 0;  // The wall-clock time just before the copies were asked.
  /// No commit that was acknowledged before `time_us` has a higher LSN. This follows from the
  /// quorums: such a commit is on a write quorum, which overlaps every read quorum.
  Lsn barrier;
  std::vector<CopyReport> copies;  // The members that replied.
  ClockComparison clocks;
};

/// Returns the barrier that these reports of members establish, or nullopt without a read quorum.
std::optional<Lsn> BarrierOf(std::vector<CopyReport> copies, const Membership& membership);

class VolumeSource final : private PeerLinks::Client {
 public:
  template <typename T>
  using Done = std::function<void(StatusOr<T>)>;

  /// `addresses` are those of the three storage daemons. The references must outlive the source.
  VolumeSource(Network& network, const Clock& clock, const std::string& cluster_id,
               const std::vector<std::string>& addresses);

  /// Connects, completes surveys and detects timeouts. Call it every few milliseconds.
  void Tick();

  /// Returns the volume's ID, which is nil until a daemon has reported it.
  const Uuid& volume() const { return volume_; }

  /// Asks all copies for their positions. Fails with Unavailable if no read quorum replies. Only
  /// one survey may be in progress.
  void TakeSurvey(Done<Survey> done);

  /// Fetches durable batches, starting with the first one at or after `from`. The result is empty
  /// if the daemon that was asked has nothing newer. After an empty result or an error, the next
  /// call asks another daemon.
  void FetchLog(Lsn from, Done<std::string> done);

  /// Asks all daemons to retain the log from `from` on.
  void PinLog(Lsn from);

  /// Replaces the addresses of the additional storage nodes, which are asked only for rows.
  void SetAdditionalNodes(const std::vector<std::string>& addresses);
  /// Returns true if there are additional nodes. A daemon then refuses the keys of other nodes.
  bool spread() const { return node_links_ != nullptr; }

  /// Returns the daemons that can be asked for rows, starting with the one whose last checkpoint is
  /// the newest, as of the last survey. The additional nodes follow.
  std::vector<size_t> DaemonsByCheckpoint() const;

  /// Sends a compare request to a daemon. The request's tag is ignored.
  void CompareRange(size_t daemon, Compare request, Done<CompareReply> done);
  /// Asks a daemon of a spread volume to checkpoint soon if it has not reached `lsn`.
  void HastenCheckpoint(size_t daemon, Lsn lsn);

 private:
  struct Request {
    PeerLinks::Peer* peer;
    uint64_t deadline_ms;
    Done<CompareReply> done;
  };
  struct PendingSurvey {
    int64_t time_us = 0;
    uint64_t started_ms = 0;
    /// The daemons that had no earlier hello outstanding, so that their next reply is fresh.
    std::vector<const PeerLinks::Peer*> asked;
    Done<Survey> done;
  };

  bool OnReply(PeerLinks::Peer& peer, MessageType type, uint64_t tag,
               std::string_view body) override;
  void OnDisconnect(PeerLinks::Peer& peer) override;

  /// Returns null for an additional node that has been removed.
  PeerLinks::Peer* PeerOf(size_t daemon) const;
  /// Returns true if the daemon has answered its last hello and holds the volume.
  bool IsResponsive(const PeerLinks::Peer& peer) const;
  void SendPin(PeerLinks::Peer& peer);
  void ExpireRequests();
  void AdvanceSurvey();
  std::optional<Survey> EvaluateSurvey() const;

  Network& network_;
  const Clock& clock_;
  const Hello hello_;
  Uuid volume_;
  PeerLinks links_;
  LogReader log_reader_;
  std::unique_ptr<PeerLinks> node_links_;  // Null without additional nodes.
  std::vector<std::string> node_addresses_;
  std::map<uint64_t, Request> requests_;  // The compare requests, by tag.
  std::optional<PendingSurvey> survey_;
  std::optional<Lsn> pin_;
};

}  // namespace sixfold::storage::backup
