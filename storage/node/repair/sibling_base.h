// Rebuilds the missing or unusable base store of a copy from its sibling, the other copy of the AZ.
// This uses no network and puts no load on other AZs.
//
// One thread copies the pages, while a second one verifies the rows that they hold. While there are
// commits, both take small steps with pauses between them. The verifying thread then follows the
// copying one, so that it finds the pages in memory. Checkpoints continue during the rebuild.
#pragma once

#include "core/base/runtime/background_worker.h"
#include "storage/copy/group/group_check.h"
#include "storage/node/repair/base_rebuild.h"

namespace sixfold::storage {

class SiblingBase final : public BaseRebuild {
 public:
  /// Starts the rebuild. Returns null if the sibling's base store is unreadable or too old. Must
  /// not be called during a checkpoint.
  static std::unique_ptr<SiblingBase> Begin(const Context& context, CopySlot& slot,
                                            const CopySlot& sibling, Built built);

  bool writing() const override { return jobs_ > 0; }

 private:
  struct Source {
    std::unique_ptr<BaseImage> pages;
    std::unique_ptr<BaseExport> rows;  // A snapshot at the same LSN as `pages`.
  };

  SiblingBase(const Context& context, CopySlot& slot, const CopySlot& sibling, Built built,
              Source source);
  void CopySome();
  void CheckSome();
  StatusOr<bool> CheckMore(size_t bytes);
  /// Runs `job` on `worker`, and passes its result to `then` on the home thread (the thread of the
  /// event loop). The result is true if there is more to do. An error ends the rebuild instead.
  void Run(BackgroundWorker& worker, std::function<StatusOr<bool>()> job,
           std::function<void(bool more)> then);
  void FinishOnceDone();

  Source source_;
  bool commits_active_ = true;  // Commits are assumed until the first step has shown otherwise.
  bool copied_ = false;
  bool checked_ = false;
  bool checking_ = false;
  int jobs_ = 0;                        // The number of running background jobs.
  std::unique_ptr<BaseImport> import_;  // Owned by the copying thread.
  size_t group_ = 0;                    // The index of the group that is being verified.
  std::unique_ptr<GroupCheck> check_;   // The progress within that group.
  std::unique_ptr<BaseStore> base_;     // The finished base store.
  std::unique_ptr<BackgroundWorker> copier_;
  std::unique_ptr<BackgroundWorker> checker_;
};

}  // namespace sixfold::storage
