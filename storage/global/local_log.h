// LocalLog reads the durable log of the replicator's own volume from the storage daemons, and asks
// them to retain it for the secondaries. It needs no writer.
//
// Must be used only on the thread of the event loop.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "storage/client/volume.h"
#include "storage/stream/log_reader.h"

namespace sixfold::storage::global {

class LocalLog final : private PeerLinks::Client {
 public:
  /// The state of one fetch. The caller polls it, and may abandon it at any time.
  struct Piece {
    bool done = false;
    /// OutOfRange if the log is no longer retained, and Unavailable if no daemon has answered.
    Status status;
    std::string batches;  // Whole batches without padding. It is empty if there are no newer ones.
    Lsn durable;          // The VDL of the daemon that has answered.
    int64_t requested_us = 0;
  };
  /// The positions that the copies have last reported.
  struct Reports {
    bool has_quorum = false;  // At least two daemons have reported.
    Epoch epoch;              // The highest promised epoch.
    Lsn durable;              // The highest VDL.
    Lsn end = kMaxLsn;        // No durable batch ends above this LSN.
  };

  /// The references must outlive this object. `on_fetched` is called after a piece is done.
  LocalLog(Network& network, const Clock& clock, const VolumeOptions& options, const Uuid& volume,
           std::function<void()> on_fetched);

  /// Connects, detects timeouts and repeats the pins. Call it every few milliseconds.
  void Tick();
  /// Starts to fetch at most about `max_bytes` of the batches at or after `from`. Callers that ask
  /// for the same LSN at the same time share one request.
  std::shared_ptr<const Piece> Fetch(Lsn from, uint64_t max_bytes);
  /// Sets the secondaries for which the daemons retain log.
  void SetPins(PinSecondaries pins) { pins_ = std::move(pins); }
  Reports reports() const;
  /// Returns the lowest LSN above `lsn` at which a member has reported that its log starts, or
  /// kMaxLsn if there is none.
  Lsn LowestStartAbove(Lsn lsn) const;
  /// Returns OK if every copy of the volume has removed the rows of the prefixes that were dropped
  /// up to `lsn`. Otherwise returns Unavailable with the reason.
  Status CheckTrimmed(Lsn lsn) const;

 private:
  bool OnReply(PeerLinks::Peer&, MessageType, uint64_t, std::string_view) override { return false; }
  void OnDisconnect(PeerLinks::Peer& peer) override;
  void OnLog(Lsn from, LogReply reply);
  bool IsUsable(const PeerLinks::Peer& peer) const;
  void SendPins(size_t daemon);
  void EnsurePins(size_t daemon);

  const Clock& clock_;
  const Uuid volume_;
  const std::function<void()> on_fetched_;
  PeerLinks links_;
  LogReader reader_;
  std::map<Lsn, std::shared_ptr<Piece>> pending_;  // The fetches in progress, by their start.
  PinSecondaries pins_;
  std::vector<bool> has_pins_;  // For each daemon: its connection has carried pins.
  uint64_t next_refresh_ms_ = 0;
};

}  // namespace sixfold::storage::global
