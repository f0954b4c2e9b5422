// The messages that writers and storage daemons exchange. The protocol is described in
// docs/internals/formats/storage-protocol.md.
//
// Each message is a plain struct with Encode() and Decode(). Batches are sent without their
// padding. Decode() treats its input as untrusted: it checks every length, and fails with DataLoss
// if the message is malformed.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/ids.h"
#include "core/base/status.h"
#include "core/base/uuid.h"
#include "storage/log/segment_log.h"
#include "storage/log/superblock.h"
#include "storage/quorum/membership.h"

namespace sixfold::storage {

inline constexpr uint16_t kStorageProtocolVersion = 1;

/// The maximum distance by which the newest LSN may be ahead of the volume durable LSN (VDL). A new
/// epoch opens at least this far above the end of the recovered log, so this value is part of the
/// on-disk format.
inline constexpr uint64_t kMaxAheadBytes = 64 << 20;

/// The type of a message. The values are sent on the wire.
enum class MessageType : uint16_t {
  kHello = 1,
  kHelloReply = 2,
  kPromise = 3,
  kPromiseReply = 4,
  kAppend = 5,
  kAck = 6,
  kVdl = 7,
  kFetch = 8,
  kFetchReply = 9,
  kFetchBase = 10,
  kFetchBaseReply = 11,
  kFloor = 12,
  kFault = 13,
  kGroupChangeRequest = 14,
  kCompare = 15,
  kCompareReply = 16,
  kSpace = 17,
  kPinLog = 18,
  kPinSecondaries = 19,
  kProbe = 20,
  kProbeReply = 21,
  // The bodies of these messages are in storage/placement.
  kFollowLog = 32,
  kFollowLogReply = 33,
  kNodeReport = 34,
  kChangePlacement = 35,
  kRequestCheckpoint = 36,
};

/// The first message on every connection. Decoding it, or its reply, fails with FailedPrecondition
/// if the protocol versions differ.
struct Hello {
  std::string cluster_id;
  std::string sender;  // A name for log messages, such as "writer in az-a".
  std::string Encode() const;
  static StatusOr<Hello> Decode(std::string_view body);
};

/// The state of one copy, as that copy reports it.
struct CopyReport {
  CopyId copy;
  /// The index in Membership::members (0 to 5) that the copy holds or is to take.
  uint8_t place = 0;
  MembershipState membership_state = MembershipState::kMember;
  bool accepted = false;  // In a reply to a promise request: true if the promise was given.
  /// True if the log ends in a corrupt batch that may have been acknowledged.
  bool uncertain = false;
  Epoch promised;
  LogTail tail;  // The end of the copy's log. In an accepted promise, all of it is on disk.
  Lsn log_start;
  Lsn vdl;      // The highest LSN of this copy's log that is known to be durable in the volume.
  Lsn applied;  // The LSN up to which the base store contains the log.
  Membership membership;
  /// The commit time and number of the last batch, or zeros if they are not known. Only a reply to
  /// a promise request has them.
  CommitStamp tail_stamp;
};

/// A storage daemon's reply to Hello, which describes its copies.
struct HelloReply {
  std::string error;  // The reason for refusing the connection; empty if it is accepted.
  Uuid volume;
  std::string az;
  std::vector<CopyReport> copies;
  Lineage lineage;
  /// The copies have removed the rows of all prefixes that were dropped below this LSN.
  Lsn trimmed;
  int64_t clock_us = 0;  // The daemon's system clock.
  std::string Encode() const;
  static StatusOr<HelloReply> Decode(std::string_view body);
};

/// Asks a daemon's copies to promise `epoch` to `writer`, which fences all older epochs.
struct Promise {
  Epoch epoch;
  Uuid writer;
  std::string Encode() const;
  static StatusOr<Promise> Decode(std::string_view body);
};

/// The reply to Promise. Each report says whether that copy gave the promise.
struct PromiseReply {
  Epoch epoch;
  std::vector<CopyReport> copies;
  bool is_partial = false;  // Another reply may follow, with the report of a slower copy.
  std::string Encode() const;
  static StatusOr<PromiseReply> Decode(std::string_view body);
};

/// An Append message, decoded without copying. It consists of the sender's epoch (u64), followed by
/// one batch without padding.
struct AppendView {
  Epoch epoch;
  std::string_view batch;
  /// Returns the part of the message that precedes the batch.
  static std::string EncodeHead(Epoch epoch);
  static StatusOr<AppendView> Decode(std::string_view body);
};

/// The state of a copy, as reported in an acknowledgement.
enum class AckState : uint8_t {
  kFollowing = 0,  // The copy accepts the batches that are sent to it.
  kGap = 1,        // The copy is missing batches, and needs the one that follows `end`.
  kFenced = 2,     // The copy has promised a newer epoch.
  kFailed = 3,     // The copy's disk has failed.
};

/// A cumulative acknowledgement: the copy has the log of this epoch on disk up to `end`.
struct CopyAck {
  CopyId copy;
  AckState state = AckState::kFollowing;
  Epoch promised;
  Lsn end;
};
/// The acknowledgements of a daemon's copies for the writer of `epoch`.
struct Ack {
  Epoch epoch;
  std::vector<CopyAck> copies;
  std::string Encode() const;
  static StatusOr<Ack> Decode(std::string_view body);
};

/// Tells the writer how much more the copies of an AZ can store. It is sent only while a disk has
/// little free space, and once more when that ends.
struct SpaceReport {
  static constexpr uint64_t kUnlimited = UINT64_MAX;
  struct Copy {
    CopyId copy;
    /// The bytes of log that still fit, not counting the reserve; 0 if the disk is full.
    uint64_t room_bytes = kUnlimited;
    std::string directory;
    bool operator==(const Copy&) const = default;
  };

  std::vector<Copy> copies;
  std::string Encode() const;
  static StatusOr<SpaceReport> Decode(std::string_view body);
};

/// Asks the writer to log splits of protection groups that have outgrown their size limit, or
/// merges of groups into their predecessors. The daemon's base store contains the log up to
/// `known`. The writer ignores the request if it has logged a split or merge after that LSN.
struct GroupChangeRequest {
  struct Change {
    GroupId group;
    /// The split key; empty for a merge.
    std::string key;
  };
  static constexpr size_t kMaxChanges = 256;

  Lsn known;
  std::vector<Change> changes;  // The changes, in the order in which they are to be logged.
  std::string Encode() const;
  static StatusOr<GroupChangeRequest> Decode(std::string_view body);
};

/// The writer's heartbeat, which carries the current VDL.
struct VdlNotice {
  Epoch epoch;
  Lsn vdl;
  uint64_t sent_ns = 0;
  std::string Encode() const;
  static StatusOr<VdlNotice> Decode(std::string_view body);
};

/// Renews the lease of a writer and reports its progress. A candidate sends it with epoch 0, in
/// order to learn about the current writer.
struct Probe {
  /// The padding exceeds the usual MTU, and thereby reveals a path that loses large packets.
  static constexpr size_t kPaddingBytes = 2048;

  Epoch epoch;
  uint32_t lease_ms = 0;    // The requested duration. 0 gives up the lease.
  uint64_t stalled_ms = 0;  // The time since the writer was last known to be able to commit.
  bool padded = false;      // True if this message and its reply carry the padding.
  std::string Encode() const;
  static StatusOr<Probe> Decode(std::string_view body);
};

struct ProbeReply {
  Epoch epoch;              // The epoch of the newest writer that has contacted the daemon.
  uint64_t silent_ms = 0;   // The time since that writer's last message.
  uint64_t stalled_ms = 0;  // The time since it was last known to be able to commit.
  /// The time for which the AZ has been unable to make commits readable, or UINT64_MAX if unknown.
  uint64_t read_stall_ms = 0;
  std::vector<CopyId> granting;  // The copies that grant the requested lease.
  std::vector<CopyId> writable;  // The copies that would acknowledge the next batch.
  bool padded = false;
  std::string Encode() const;
  static StatusOr<ProbeReply> Decode(std::string_view body);
};

/// Asks a storage daemon to simulate a fault (ALTER SYSTEM SIMULATE). There is no reply.
struct FaultRequest {
  enum class Kind : uint8_t {
    kDiskFailure = 1,     // Writes of `copies` block until the fault ends.
    kDiskCongestion = 2,  // Writes of `copies` are delayed by `min_us` to `max_us`.
    kReplicaFailure = 3,  // Readers miss the share `percent_millis` of the updates.
  };
  Epoch epoch;
  Kind kind = Kind::kDiskFailure;
  uint8_t copies = 0;  // Bit n selects the copy at place n.
  uint64_t min_us = 0;
  uint64_t max_us = 0;
  /// The duration of the fault.
  uint64_t for_us = 0;
  uint64_t percent_millis = 0;  // In thousandths of a percent, so 100'000 means all.
  uint64_t reader = 0;          // The hash of the affected reader's name; 0 for all readers.
  std::string Encode() const;
  static StatusOr<FaultRequest> Decode(std::string_view body);
};

/// Requests the log, starting with the first batch at or after `from`. If `copy` is zero, the
/// daemon returns only batches at or below a VDL that it knows. Otherwise it returns that copy's
/// log up to its tail, but only to the candidate that holds the copy's promise of `epoch`.
struct Fetch {
  /// Chosen by the requester and returned in the reply.
  uint64_t tag = 0;
  Epoch epoch;
  CopyId copy;
  Lsn from;
  uint64_t max_bytes = 4 << 20;
  std::string Encode() const;
  static StatusOr<Fetch> Decode(std::string_view body);
};
/// The result of a Fetch, FetchBase or Compare request. kRecycled means that the requested part of
/// the log is no longer retained.
enum class FetchResult : uint8_t { kOk = 0, kRecycled = 1, kRefused = 2, kFailed = 3 };
/// The reply to Fetch. `batches` holds whole batches, concatenated without padding.
struct FetchReply {
  uint64_t tag = 0;
  FetchResult result = FetchResult::kOk;
  Lsn vdl;  // All returned batches that end at or below this LSN are durable.
  Lsn log_start;
  std::string batches;
  std::string Encode() const;
  static StatusOr<FetchReply> Decode(std::string_view body);
};

/// Asks a daemon to retain the log from `from` on for the backup, within the limits of log
/// retention. There is no reply.
struct PinLog {
  Lsn from;
  std::string Encode() const;
  static StatusOr<PinLog> Decode(std::string_view body);
};

/// Asks a daemon to retain log for the secondary clusters of a global database, within the limits
/// of log retention. It replaces the previous list. There is no reply.
struct PinSecondaries {
  /// The name of each secondary, and the LSN from which it needs the log or 0 if that is not known.
  std::vector<std::pair<std::string, Lsn>> positions;
  std::string Encode() const;
  static StatusOr<PinSecondaries> Decode(std::string_view body);
};

/// Requests the next part of an image of the base store. This rebuilds a copy when its peers have
/// already recycled the log that it lacks.
struct FetchBase {
  uint64_t tag = 0;
  uint64_t session = 0;  // Zero starts a new transfer.
  uint64_t max_bytes = 4 << 20;
  std::string Encode() const;
  static StatusOr<FetchBase> Decode(std::string_view body);
};
/// The reply to FetchBase, which carries one part of the image.
struct FetchBaseReply {
  uint64_t tag = 0;
  FetchResult result = FetchResult::kOk;
  uint64_t session = 0;
  bool last = false;
  Lsn applied;       // The LSN up to which the image contains the log.
  std::string part;  // The encoding is defined in storage/copy.
  std::string Encode() const { return EncodeHead() + part; }
  /// Returns the encoded message without `part`, which the caller must send directly after it.
  std::string EncodeHead() const;
  static StatusOr<FetchBaseReply> Decode(std::string_view body);
};

/// Asks a peer about a range of rows, for scrubbing. The peer returns either a hash of the range
/// for each of its copies, or the rows of one copy.
struct Compare {
  uint64_t tag = 0;
  uint64_t session = 0;  // Zero starts a new session, at the LSN of the peer's base stores.
  CopyId copy;           // If not zero, the rows of this copy are requested.
  uint64_t max_bytes = 1 << 20;
  std::string begin;
  std::string end;  // If empty, the range ends where `max_bytes` is reached.
  /// The hashes are to come with the range's backtrack window, in `rows`.
  bool with_history = false;
  /// The peer does not delay its reply to keep within its DiskBudget.
  bool urgent = false;
  std::string Encode() const;
  static StatusOr<Compare> Decode(std::string_view body);
};
/// The hash of a range of rows in one copy.
struct ComparedCopy {
  CopyId copy;
  bool readable = false;  // True if all rows of the range could be read.
  uint64_t hash = 0;
};
/// The reply to Compare.
struct CompareReply {
  uint64_t tag = 0;
  FetchResult result = FetchResult::kOk;
  uint64_t session = 0;
  Lsn at;           // The LSN at which the peer's copies were read.
  std::string end;  // The exclusive end of the range; empty if it extends past the last row.
  std::vector<ComparedCopy> copies;
  std::string rows;  // The encoding is defined in storage/copy.
  std::string Encode() const;
  static StatusOr<CompareReply> Decode(std::string_view body);
};

}  // namespace sixfold::storage
