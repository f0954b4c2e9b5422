// ProgramCache holds the compiled routines, triggers and events of an instance, keyed by definition
// version. It is thread-safe.
//
// The cache is bounded in both entries and bytes, and is emptied completely when it reaches either
// limit. Programs are reference-counted, so this does not affect a program that is running.
#pragma once

#include <memory>
#include <unordered_map>

#include "core/base/mutex.h"
#include "core/engine/catalog/definitions.h"

namespace sixfold::server {

class TableNameCase;
struct ProgramCode;

class ProgramCache {
 public:
  /// `names` must outlive the object.
  ProgramCache(size_t max_bytes, TableNameCase& names) : max_bytes_(max_bytes), names_(names) {}

  /// Returns the compiled code of `routine`, compiling it on a cache miss.
  std::shared_ptr<const ProgramCode> Find(const catalog::RoutinePtr& routine);
  /// Returns the compiled code of `table.triggers[index]`, compiling it on a cache miss.
  std::shared_ptr<const ProgramCode> FindTrigger(const catalog::TableDef& table, size_t index);
  /// Returns the compiled code of `event`, compiling it on a cache miss.
  std::shared_ptr<const ProgramCode> FindEvent(const catalog::EventDef& event);

 private:
  template <typename Compile>
  std::shared_ptr<const ProgramCode> FindOrCompile(uint64_t version, Compile compile);

  const size_t max_bytes_;
  TableNameCase& names_;
  Mutex mutex_;
  size_t bytes_ ABSL_GUARDED_BY(mutex_) = 0;
  std::unordered_map<uint64_t, std::shared_ptr<const ProgramCode>> by_version_
      ABSL_GUARDED_BY(mutex_);
};

}  // namespace sixfold::server
