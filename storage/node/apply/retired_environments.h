// Frees the memory of large environments that the recent layer no longer uses. The pages of a
// removed file are freed by the process that closes it last, which takes tens of milliseconds for
// a few hundred megabytes. The daemon therefore keeps such an environment open until the instances
// have closed it, and then closes it in the background, where no statement or commit waits for it.
//
// Must be used only on the home thread, which runs the daemon's event loop.
#pragma once

#include <deque>
#include <functional>
#include <memory>

#include "core/base/clock.h"
#include "core/base/runtime/background_worker.h"
#include "storage/recent/env/recent_env.h"

namespace sixfold::storage {

class RetiredEnvironments {
 public:
  using WorkerFactory = std::function<std::unique_ptr<BackgroundWorker>()>;

  /// `make_worker` is called when the first large environment is closed.
  RetiredEnvironments(const Clock& clock, WorkerFactory make_worker)
      : clock_(clock), make_worker_(std::move(make_worker)) {}

  /// Takes over an environment whose files have `bytes`. A small one is closed at once.
  void Add(std::shared_ptr<const RecentEnv> env, size_t bytes);
  /// Closes the environments that have waited long enough.
  void Tick();

 private:
  struct Retired {
    std::shared_ptr<const RecentEnv> env;
    uint64_t close_at_ms;
  };

  const Clock& clock_;
  const WorkerFactory make_worker_;
  std::deque<Retired> retired_;
  std::unique_ptr<BackgroundWorker> worker_;
};

}  // namespace sixfold::storage
