// Copies the base of an AZ's other copy to where a copy has none, or one that is of no use: nothing
// crosses the network, and no other AZ is held up.
//
// Its pages are copied by one thread, while a second one reads through what they hold. Beside
// commits both take small parts and rest after each, and the second one stays behind the first:
// what that has read is in memory, and need not be read from the disk again. Drains go on.
#pragma once

#include "core/base/runtime/background_worker.h"
#include "storage/copy/group/group_check.h"
#include "storage/node/repair/base_rebuild.h"

namespace sixfold::storage {

class SiblingBase final : public BaseRebuild {
 public:
  /// Null: the sibling has no base that is of use now. Not while drains are under way.
  static std::unique_ptr<SiblingBase> Begin(const Context& context, CopySlot& slot,
                                            const CopySlot& sibling, Built built);

  bool writing() const override { return jobs_ > 0; }

 private:
  struct Source {
    std::unique_ptr<BaseImage> pages;
    std::unique_ptr<BaseExport> rows;  // of the same LSN
  };

  SiblingBase(const Context& context, CopySlot& slot, const CopySlot& sibling, Built built,
              Source source);
  void CopySome();
  void CheckSome();
  StatusOr<bool> CheckMore(size_t bytes);
  /// `then`, at home, is told what the job says: is there more of it?
  void Run(BackgroundWorker& worker, std::function<StatusOr<bool>()> job,
           std::function<void(bool more)> then);
  void FinishOnceDone();

  Source source_;
  bool beside_commits_ = true;  // nobody knows yet
  bool copied_ = false;
  bool checked_ = false;
  bool checking_ = false;
  int jobs_ = 0;                        // under way
  std::unique_ptr<BaseImport> import_;  // the copier's
  size_t group_ = 0;                    // the checker's …
  std::unique_ptr<GroupCheck> check_;   // … of that one
  std::unique_ptr<BaseStore> base_;     // at last
  std::unique_ptr<BackgroundWorker> copier_;
  std::unique_ptr<BackgroundWorker> checker_;
};

}  // namespace sixfold::storage
