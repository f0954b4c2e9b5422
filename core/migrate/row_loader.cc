#include "core/migrate/row_loader.h"

#include <fmt/format.h>
#include <sys/mman.h>
#include <unistd.h>

#include <cstring>
#include <utility>

namespace sixfold::migrate {
namespace {

// A transaction of this size fits in the session memory of the smallest instance.
constexpr size_t kBatchBytes = 2 << 20;
constexpr uint64_t kBatchRows = 10'000;
constexpr int kLoadAttempts = 5;

[[noreturn]] void ThrowBatchFileError() {
  throw MigrationError(fmt::format("cannot buffer rows in memory: {}", std::strerror(errno)));
}

}  // namespace

RowLoader::RowLoader(Connection& target, const RowFormat& format)
    : target_(target), format_(format), file_(::memfd_create("rows", MFD_CLOEXEC)) {
  if (file_.get() < 0) ThrowBatchFileError();
}

uint64_t RowLoader::Add(std::span<const Field> row) {
  format_.AppendLine(row, &text_);
  return ++rows_ >= kBatchRows || text_.size() >= kBatchBytes ? Flush() : 0;
}

uint64_t RowLoader::Flush() {
  constexpr int kLockWaitTimeout = 1205, kDeadlock = 1213;
  if (rows_ == 0) return 0;
  WriteFile();
  for (int attempt = 1;; ++attempt) {
    try {
      LoadFile();
      break;
    } catch (const MigrationError& error) {
      const bool conflict = error.number() == kLockWaitTimeout || error.number() == kDeadlock;
      if (!conflict || attempt == kLoadAttempts) throw;
      target_.Execute("ROLLBACK");
    }
  }
  text_.clear();
  return std::exchange(rows_, 0);
}

void RowLoader::WriteFile() {
  for (size_t done = 0; done < text_.size();) {
    const ssize_t written = ::pwrite(file_.get(), text_.data() + done, text_.size() - done, done);
    if (written <= 0) ThrowBatchFileError();
    done += written;
  }
  if (::ftruncate(file_.get(), text_.size()) != 0) ThrowBatchFileError();
}

void RowLoader::LoadFile() {
  target_.Execute("BEGIN");
  const uint64_t loaded =
      target_.Execute(format_.LoadStatement(fmt::format("/proc/self/fd/{}", file_.get())));
  const uint64_t warnings = ToNumber(target_.QueryValue("SHOW COUNT(*) WARNINGS"));
  if (loaded == rows_ && warnings == 0) return void(target_.Execute("COMMIT"));
  std::string reasons;
  for (const auto& row : target_.Query("SHOW WARNINGS LIMIT 3"))
    reasons += fmt::format(" {} ({}).", row[2], row[1]);
  target_.Execute("ROLLBACK");
  throw MigrationError(
      fmt::format("the cluster cannot store a row unchanged.{} Correct the row or "
                  "the definition on the source",
                  reasons));
}

}  // namespace sixfold::migrate
