#include "core/server/programs/program_cache.h"

#include "core/base/memory_account.h"
#include "core/server/programs/program_code.h"
#include "core/server/variables/table_name_case.h"

namespace sixfold::server {
namespace {
constexpr size_t kMaxPrograms = 4096;
}

template <typename Compile>
std::shared_ptr<const ProgramCode> ProgramCache::FindOrCompile(uint64_t version, Compile compile) {
  {
    MutexLock lock(mutex_);
    const auto found = by_version_.find(version);
    if (found != by_version_.end()) return found->second;
  }
  const MemoryGrowth growth;
  std::shared_ptr<const ProgramCode> code = compile();
  const size_t bytes = growth.bytes();
  MutexLock lock(mutex_);
  if (by_version_.size() >= kMaxPrograms || bytes_ + bytes > max_bytes_) {
    by_version_.clear();
    bytes_ = 0;
  }
  bytes_ += bytes;
  return by_version_.emplace(version, std::move(code)).first->second;
}

std::shared_ptr<const ProgramCode> ProgramCache::Find(const catalog::RoutinePtr& routine) {
  return FindOrCompile(routine->version, [&] { return CompileRoutine(routine, names_.IsLower()); });
}

std::shared_ptr<const ProgramCode> ProgramCache::FindTrigger(const catalog::TableDef& table,
                                                             size_t index) {
  return FindOrCompile(TriggerVersion(table, index),
                       [&] { return CompileTrigger(table, index, names_.IsLower()); });
}

std::shared_ptr<const ProgramCode> ProgramCache::FindEvent(const catalog::EventDef& event) {
  return FindOrCompile(event.version, [&] { return CompileEvent(event, names_.IsLower()); });
}

}  // namespace sixfold::server
