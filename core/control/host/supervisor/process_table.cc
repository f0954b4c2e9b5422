#include "core/control/host/supervisor/process_table.h"

#include <unistd.h>

#include <algorithm>

#include "core/cluster/topology/instance_status.h"
#include "core/control/host/supervisor/callbacks.h"

namespace sixfold::control {

bool AnyProcessAlive(const RecordedProcesses& recorded) {
  for (const auto& [name, identity] : recorded)
    if (topology::ProcessAlive(identity.pid, identity.start_time)) return true;
  return false;
}

Status EndOrphanedProcesses(ControlState& state, RecordedProcesses* recorded) {
  for (const ProcessKind kind : {ProcessKind::kRdsApi, ProcessKind::kPublisher}) {
    const auto orphan = recorded->extract(ProcessName(kind));
    if (!orphan) continue;
    const BlockingCall exit = KillProcess(orphan.mapped());
    // It holds the API's address, and is found only while sixfoldd starts.
    if (kind == ProcessKind::kRdsApi) exit.Wait();
    state.ForgetProcess(orphan.key());
  }
  return OkStatus();
}

std::string_view ProcessTable::ProgramOf(ProcessKind kind) const {
  return kind == ProcessKind::kInstance ? config_.engine->program : TraitsOf(kind).program;
}

Status ProcessTable::CheckEngineIsInstalled() const {
  const EngineTraits& engine = *config_.engine;
  const std::string path = fmt::format("{}/{}", program_dir_, engine.program);
  if (::access(path.c_str(), X_OK) == 0) return OkStatus();
  return FailedPrecondition(
      "cluster {} has the engine {}, but {} is missing. Install the package {}", config_.id,
      engine.name, path, engine.package);
}

ProcessSpec ProcessTable::SpecOf(ProcessKind kind, const std::string& subject) const {
  const ProcessTraits& traits = TraitsOf(kind);
  ProcessSpec spec{
      .name = ProcessName(kind, subject),
      .arguments = {fmt::format("{}/{}", program_dir_, ProgramOf(kind)), "--config",
                    config_.AppliedConfigFile()},
      .log_file = config_.LogFile(traits.program.substr(traits.program.find('-') + 1), subject)};
  // The RDS API serves all clusters.
  if (kind != ProcessKind::kRdsApi) spec.AddArguments({"--cluster", config_.id});
  if (config_.is_multi_host()) spec.AddArguments({"--host", config_.this_host});
  if (!subject.empty()) spec.AddArguments({std::string(traits.subject_option), subject});
  return spec;
}

Supervised& ProcessTable::Add(ProcessKind kind, const std::string& subject,
                              Supervised::Hooks hooks) {
  const auto recorded = recorded_.extract(ProcessName(kind, subject));
  auto row =
      std::make_unique<Supervised>(context_, kind, subject, SpecOf(kind, subject), std::move(hooks),
                                   recorded ? std::optional(recorded.mapped()) : std::nullopt);
  return **rows_.insert(std::ranges::upper_bound(rows_, kind, {}, &Supervised::kind),
                        std::move(row));
}

void ProcessTable::Remove(const Supervised& row) {
  std::erase_if(rows_, [&](const auto& each) { return each.get() == &row; });
}

void ProcessTable::Reconcile(ProcessKind kind, const std::set<std::string>& subjects,
                             const Supervised::Hooks& hooks) {
  for (const std::string& subject : subjects)
    if (Find(kind, subject) == nullptr) Add(kind, subject, hooks);
  for (const auto& row : rows_)
    if (row->kind() == kind) row->SetWanted(subjects.contains(row->subject()));
  std::erase_if(rows_, [&](const auto& row) {
    return row->kind() == kind && !row->wanted() && !row->running();
  });
}

void ProcessTable::Stop(std::vector<ProcessKind> kinds, std::function<void()> done) {
  if (kinds.empty()) return done();
  const ProcessKind kind = kinds.front();
  kinds.erase(kinds.begin());
  const size_t count = std::ranges::count(rows_, kind, &Supervised::kind);
  const auto one_less = Countdown(count + 1, [=, this] { Stop(kinds, done); });
  for (const auto& row : rows_)
    if (row->kind() == kind) row->Stop(one_less);
  one_less();
}

void ProcessTable::KillAll() {
  for (const auto& row : rows_) row->Kill();
}

Supervised* ProcessTable::Find(ProcessKind kind, const std::string& subject) const {
  const auto found = std::find_if(rows_.rbegin(), rows_.rend(), [&](const auto& row) {
    return row->kind() == kind && row->subject() == subject;
  });
  return found == rows_.rend() ? nullptr : found->get();
}

}  // namespace sixfold::control
