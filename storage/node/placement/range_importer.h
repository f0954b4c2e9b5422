// Copies the ranges that are assigned to this node, and that one of its base stores lacks, from the
// nodes that hold them. This is the one way in which ranges arrive: in a move, in the rebuild of a
// lost node, and on a new disk.
//
//   idle --> aligning: the source's export and these base stores reach the same LSN
//        --> for each chunk: its hash and history, its rows, and a job that writes them --> idle
//
// Checkpoints wait during a session, as they do for a scrub, so that each chunk continues exactly
// where the log does. A chunk is held as soon as it is written, and later checkpoints keep it
// current. The class runs on the home thread, and writes on the checkpoint thread.
#pragma once

#include <memory>
#include <optional>

#include "storage/node/placement/history_offers.h"
#include "storage/node/placement/range_sources.h"

namespace sixfold::storage {

class RangeImporter final : public PeerLinks::Client {
 public:
  /// The references must outlive this object.
  RangeImporter(const Clock& clock, const NodeOptions& options, const CopySet& copies,
                ServingState& serving, const PlacementWatch& watch, RangeSources& sources,
                PeerLinks& links);
  ~RangeImporter() override { *alive_ = false; }

  /// Advances the import. Call it at every tick, except while a scrub is in a session.
  void Tick();
  bool in_session() const { return stage_ != Stage::kIdle; }
  /// Returns the bytes of rows that have been copied since the daemon started.
  uint64_t copied_bytes() const { return copied_bytes_; }

  // These implement PeerLinks::Client.
  bool OnReply(PeerLinks::Peer& peer, MessageType type, uint64_t tag,
               std::string_view body) override;
  void OnDisconnect(PeerLinks::Peer& peer) override;

 private:
  enum class Stage { kIdle, kPausing, kRequestingHash, kRequestingRows, kReadyToWrite, kWriting };
  /// The next keys to copy, and the base stores that lack all of them.
  struct Gap {
    KeySpan keys;
    std::vector<CopySlot*> slots;
  };
  struct Session {
    PeerLinks::Peer* source = nullptr;  // Null once the connection is lost.
    uint64_t id = 0;  // It is 0 until the source has an export that is new enough.
    Lsn lsn;
    uint64_t until_ms = 0;
    uint64_t sent_ms = 0;  // The time of the last request.
    bool aligned = false;  // The last request for a hash was made at the LSN of the export.
    bool copied = false;   // At least one chunk has been written.
  };
  struct Chunk;

  std::optional<Gap> FindGap(std::string_view from) const;
  bool IsAligned(const Gap& gap) const;
  void Begin();
  void RequestHash();
  void Send(Stage stage, Compare request);
  void KeepExportOpen();
  void OnTimeout();
  void OnHash(CompareReply reply);
  void Write();
  void OnWritten(const Chunk& chunk);
  void Pause(uint64_t ms);
  /// Returns true if the placement counts on this node, or on a lost one, for `key`.
  bool IsRepair(std::string_view key) const;
  void End();

  const Clock& clock_;
  const NodeOptions& options_;
  const CopySet& copies_;
  ServingState& serving_;
  const PlacementWatch& watch_;
  RangeSources& sources_;
  PeerLinks& links_;
  Stage stage_ = Stage::kIdle;
  uint64_t next_ms_ = 0;  // The end of a pause, or the deadline of a request.
  std::string position_;
  size_t turn_ = 0;        // See RangeSources::Next().
  size_t failures_ = 0;    // Consecutive sessions that have copied nothing.
  uint32_t timeouts_ = 0;  // Each doubles the time that the next chunk may take.
  HistoryOffers offers_;   // Since the last chunk was written.
  Session session_;
  uint64_t tag_ = 0;
  std::shared_ptr<Chunk> chunk_;
  uint64_t copied_bytes_ = 0;
  std::shared_ptr<bool> alive_ = std::make_shared<bool>(true);
};

}  // namespace sixfold::storage
