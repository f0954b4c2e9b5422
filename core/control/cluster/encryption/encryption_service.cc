#include "core/control/cluster/encryption/encryption_service.h"

#include <absl/strings/escaping.h>

#include <algorithm>
#include <utility>

#include "core/aws/encryption/cluster_layout.h"
#include "core/aws/encryption/directory_locking.h"
#include "core/aws/encryption/key_file.h"
#include "core/base/log.h"
#include "core/cluster/config/data_key_files.h"
#include "core/control/cluster/reconfigure/reconfigurer.h"
#include "core/control/host/peers/peer_hosts.h"
#include "core/control/monitoring/events/event_history.h"
#include "core/control/store/operations/backup_jobs.h"

namespace sixfold::control {
namespace {

constexpr uint64_t kDirectoryCheckUs = 2'000'000;
constexpr uint64_t kAbandonedRotationUs = 16'000'000;  // A write to the store has ended by then.
constexpr uint64_t kUnlockDisksTimeoutMs = 2'000;
constexpr uint64_t kRewrapBackupTimeoutMs = 120'000;

constexpr uint64_t kFollowRotationTimeoutMs = 60'000;

/// Asks another host to wrap its data key with the current master key.
struct RotateKeyCommand {
  static constexpr char kCommand[] = "rotate_key";
  std::vector<std::string> keys;  // Those in the key file, if the cluster has one.
};

JSON_STRUCT(RotateKeyCommand) { JSON_REQUIRED(keys); }

StatusOr<RotationResult> ParseRewrapResult(const StatusOr<JsonObject>& outcome) {
  const auto result = ParseReply<messages::RewrapResult>(outcome, "the result of sixfold-backup");
  RETURN_IF_ERROR(WithContext(result.status(), "cannot rewrap the key of the backup"));
  return RotationResult{.backup_rotated = true, .needed_keys = result->needed_keys};
}

}  // namespace

EncryptionService::EncryptionService(const Dependencies& dependencies)
    : dependencies_(dependencies),
      config_(dependencies.config),
      entry_(dependencies.keys.Find(config_)),
      applied_(config_.encryption) {
  if (entry_ == nullptr) return;
  worker_ = std::make_unique<WorkerThread>(dependencies.loop);
  dependencies.peers.AddCommand<RotateKeyCommand>([this](const auto& command, const auto& answer) {
    FollowRotation(command.keys, ReplyOnSuccess(answer, "{}"));
  });
  dependencies.reconfigurer.AddDirectoryCheck(
      std::bind_front(&EncryptionService::CheckOfNewDirectories, this));
  dependencies.reconfigurer.set_change_master_key(
      [this](const ClusterConfig& wanted, const StatusCallback& done) {
        wanted.encryption == entry_->cluster.encryption ? done(OkStatus()) : Rewrap(wanted, done);
      });
  dependencies.reconfigurer.AddFileObserver(
      [this](const Config&, ChangeSummary* summary) { OnApplied(summary); });
  for (const std::string& area : UnencryptedSwapAreas()) {
    findings_.warnings.push_back(fmt::format(
        "the swap area {} is not encrypted, so data can reach it in plain text. Turn it off with "
        "swapoff, or put it on dm-crypt",
        area));
    log::Warning("cluster {}: {}", config_.id, findings_.warnings.back());
  }
  CheckDirectories([](const Status&) {});
  monitor_.emplace(config_, entry_->key, dependencies.keys.ProbeWorker(), dependencies.events);
  timer_ = dependencies.loop.Every(kDirectoryCheckUs, [this] {
    if (checks_ == 0) CheckDirectories([](const Status&) {});
    if (!rotating_) monitor_->Poll(kDirectoryCheckUs);
    UndoAbandonedRotation();
  });
  // The configuration in effect names a master key that does not wrap the data key yet.
  if (entry_->cluster.encryption != config_.encryption) Rewrap(config_, [](const Status&) {});
}

EncryptionStatus EncryptionService::Describe() const {
  if (entry_ == nullptr) return {};
  EncryptionStatus status = findings_;
  status.enabled = true;
  if (status.problem.empty()) status.problem = incomplete_;
  if (!monitor_->problem().empty()) status.problem = monitor_->problem();
  if (!monitor_->warning().empty()) status.warnings.push_back(monitor_->warning());
  status.data_key_id = entry_->key.id;
  status.uses_owner_key = !entry_->key.stored;
  if (const auto& stored = entry_->key.stored) {
    status.master_key_id = stored->wrapped.master_key_id;
    status.wrapped_us = stored->wrapped_us;
  }
  return status;
}

void EncryptionService::Rotate(const RotationCallback& done) {
  if (entry_ == nullptr)
    return done(
        FailedPrecondition("cluster {} is not encrypted, so it has no key to rotate", config_.id));
  Rewrap(config_, [this, done](const Status& rewrapped) {
    if (!rewrapped.ok()) return done(rewrapped);
    rotating_ = true;
    // Any host may run the backup, so that keeps its key until all have the new one.
    RotateOnOtherHosts([this, done](const Status& followed) {
      if (!followed.ok()) return FinishRotation(done, followed);
      RewrapBackup(config_.encryption, /*keep_previous=*/false,
                   std::bind_front(&EncryptionService::FinishRotation, this, done));
    });
  });
}

void EncryptionService::FinishRotation(const RotationCallback& done,
                                       StatusOr<RotationResult> result) {
  rotating_ = false;
  Status status = result.status();
  if (status.ok() && !findings_.problem.empty()) status = Unavailable("{}", findings_.problem);
  status = WithContext(status, "the rotation is incomplete, so keep the previous master key");
  incomplete_ = MessageOf(status);
  if (!status.ok()) {
    RecordFailure(incomplete_);
    return done(status);
  }
  result->needed_keys[config_.id].insert(rotated_to_);
  done(std::move(result));
}

void EncryptionService::RotateOnOtherHosts(const StatusCallback& done) {
  const auto command = std::make_shared<RotateKeyCommand>();
  const auto read = [command, path = config_.encryption.key_file]() -> Status {
    if (path.empty()) return OkStatus();
    ASSIGN_OR_RETURN(const auto keys, encryption::ReadKeyFile(path));
    for (const std::string& key : keys) command->keys.push_back(absl::BytesToHexString(key));
    return OkStatus();
  };
  const auto answered = lifetime_.Guard([done](const HostReplies& replies) {
    Status status;
    for (const auto& [host, reply] : replies) status.Update(WithContext(reply.status(), host));
    done(status);
  });
  RunInBackground(read, [=, &peers = dependencies_.peers](const Status& status) {
    if (!status.ok()) return done(status);
    peers.CallHosts(peers.Names(), EncodeCommand(*command), kFollowRotationTimeoutMs, /*retries=*/0,
                    answered);
  });
}

void EncryptionService::FollowRotation(const std::vector<std::string>& keys,
                                       const StatusCallback& done) {
  const auto merge = [bytes = keys, path = config_.encryption.key_file]() mutable {
    for (std::string& key : bytes) key = absl::HexStringToBytes(key);
    return path.empty() ? OkStatus() : encryption::MergeIntoKeyFile(path, bytes);
  };
  RunInBackground(merge, [this, done](const Status& merged) {
    if (!merged.ok())
      return done(
          FailedPrecondition("{}. Copy the key file to that host yourself, and repeat the rotation",
                             MessageOf(merged)));
    Rewrap(config_, [this, done](const Status& rewrapped) {
      done(rewrapped.ok() && !findings_.problem.empty() ? Unavailable("{}", findings_.problem)
                                                        : rewrapped);
    });
  });
}

void EncryptionService::UnlockDisks(const StatusCallback& done) {
  if (entry_ == nullptr) return done(OkStatus());
  const auto unlock = [mounts = encryption::LocalMounts(config_), key = entry_->key] {
    // The storage daemon reports a disk that remains locked.
    for (const std::string& mount : mounts) encryption::UnlockFileSystem(mount, key).IgnoreError();
    return OkStatus();
  };
  unlocks_.Run("the unlocking of the disks", kUnlockDisksTimeoutMs, unlock, done);
}

void EncryptionService::Stop(const std::function<void()>& done) {
  stopped_ = true;
  worker_ == nullptr ? done() : worker_->Run([] {}, done);
}

std::function<Status()> EncryptionService::CheckOfNewDirectories(
    const ClusterConfig& wanted) const {
  return [known = encryption::ConfiguredDirectories(config_), wanted, key = entry_->key] {
    for (const std::string& directory : encryption::ConfiguredDirectories(wanted)) {
      if (!std::ranges::contains(known, directory))
        RETURN_IF_ERROR(encryption::UnlockFileSystem(directory, key));
    }
    return OkStatus();
  };
}

void EncryptionService::Rewrap(const ClusterConfig& wanted, const StatusCallback& done) {
  if (std::exchange(rotating_, true))
    return done(Unavailable("the master key is being rotated already. Try again"));
  const StatusCallback finish = [this, done](const Status& status) {
    rotating_ = false;
    const Status described = WithContext(status, "the master key was not rotated");
    if (!status.ok()) RecordFailure(std::string(MessageOf(described)));
    done(described);
  };
  // Step 4 of the previous change would remove the new master key from the backup again.
  if (!retiring_) return WrapAndStoreKey(wanted, finish);
  after_retiring_ = [this, wanted, finish] { WrapAndStoreKey(wanted, finish); };
}

void EncryptionService::WrapAndStoreKey(const ClusterConfig& wanted, const StatusCallback& done) {
  const auto key = std::make_shared<encryption::DataKey>(entry_->key);
  const auto wrap = [wanted, key] {
    ASSIGN_OR_RETURN(*key, encryption::WrapDataKey(wanted, *key));
    return OkStatus();
  };
  RunInBackground(wrap, [=, this](const Status& wrapped) {
    if (!wrapped.ok()) return done(wrapped);
    if (wanted.encryption == entry_->cluster.encryption) return StoreKey(wanted, *key, done);
    RewrapBackup(wanted.encryption, /*keep_previous=*/true, [=, this](const auto& added) {
      added.ok() ? StoreKey(wanted, *key, done) : done(added.status());
    });
  });
}

void EncryptionService::StoreKey(const ClusterConfig& wanted, const encryption::DataKey& key,
                                 const StatusCallback& done) {
  const bool owns_key = entry_->key.stored.has_value();
  const auto store = [owns_key, key, wanted] {
    if (owns_key)
      RETURN_IF_ERROR(
          encryption::StoreKeyCopy(WrappedKeyFile(wanted.data_dir, wanted), *key.stored));
    return RecordMasterKey(wanted);
  };
  RunInBackground(store, [=, this](const Status& stored) {
    if (!stored.ok()) return done(stored);
    if (owns_key) entry_->key = key;
    entry_->cluster.encryption = wanted.encryption;
    monitor_->Reset();
    rotated_to_ = key.stored->wrapped.master_key_id;
    const std::string message = fmt::format("The master key was rotated to {}.", rotated_to_);
    log::Info("cluster {}: {}", config_.id, message);
    dependencies_.events.RecordCluster(config_.id, EventCategory::kConfigurationChange, message);
    // This updates the copies on the mounts. One that fails is a problem, and is retried.
    CheckDirectories([done](const Status&) { done(OkStatus()); });
  });
}

void EncryptionService::RewrapBackup(const EncryptionConfig& target, bool keep_previous,
                                     const RotationCallback& done) {
  if (!config_.backup.enabled()) return done(RotationResult());
  const BackupJobRequest request{.job = "rewrap_keys",
                                 .encryption = target,
                                 .master_keys = {entry_->cluster.encryption},
                                 .keep_previous = keep_previous};
  dependencies_.backup_jobs.RunShort(
      request, kRewrapBackupTimeoutMs,
      lifetime_.Guard([done](const auto& result) { done(ParseRewrapResult(result)); }));
}

void EncryptionService::OnApplied(ChangeSummary* summary) {
  // A change that failed after its rotation has been withdrawn, so the rotation must be undone.
  if (!rotating_ && entry_->cluster.encryption != config_.encryption)
    return Rewrap(config_, [](const Status&) {});
  if (std::exchange(applied_, config_.encryption) == config_.encryption) return;
  if (!findings_.problem.empty()) summary->warnings.push_back(findings_.problem);
  if (!config_.backup.enabled())
    return summary->warnings.push_back(
        "the backup is disabled, so any earlier backup and snapshots still need the previous "
        "master key");
  if (config_.is_multi_host())
    return summary->warnings.push_back(
        "the previous master key still opens the backup. Apply the change on every host, and then "
        "run `sixfoldctl encryption rotate`");
  RetirePreviousKey();
}

void EncryptionService::UndoAbandonedRotation() {
  const bool differs = !rotating_ && entry_->cluster.encryption != config_.encryption;
  differing_us_ = differs ? differing_us_ + kDirectoryCheckUs : 0;
  if (differing_us_ < kAbandonedRotationUs) return;
  differing_us_ = 0;
  Rewrap(config_, [](const Status&) {});
}

void EncryptionService::RetirePreviousKey() {
  retiring_ = true;
  RewrapBackup(config_.encryption, /*keep_previous=*/false, [this](const auto& result) {
    retiring_ = false;
    if (after_retiring_) std::exchange(after_retiring_, nullptr)();
    if (result.ok()) return incomplete_.clear();
    RecordFailure(fmt::format(
        "the previous master key still opens the backup: {}. Run `sixfoldctl encryption rotate`",
        MessageOf(result.status())));
  });
}

void EncryptionService::CheckDirectories(const StatusCallback& done) {
  entry_->cluster.azs = config_.azs;
  entry_->cluster.settings = config_.settings;
  ++checks_;
  const auto report = std::make_shared<StatusOr<encryption::UnlockReport>>();
  const auto check = [report, entry = *entry_] {
    *report = encryption::UnlockDirectories(entry.cluster, entry.key);
    return report->status();
  };
  RunInBackground(check, [this, report, done](const Status& status) {
    --checks_;
    Record(*report);
    done(status);
  });
}

void EncryptionService::Record(const StatusOr<encryption::UnlockReport>& report) {
  const Status status = report.ok() ? report->disk_problem : report.status();
  const std::string problem(MessageOf(status));
  if (std::exchange(findings_.problem, problem) != problem && !status.ok()) RecordFailure(problem);
  if (!report.ok()) return;
  findings_.key_copies = report->key_copies;
  if (report->unlocked.empty()) return;
  const std::string message =
      fmt::format("The kernel had lost the encryption key of {}. The key was added again.",
                  report->unlocked.front());
  log::Warning("cluster {}: {}", config_.id, message);
  dependencies_.events.RecordCluster(config_.id, EventCategory::kNotification, message);
}

void EncryptionService::RecordFailure(const std::string& message) {
  log::Error("cluster {}: encryption: {}", config_.id, message);
  dependencies_.events.RecordCluster(config_.id, EventCategory::kFailure,
                                     fmt::format("Encryption problem: {}.", message));
}

void EncryptionService::RunInBackground(std::function<Status()> job, StatusCallback done) {
  if (stopped_) return;
  const auto status = std::make_shared<Status>();
  worker_->Run([job = std::move(job), status] { *status = job(); },
               lifetime_.Guard([done = std::move(done), status] { done(*status); }));
}

}  // namespace sixfold::control
