#include "storage/node/repair/sibling_base.h"

#include "core/base/log.h"
#include "core/base/sim_hooks.h"

namespace sixfold::storage {

namespace {

constexpr size_t kCopiedBytes = 64 << 20;
constexpr size_t kThrottledCopyBytes = 1 << 20;  // A pause follows each such step.
// These count the bytes of keys and values, which fill most but not all of each page.
constexpr size_t kCheckedBytes = 64 << 20;
constexpr size_t kThrottledCheckBytes = 3 << 18;

}  // namespace

std::unique_ptr<SiblingBase> SiblingBase::Begin(const Context& context, CopySlot& slot,
                                                const CopySlot& sibling, Built built) {
  auto pages = BaseImage::Of(*sibling.base);
  auto rows = sibling.base->Export();
  if (!pages.ok() || !rows.ok()) {
    const Status& why = pages.ok() ? rows.status() : pages.status();
    log::Warning("cannot read the base store of copy {} as the source of a rebuild: {}",
                 sibling.id(), ToString(why));
    return nullptr;
  }
  std::unique_ptr<SiblingBase> rebuild(new SiblingBase(context, slot, sibling, std::move(built),
                                                       {std::move(*pages), std::move(*rows)}));
  if (!rebuild->IsUsable(rebuild->image_)) return nullptr;
  SIM_MARK("a base is copied from the sibling");
  slot.base.reset();
  rebuild->CopySome();
  return rebuild;
}

SiblingBase::SiblingBase(const Context& context, CopySlot& slot, const CopySlot& sibling,
                         Built built, Source source)
    : BaseRebuild(context, slot, sibling.directory, std::move(built)),
      source_(std::move(source)),
      copier_(MakeWorker()),
      checker_(MakeWorker()) {
  image_ = source_.pages->lsn();
}

void SiblingBase::Run(BackgroundWorker& worker, std::function<StatusOr<bool>()> job,
                      std::function<void(bool more)> then) {
  ++jobs_;
  auto more = std::make_shared<StatusOr<bool>>(false);
  worker.Run([job = std::move(job), more] { *more = job(); },
             [this, more, then = std::move(then), alive = alive_] {
               if (!*alive) return;
               --jobs_;
               if (ended_) return;
               if (!more->ok() || slot_.offline) return End(more->status());
               then(**more);
             });
}

void SiblingBase::CopySome() {
  BeginStep();
  const size_t bytes = commits_active_ ? kThrottledCopyBytes : kCopiedBytes;
  const auto copy = [this, bytes]() -> StatusOr<bool> {
    if (import_ == nullptr) {
      ASSIGN_OR_RETURN(import_, BaseImport::Begin(options_, image_));
    }
    return import_->Copy(*source_.pages, bytes, *copier_);
  };
  Run(*copier_, copy, [this](bool more) {
    copied_ = !more;
    commits_active_ = SawNewCommits();
    CheckSome();
    if (copied_) return FinishOnceDone();
    if (!commits_active_) return CopySome();
    Pause([this] {
      if (!ended_) CopySome();
    });
  });
}

void SiblingBase::CheckSome() {
  if (checking_ || checked_) return;
  checking_ = true;
  const bool alone = copied_;
  if (alone) BeginStep();
  const size_t bytes = commits_active_ ? kThrottledCheckBytes : kCheckedBytes;
  Run(
      *checker_, [this, bytes] { return CheckMore(bytes); },
      [this, alone](bool more) {
        checking_ = false;
        checked_ = !more;
        if (checked_) return FinishOnceDone();
        if (alone) commits_active_ = SawNewCommits();
        if (!commits_active_) return CheckSome();
        if (!copied_) return;  // Verification continues after the next part has been copied.
        Pause([this] {
          if (!ended_) CheckSome();
        });
      });
}

StatusOr<bool> SiblingBase::CheckMore(size_t bytes) {
  if (check_ == nullptr) {
    ASSIGN_OR_RETURN(check_, source_.rows->Check(group_));
  }
  ASSIGN_OR_RETURN(const bool more, check_->Step(bytes));
  if (more) return true;
  check_.reset();
  source_.rows->Release(group_);
  return ++group_ < source_.rows->map().size();
}

void SiblingBase::FinishOnceDone() {
  if (!copied_ || !checked_) return;
  const auto finish = [this]() -> StatusOr<bool> {
    ASSIGN_OR_RETURN(base_, import_->Finish());
    return false;
  };
  Run(*copier_, finish, [this](bool) {
    slot_.base = std::move(base_);
    End(OkStatus());
  });
}

}  // namespace sixfold::storage
