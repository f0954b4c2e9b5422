// The interface through which a database instance reads and writes the volume.
//
//   VolumeReader  One per process. Maps the shared memory and the copies of the instance's AZ,
//                 and reports their progress. Thread-safe.
//   ReadView      One per statement or cursor. Reads the keyspace at one LSN directly from the
//                 memory maps, without locks, sockets or copying. One thread at a time.
//   SnapshotHold  A registered snapshot. Keeps the row versions of one LSN readable for as long
//                 as it exists.
//   VolumeWriter  One per writer process. Assigns each commit its LSN, sends commits to the
//                 storage daemons in batches, and reports when each is durable. Thread-safe.
//
// Values are valid until the ReadView that returned them is renewed, released or destroyed. A key
// that a cursor returns is valid only until the next call on that cursor or its view.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/ids.h"
#include "core/base/status.h"
#include "storage/log/key_sample.h"
#include "storage/log/mutation.h"
#include "storage/log/row_view.h"

namespace sixfold {
class TlsIdentity;
}

namespace sixfold::storage {

/// Iterates in key order over the rows of one ReadView within a range [begin, end). Deleted rows
/// are skipped. Seeks and steps fail with the same errors as ReadView::Get().
class RowCursor {
 public:
  virtual ~RowCursor() = default;
  /// Moves to the first row whose key is >= `target`.
  virtual Status SeekForward(std::string_view target) = 0;
  /// Moves to the last row whose key is < `target`. An empty target means the end of the range.
  virtual Status SeekBackward(std::string_view target) = 0;
  /// Moves to the next row. Requires Valid().
  virtual Status Next() = 0;
  /// Moves to the previous row. Requires Valid().
  virtual Status Prev() = 0;
  /// Replaces the key range and leaves the cursor unpositioned. Returns false, without any effect,
  /// if the cursor does not support that.
  virtual bool SetRange(std::string_view /*begin*/, std::string_view /*end*/) { return false; }
  /// Returns true if the cursor is positioned on a row.
  virtual bool Valid() const = 0;
  /// Returns the current row. The reference and the key are valid until the next call on this
  /// cursor or its view. The bytes of the value are valid until the view is renewed or released.
  virtual const RowView& row() const = 0;
  /// Stores the current row and the rows after it in `rows`, moves past them, and returns their
  /// number. It may return fewer than fit, or 0, in which case the caller uses row() and Next().
  /// The rows are valid until the view is renewed or released. Requires Valid().
  virtual StatusOr<size_t> TakeRows(std::span<RowView> rows) { return 0; }
};

/// A consistent view of the whole keyspace at one LSN.
class ReadView {
 public:
  virtual ~ReadView() = default;
  virtual Lsn lsn() const = 0;
  /// Looks up `key`. Returns true and sets `*row` if the row exists, and false if it does not.
  /// Fails with OutOfRange ("snapshot too old") if the row versions of this LSN were discarded,
  /// DataLoss if the data is corrupt, and Unavailable if the AZ's copies are offline.
  virtual StatusOr<bool> Get(std::string_view key, RowView* row) = 0;
  /// Returns true if Get() has had to ask another host since the last Prefetch().
  virtual bool WantsPrefetch() const { return false; }
  /// Announces that Get() will be called for `keys`, so that one request can fetch them all.
  virtual void Prefetch(std::span<const std::string> /*keys*/) {}
  /// Returns an unpositioned cursor over the keys in [begin, end). An empty `end` means that there
  /// is no upper bound. The cursor must be destroyed before the view.
  virtual std::unique_ptr<RowCursor> NewCursor(std::string_view begin, std::string_view end) = 0;
  /// Appends about `keys` keys of the nonempty range [begin, end) to `*sample`. `end` must not be
  /// empty. The cost does not depend on the size of the range. Fails as Get() does, and with
  /// Unimplemented if the view cannot sample.
  virtual Status Sample(std::string_view begin, std::string_view end, size_t keys,
                        KeySample* sample) {
    return Status(StatusCode::kUnimplemented, "this view cannot sample its keys");
  }
  /// Renews the LMDB read transactions and moves the view to `lsn`, which may be its current LSN.
  /// Invalidates all rows returned so far and all cursor positions, so cursors must seek again.
  virtual Status Renew(Lsn lsn) = 0;
  /// Returns an error if a mapped page could not be read, in which case any row returned since
  /// Renew() may be wrong. Must be called before a statement that used the view reports success.
  virtual Status Verify() const { return OkStatus(); }
  /// Ends the LMDB read transactions. Call this before waiting for a client or a lock, and call
  /// Renew() to resume reading.
  virtual void Release() = 0;
};

/// A registered MVCC read snapshot. Checkpoints retain the row versions of its LSN until it is
/// destroyed.
class SnapshotHold {
 public:
  virtual ~SnapshotHold() = default;
  virtual Lsn lsn() const = 0;
};

/// The progress of the volume, as seen in the AZ that an instance reads.
struct VolumeProgress {
  Epoch epoch;  // The epoch of the writer that this AZ follows.
  Lsn durable;  // The VDL that is known in this AZ.
  Lsn applied;  // Every durable record up to this LSN is readable in this AZ.
  Lsn catalog;  // The LSN of the last catalog change that is known to be durable.
  uint64_t heartbeat_ns =
      0;                // The time of the writer's last heartbeat in this AZ (CLOCK_MONOTONIC).
  uint64_t lag_us = 0;  // The measured time from a heartbeat until its LSN is readable here.
  // A simulated replica failure (ALTER SYSTEM SIMULATE). Until `fault_until_ns` (CLOCK_MONOTONIC; 0
  // if there is no fault), the affected reader instances miss the given share of updates, in
  // thousandths of a percent.
  uint64_t fault_until_ns = 0;
  uint64_t fault_percent_millis = 0;
  uint64_t fault_reader = 0;  // The InstanceHash() of the affected reader; 0 for all readers.
};

/// The number of protection groups and the size of one copy of the volume.
struct VolumeSize {
  uint64_t groups = 0;
  uint64_t bytes = 0;
};

class VolumeHistory;  // Defined in volume_history.h.

/// Provides read access to the volume. It must outlive its views and snapshots. Thread-safe.
class VolumeReader {
 public:
  virtual ~VolumeReader() = default;
  /// Returns the current progress. The durable, applied and catalog LSNs never decrease.
  virtual VolumeProgress Progress() const = 0;
  /// Waits until every record up to `lsn` is readable on this host. Returns false on timeout.
  virtual bool WaitApplied(Lsn lsn, uint64_t timeout_us) = 0;
  /// Opens a view at `lsn` without waiting. Fails with FailedPrecondition if `lsn` has not been
  /// applied yet.
  virtual StatusOr<std::unique_ptr<ReadView>> OpenView(Lsn lsn) = 0;
  /// Returns the size of the copy that is being read. The default implementation returns zeros.
  virtual StatusOr<VolumeSize> Size() { return VolumeSize(); }
  /// Registers a snapshot at `lsn` for the connection `owner`. Fails with OutOfRange ("snapshot too
  /// old") if a checkpoint has already passed `lsn`.
  virtual StatusOr<std::unique_ptr<SnapshotHold>> Hold(Lsn lsn, ConnectionId owner) = 0;

  /// Returns the interface to the backtrack window, or null if this reader has none.
  virtual VolumeHistory* history() { return nullptr; }
};

class BatchTrailer;  // Defined in batch_trailer.h.
class CommitChain;   // Defined in commit_chain.h.
struct VolumeFault;  // Defined in volume_fault.h.

/// The changes of one transaction. The bytes of its mutations need to stay valid only until
/// VolumeWriter::Commit() returns.
struct CommitRequest {
  TxnId txn;
  bool changes_catalog = false;     // If true, the commit advances VolumeProgress::catalog.
  std::vector<Mutation> mutations;  // In any order, with at most one per key.
  /// Key prefixes whose rows are obsolete from this commit on. Checkpoints reclaim their space.
  std::vector<std::string> dropped_prefixes;
  /// If not null, later members of this chain may read the commit's changes before it is durable.
  std::shared_ptr<CommitChain> chain{};
  /// If true, the commit is refused if an earlier member of `chain` is refused.
  bool depends_on_chain = false;
  /// The time for which the transaction has run. It limits how long the commit may wait for others
  /// (writer/commit_delay.h). Leave it at 0 if the commit is urgent.
  uint64_t duration_us = 0;
  /// If not null, it receives `trailer_entry` when the commit gets its LSN.
  std::shared_ptr<BatchTrailer> trailer{};
  std::string_view trailer_entry{};
};

/// The result of a commit.
enum class CommitOutcome {
  kDurable,  // A write quorum has stored the commit.
  /// The commit never got an LSN and will never be visible, for example because there was no write
  /// quorum or the writer was fenced.
  kRefused,
  /// The commit got an LSN, but it timed out or the writer was fenced. It may still become durable.
  /// The caller must close the client's connection and keep the transaction's locks.
  kUnknown,
};

/// A commit that became durable after its outcome was reported as kUnknown.
struct DecidedCommit {
  TxnId txn;
  Lsn lsn;
};

/// Receives the outcome of a commit. `lsn` is valid for kDurable, and only a hint for kUnknown. The
/// callback is called exactly once and must not block. It normally runs on the writer's thread, but
/// an immediate refusal calls it from within Commit().
using CommitCallback = std::function<void(CommitOutcome outcome, Lsn lsn)>;

/// Appends commits to the volume's log during one epoch. Thread-safe.
class VolumeWriter {
 public:
  virtual ~VolumeWriter() = default;
  /// Submits a commit and returns without waiting. Calls `done` with the outcome. A large commit is
  /// sent in several parts, but becomes visible atomically.
  virtual void Commit(const CommitRequest& request, CommitCallback done) = 0;
  /// Returns the commits that were reported as kUnknown and have become durable since the last
  /// call. Commits that are still unknown when this writer is fenced or closed are decided by the
  /// recovery that opens the next epoch.
  virtual std::vector<DecidedCommit> TakeDecided() { return {}; }
  /// Returns the volume durable LSN (VDL): the LSN up to which the log is known to be durable.
  virtual Lsn durable() const = 0;
  /// Reports that a session is about to wait until this instance's AZ has applied a durable commit.
  /// Under load, that AZ may otherwise learn of the commit up to two milliseconds later.
  virtual void ExpediteApply() {}
  virtual Epoch epoch() const = 0;
  /// Returns true once this writer's epoch has ended, for example because a copy reported a newer
  /// epoch. The process must then close its client connections.
  virtual bool fenced() const = 0;
  /// Returns true if a write quorum of copies is responding. Otherwise new commits wait.
  virtual bool writable() const = 0;
  /// Returns the time (monotonic, in milliseconds) until which no other writer can be assumed to
  /// exist, or UINT64_MAX if the writer needs no lease (writer/epoch_lease.h). A read that began
  /// later must wait until this time has caught up with its beginning, or it may be stale.
  virtual uint64_t lease_end_ms() const { return UINT64_MAX; }
  /// Returns the directory of a copy whose disk is full, if that caused the most recent refusal of
  /// a commit. Otherwise returns an empty string.
  virtual std::string RefusingFullDisk() { return ""; }
  /// Asks the storage daemons to simulate `fault`. They do not confirm the request.
  virtual void Simulate(const VolumeFault& fault) { (void)fault; }
  /// Closes the connections to the storage daemons, to simulate a failure. The writer reconnects
  /// and resends the batches that were in flight.
  virtual void BreakConnections() {}
};

/// Describes where a volume's storage daemons are, and the limits of its writer.
struct VolumeOptions {
  std::string cluster_id;
  std::string az;  // The AZ of this instance.
  /// The cluster's data_dir, which determines the names of sockets and shared memory.
  std::string runtime_dir;
  /// One address per AZ: "unix:/path" or "tls:name@host:port".
  std::vector<std::string> storage_sockets;
  /// The identity for connections to other hosts. It must outlive the volume.
  const TlsIdentity* tls = nullptr;
  /// A commit that waits this long for a write quorum is refused.
  uint64_t quorum_loss_timeout_ms = 10'000;
  /// A commit that has an LSN and stays undecided this long is reported as unknown.
  uint64_t commit_timeout_ms = 30'000;
  uint64_t lease_ms = 0;  // The duration of the writer's lease, or 0 if it needs none.
  /// If true, the writer adds the time of each batch to the commit time index (system_keys.h).
  bool indexes_commit_times = false;
  size_t open_groups_max = 512;  // The number of protection groups that stay open for each copy.
  size_t part_bytes = 1 << 20;   // A transaction that is larger than this is sent in parts.
  size_t batch_bytes = 1 << 20;  // The size limit of a batch, unless a single record is larger.
  /// Returns true if every process that reads the log can expand compressed parts. It is called for
  /// each large transaction, on the committing thread.
  std::function<bool()> allows_compression = [] { return false; };
  /// Returns true if the host's CPUs are nearly saturated. The writer's thread calls it up to 20
  /// times a second.
  std::function<bool()> cpus_are_busy = [] { return false; };
};

/// Opens the volume for reading through the AZs on this host. Fails, normally with Unavailable, if
/// none of their storage daemons serves a copy yet.
StatusOr<std::unique_ptr<VolumeReader>> OpenVolumeReader(const VolumeOptions& options);
/// Obtains promises for a new epoch, recovers the log (storage/quorum), and blocks until the volume
/// is open for writing. The recovered log and the epoch-opening record are then durable. Fails with
/// Unavailable if no write quorum responds within `quorum_loss_timeout_ms`, and with DataLoss if
/// durable batches are missing from all reachable copies.
StatusOr<std::unique_ptr<VolumeWriter>> OpenVolumeWriter(const VolumeOptions& options);

}  // namespace sixfold::storage
