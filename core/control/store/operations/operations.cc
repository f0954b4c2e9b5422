#include "core/control/store/operations/operations.h"

#include <algorithm>

#include "core/base/check.h"
#include "core/base/log.h"
#include "core/base/uuid.h"
#include "core/control/store/state/control_state.h"

namespace sixfold::control {
namespace {

constexpr char kOperationPrefix[] = "operation/";
constexpr ptrdiff_t kMaxUnfinishedOperations = 64;
constexpr size_t kMaxFinishedOperations = 100;
constexpr int64_t kOperationRetentionUs = 7 * 86'400'000'000;
constexpr uint64_t kOperationExpiryIntervalUs = 3'600'000'000;

}  // namespace

class Operations::Entry final : public OperationContext {
 public:
  Entry(Operations& owner, OperationRecord record) : owner_(owner), record_(std::move(record)) {}

  const OperationRecord& record() const override { return record_; }
  void ReportProgress(const OperationProgress& progress) override {
    if (!record_.finished()) record_.progress = progress;
  }
  Status SaveCheckpoint(const std::string& checkpoint) override {
    OperationRecord changed = record_;
    changed.checkpoint = checkpoint;
    return Replace(changed);
  }

  void Finish(const StatusOr<JsonObject>& result) override {
    if (record_.finished()) return;
    record_.state = result.ok()                          ? OperationState::kSucceeded
                    : absl::IsCancelled(result.status()) ? OperationState::kCancelled
                                                         : OperationState::kFailed;
    record_.result = result.value_or(JsonObject());
    record_.error = result.status();
    record_.finished_us = owner_.clock_.WallMicros();
    if (record_.state == OperationState::kFailed)
      log::Error("{} failed: {}", Name(), MessageOf(record_.error));
    else
      log::Info("{} {}", Name(), ToString(record_.state));
    if (const Status stored = owner_.Store(record_); !stored.ok()) {
      log::Error("{} may run again if sixfoldd restarts: {}", Name(), MessageOf(stored));
      owner_.state_.PutLater(kOperationPrefix + record_.id, EncodeOperation(record_));
    }
    if (owner_.observer_) owner_.observer_(record_);
    owner_.ScheduleDispatch();
  }

  void StartTask(const Factory& factory) {
    log::Info("{} {}", Name(), ToString(record_.state));
    task_ = factory(*this);
    if (record_.state == OperationState::kCancelling) return task_->Cancel();
    task_->Run();
  }

  Status Cancel() {
    if (record_.state == OperationState::kCancelling || record_.state == OperationState::kCancelled)
      return OkStatus();
    if (record_.finished())
      return FailedPrecondition("operation {} has already {}", record_.id, ToString(record_.state));
    if (task_ != nullptr) RETURN_IF_ERROR(task_->CheckCancellable());
    OperationRecord changed = record_;
    changed.state = OperationState::kCancelling;
    RETURN_IF_ERROR(Replace(changed));
    if (task_ != nullptr) task_->Cancel();
    return OkStatus();
  }

  bool has_task() const { return task_ != nullptr; }
  void DestroyTask() { task_.reset(); }

 private:
  std::string Name() const {
    return fmt::format("cluster {}: operation {} ({})", record_.cluster, record_.id, record_.kind);
  }
  Status Replace(const OperationRecord& changed) {
    RETURN_IF_ERROR(owner_.Store(changed));
    record_ = changed;
    return OkStatus();
  }

  Operations& owner_;
  OperationRecord record_;
  std::unique_ptr<OperationTask> task_;
};

Operations::Operations(TaskLoop& loop, const Clock& clock, ControlState& state, uint64_t seed)
    : loop_(loop), clock_(clock), state_(state), random_(seed) {
  expiry_ = loop_.Every(kOperationExpiryIntervalUs, [this] { DeleteExpired(); });
}

Operations::~Operations() = default;

StatusOr<std::unique_ptr<Operations>> Operations::Open(TaskLoop& loop, const Clock& clock,
                                                       ControlState& state, uint64_t seed) {
  std::unique_ptr<Operations> operations(new Operations(loop, clock, state, seed));
  ASSIGN_OR_RETURN(const auto stored, state.List(kOperationPrefix));
  for (const auto& [id, text] : stored) {
    auto record = ParseOperation(text);
    if (record.ok())
      operations->entries_[id] = std::make_unique<Entry>(*operations, *std::move(record));
    else
      log::Error("ignoring operation {}: {}", id, MessageOf(record.status()));
  }
  return operations;
}

void Operations::Register(const std::string& kind, Factory factory) {
  CHECK(!factories_.contains(kind));
  factories_[kind] = std::move(factory);
  ScheduleDispatch();
}

StatusOr<OperationRecord> Operations::Start(const std::string& kind, const std::string& cluster,
                                            const JsonObject& parameters) {
  CHECK(factories_.contains(kind));
  const auto is_unfinished = [](const auto& entry) { return !entry.second->record().finished(); };
  if (std::ranges::count_if(entries_, is_unfinished) >= kMaxUnfinishedOperations)
    return ResourceExhausted(
        "{} operations are already running; wait for one or cancel one (`sixfoldctl operation "
        "list`)",
        kMaxUnfinishedOperations);
  OperationRecord record{.kind = kind, .cluster = cluster, .parameters = parameters};
  do {
    record.id = "op-" + Uuid::Generate(random_).ToString().substr(24);
  } while (entries_.contains(record.id));
  record.started_us = clock_.WallMicros();
  RETURN_IF_ERROR(Store(record));
  entries_[record.id] = std::make_unique<Entry>(*this, record);
  if (observer_) observer_(record);
  ScheduleDispatch();
  return record;
}

Status Operations::Cancel(const std::string& id) {
  RETURN_IF_ERROR(Find(id).status());
  Dispatch();  // Only the task knows whether a resumed operation can still be cancelled.
  const auto found = entries_.find(id);
  return found != entries_.end() ? found->second->Cancel() : Find(id).status();
}

void Operations::Suspend() {
  suspended_ = true;
  for (const auto& [id, entry] : entries_) entry->DestroyTask();
}

StatusOr<OperationRecord> Operations::Find(const std::string& id) const {
  const auto found = entries_.find(id);
  if (found != entries_.end()) return found->second->record();
  return NotFound("operation {} does not exist; see `sixfoldctl operation list`", id);
}

std::vector<OperationRecord> Operations::List() const {
  std::vector<OperationRecord> records;
  for (const auto& [id, entry] : entries_) records.push_back(entry->record());
  std::ranges::sort(records, {}, &OperationRecord::started_us);
  return records;
}

std::vector<OperationRecord> Operations::Unfinished(std::string_view kind) const {
  std::vector<OperationRecord> records;
  for (const auto& [id, entry] : entries_)
    if (!entry->record().finished() && entry->record().kind == kind)
      records.push_back(entry->record());
  std::ranges::sort(records, {}, &OperationRecord::started_us);
  return records;
}

Status Operations::Store(const OperationRecord& record) {
  return state_.Put(kOperationPrefix + record.id,
                    EncodeOperation(record, /*with_checkpoint=*/true));
}

void Operations::ScheduleDispatch() {
  dispatch_ = loop_.After(0, [this] { Dispatch(); });
}

void Operations::Dispatch() {
  if (suspended_) return;
  for (const auto& [id, entry] : entries_) {
    const auto factory = factories_.find(entry->record().kind);
    if (entry->record().finished())
      entry->DestroyTask();
    else if (!entry->has_task() && factory != factories_.end())
      entry->StartTask(factory->second);
  }
  DeleteExpired();
}

void Operations::DeleteExpired() {
  std::vector<OperationRecord> finished = List();
  std::erase_if(finished, [](const OperationRecord& record) { return !record.finished(); });
  std::ranges::sort(finished, std::greater(), &OperationRecord::finished_us);
  const int64_t oldest_us = clock_.WallMicros() - kOperationRetentionUs;
  for (size_t i = 0; i < finished.size(); ++i) {
    if (i < kMaxFinishedOperations && finished[i].finished_us >= oldest_us) continue;
    state_.PutLater(kOperationPrefix + finished[i].id, std::nullopt);
    entries_.erase(finished[i].id);
  }
}

}  // namespace sixfold::control
