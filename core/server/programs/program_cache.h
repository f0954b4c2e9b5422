// ProgramCache: the routines this instance has parsed, by definition version. Thread-safe. Bounded:
// when it is full it begins anew; who runs a program holds it.
#pragma once

#include <memory>
#include <unordered_map>

#include "core/base/mutex.h"
#include "core/catalog/definitions.h"

namespace sixfold::server {

struct ProgramCode;

class ProgramCache {
 public:
  explicit ProgramCache(size_t max_bytes) : max_bytes_(max_bytes) {}

  std::shared_ptr<const ProgramCode> Find(const catalog::RoutinePtr& routine);
  /// The table's trigger number `index`.
  std::shared_ptr<const ProgramCode> FindTrigger(const catalog::TableDef& table, size_t index);
  std::shared_ptr<const ProgramCode> FindEvent(const catalog::EventDef& event);

 private:
  template <typename Compile>
  std::shared_ptr<const ProgramCode> FindOr(uint64_t version, Compile compile);

  const size_t max_bytes_;
  Mutex mutex_;
  size_t bytes_ ABSL_GUARDED_BY(mutex_) = 0;
  std::unordered_map<uint64_t, std::shared_ptr<const ProgramCode>> by_version_
      ABSL_GUARDED_BY(mutex_);
};

}  // namespace sixfold::server
