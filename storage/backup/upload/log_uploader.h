// Copies the durable log of a volume to the object store, and maintains the head of its timeline.
//
// It works in rounds, one per upload interval:
//
//   survey the copies -> fetch up to the barrier -> store the log object -> store the head
//
// Invariants:
// 1. The log objects of a timeline form one chain, which the checksums of the batches verify.
//    If the chain cannot be continued, because the daemons have recycled the next batch or the
//    volume has lost commits, a new timeline starts and its head records the gap.
// 2. The head is stored after the objects that it names, and claims a time only if the stored log
//    has reached the barrier of a survey at that time (volume_source.h).
// 3. All state is in the object store. A new process continues from the newest head.
// 4. A process that finds another one's ID in the head stands by, and takes over only if the head
//    stops changing (head_ownership.h).
//
// Commits never wait for it. After a failure it keeps what it has fetched and tries again. Must be
// used only on the thread of the event loop.
#pragma once

#include <memory>
#include <optional>

#include "core/base/random.h"
#include "storage/backup/format/object_codec.h"
#include "storage/backup/source/volume_source.h"
#include "storage/backup/upload/backup_options.h"
#include "storage/backup/upload/job_queue.h"
#include "storage/backup/upload/log_buffer.h"
#include "storage/backup/upload/writer_clock.h"

namespace sixfold::storage::backup {

class LogUploader {
 public:
  /// The references must outlive the uploader, and all except `source` must also outlive the
  /// worker.
  LogUploader(const Clock& clock, Random& random, const BackupOptions& options,
              VolumeSource& source, ObjectStore& store, BackgroundWorker& worker)
      : clock_(clock),
        id_(random.Next64() | 1),
        options_(options),
        source_(source),
        store_(store),
        jobs_(worker) {}

  /// Starts the next step if one is due. Call it every few milliseconds.
  void Tick();

  /// Returns the head as it was last stored or loaded, or null if the current timeline has none.
  const Head* head() const { return stored_head_ ? &*stored_head_ : nullptr; }
  /// Returns the head that another process maintains while this one stands by, and otherwise null.
  const Head* foreign_head() const {
    return standby_ && standby_->head ? &*standby_->head : nullptr;
  }
  /// Returns a head with this process's ID for CheckOwnership(), unless it has not taken over. No
  /// timeline before that of the result will be continued. Its clock history is up to date.
  std::optional<Head> Claim() const;
  bool stands_by() const { return standby_.has_value(); }
  /// Returns true if this process stands by and has seen the other one write.
  bool is_displaced() const { return standby_ && standby_->saw_write; }
  /// Returns the monotonic time before which all acknowledged commits are known to be stored, or
  /// else the time at which the uploader was created.
  uint64_t confirmed_ns() const { return confirmed_ns_; }
  /// Returns the reason why the last step failed, or OK.
  const Status& error() const { return error_; }
  /// Returns the highest LSN that a checkpoint had reached at the last survey.
  Lsn checkpoint_lsn() const { return checkpoint_lsn_; }
  /// Returns the end of the volume's log at the last survey.
  Lsn volume_end() const { return survey_.barrier; }
  /// Returns the time at which the previous timeline broke off, or 0.
  int64_t gap_us() const { return next_head_.gap_us; }
  const WriterClock& writer_clock() const { return writer_clock_; }

  /// Returns the monotonic time until which Tick() starts no round, or 0 while one is in progress.
  uint64_t idle_until_ms() const { return busy_ ? 0 : next_round_ms_; }
  /// Starts the next round without waiting for the upload interval.
  void UploadSoon() { next_round_ms_ = 0; }

  // The next three functions have no effect if `timeline` is no longer the current one.

  /// Records a stored manifest in the next head.
  void AddManifest(const TimelineId& timeline, const ManifestName& manifest);
  /// Copies the earliest time, the released times and the damaged times into the next head.
  void ApplyRetention(const Head& retained);
  /// Ends the timeline, because its log is damaged or has no space.
  void Abandon(const TimelineId& timeline, const Status& reason);

 private:
  struct Resumed;
  using PendingLog = std::pair<LogName, LogObject>;

  /// The state of a process that has been superseded.
  struct Standby {
    std::optional<Head> head;  // The newest head when it was last read.
    uint64_t changed_ms = 0;   // The time at which it was first seen.
    bool saw_write = false;
  };

  /// A position after which no log could be fetched. It outlasts a standby, so that two processes
  /// that take over from each other still reach the gap timeout.
  struct Stall {
    Lsn position;
    std::optional<uint64_t> missing_since_ms;  // No copy reports the next batch.
    std::optional<uint64_t> refused_since_ms;  // No daemon provides the log that a copy reports.
  };

  bool has_stored_log() const { return stored_head_ && !stored_head_->last_log.empty(); }
  /// Returns true if a stall that began at `since_ms` has lasted for the gap timeout.
  bool HasTimedOut(std::optional<uint64_t> since_ms) const;
  void StandBy(const Status& reason);
  /// Reads the newest head, and ends the standby if that has stopped changing.
  void WatchHead();
  /// Takes over the newest timeline.
  void Resume();
  void OnResumed(Resumed&& resumed);
  void StartRound();
  void OnSurvey(Survey survey);
  Status StartTimeline();
  void EndTimeline(const Status& reason);
  void ForgetTimeline();
  /// Returns the LSN from which to fetch, or an error while no copy has the next batch.
  StatusOr<Lsn> ChooseFetchPosition();
  void FetchMore(Lsn from);
  Status AppendFetched(std::string_view bytes);
  /// Returns the head that this round stores.
  Head HeadOfRound() const;
  void Upload();
  /// Publishes a new timeline, a new export or released times, each of which is a step toward
  /// freeing space for the log.
  void StoreHeadWithoutLog(const Status& no_space);
  void OnUploaded(const Head& head);
  void Fail(const Status& error);

  const Clock& clock_;
  const uint64_t id_;  // Identifies this process in the heads that it stores.
  const BackupOptions& options_;
  VolumeSource& source_;
  ObjectStore& store_;

  bool resumed_ = false;
  std::optional<Standby> standby_;
  bool busy_ = false;
  uint64_t next_round_ms_ = 0;
  uint64_t next_pin_ms_ = 0;
  Status error_;

  bool has_stood_by_ = false;
  uint64_t confirmed_ns_ = clock_.MonotonicNanos();
  WriterClock writer_clock_{clock_};

  Survey survey_;
  uint64_t survey_ns_ = 0;  // The monotonic time at which `survey_` was requested.
  Lsn checkpoint_lsn_;
  int fruitless_fetches_ = 0;  // In this round.
  Stall stall_;
  Status abandon_reason_;                      // Not OK if the next round must end the timeline.
  std::optional<LogBuffer> buffer_;            // Absent between two timelines.
  std::shared_ptr<const PendingLog> pending_;  // Taken from the buffer, but not stored yet.
  Head next_head_;
  std::optional<Head> stored_head_;
  JobQueue jobs_;
};

}  // namespace sixfold::storage::backup
