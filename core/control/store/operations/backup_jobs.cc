#include "core/control/store/operations/backup_jobs.h"

#include "core/base/disk/disk_guard.h"
#include "core/base/log.h"

namespace sixfold::control {
namespace {

constexpr size_t kMaxShortJobs = 16;

class SingleJobTask final : public OperationTask {
 public:
  SingleJobTask(const BackupJobs& jobs, OperationContext& context, JobRequest request)
      : jobs_(jobs), context_(context), request_(std::move(request)) {}

  void Run() override {
    job_ = jobs_.Start(request_, context_.record().id, context_,
                       [this](const StatusOr<JsonObject>& result) { context_.Finish(result); });
  }

  void Cancel() override {
    if (job_ == nullptr) return context_.Finish(OperationCancelled());
    job_->Cancel();
  }

 private:
  const BackupJobs& jobs_;
  OperationContext& context_;
  const JobRequest request_;
  std::unique_ptr<Job> job_;
};

}  // namespace

JobSpec BackupJobSpec(const std::string& program_dir, const ClusterConfig& cluster,
                      const std::string& config_file, const JobRequest& request,
                      const std::string& name) {
  JobSpec spec;
  const char* const file =
      std::holds_alternative<BackupJobRequest>(request) ? "/sixfold-backup" : "/sixfold-compute";
  spec.arguments = {program_dir + file, "--config", config_file, "--cluster", cluster.id};
  if (cluster.is_multi_host())
    spec.arguments.insert(spec.arguments.end(), {"--host", cluster.this_host});
  const auto encode = [](const auto& typed) { return EncodeStruct(typed); };
  spec.arguments.insert(spec.arguments.end(), {"--job", std::visit(encode, request)});
  spec.log_file = cluster.LogFile("backup", "jobs");
  if (!name.empty()) spec.lock_file = fmt::format("{}/job-{}.lock", cluster.RunDir(), name);
  return spec;
}

std::unique_ptr<Job> BackupJobs::Start(const JobRequest& request, const std::string& name,
                                       OperationContext& operation,
                                       ResultCallback<JsonObject> done) const {
  return std::make_unique<Job>(
      loop_, BackupJobSpec(program_dir_, config_, config_.AppliedConfigFile(), request, name),
      std::bind_front(&OperationContext::ReportProgress, &operation), std::move(done));
}

std::unique_ptr<OperationTask> BackupJobs::MakeTask(OperationContext& context,
                                                    JobRequest request) const {
  return std::make_unique<SingleJobTask>(*this, context, std::move(request));
}

void BackupJobs::RunShort(const BackupJobRequest& request, uint64_t timeout_ms,
                          ResultCallback<JsonObject> done) {
  JobSpec spec = BackupJobSpec(program_dir_, config_, config_.AppliedConfigFile(), request, "");
  spec.timeout_ms = timeout_ms;
  short_jobs_.Run(std::move(spec), std::move(done));
}

void ShortJobs::Run(JobSpec spec, ResultCallback<JsonObject> done) {
  if (jobs_.size() >= kMaxShortJobs)
    return done(ResourceExhausted("{} requests of this kind are already running; retry later",
                                  kMaxShortJobs));
  const auto slot = jobs_.emplace(jobs_.end());
  *slot = std::make_unique<Job>(loop_, std::move(spec), nullptr,
                                [this, slot, done = std::move(done)](StatusOr<JsonObject> result) {
                                  jobs_.erase(slot);
                                  done(std::move(result));
                                });
}

void RemoveScratchDirectory(BlockingCalls& calls, const std::string& directory,
                            StatusCallback done) {
  const auto remove = [directory] {
    if (const auto removed = RemovePath(directory); !removed.ok())
      log::Warning("{}", MessageOf(removed.status()));
    return OkStatus();
  };
  calls.Run("the removal of " + directory, BlockingCalls::kNoTimeout, remove, std::move(done));
}

}  // namespace sixfold::control
