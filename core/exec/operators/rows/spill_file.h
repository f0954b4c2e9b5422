// SpillFile: rows that an operator does not keep in memory: a nameless file in the instance's
// directory for temporary files, gone with the object.
//
// First rows are appended; Rewind() begins reading them in that order, any number of times, and so
// does each Reader for itself. A file
// is rows of {length (uint32), then for each value its kind and bytes}, in this machine's byte
// order: nobody else ever reads it. Errors: 1004, 1024, 1026, and ER_RECORD_FILE_FULL (1114) at the
// limit of temporary files.
//
// Who spills when: an operator that holds more than Execution::SpillBytes().
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "core/exec/plan_names.h"
#include "core/types/value.h"

namespace sixfold {
class Arena;
}

namespace sixfold::plan {
class TemporarySpace;
}

namespace sixfold::types {
class RowBatch;
}

namespace sixfold::exec {

class SpillFile {
 public:
  /// One pass over the rows. The file must outlive it.
  class Reader {
   public:
    /// `position`: what bytes() said before the row to begin with was appended.
    explicit Reader(SpillFile& file, uint64_t position = 0);

    /// False at the end. Bytes of the values live in `arena`.
    bool Next(types::Value* row, Arena* arena);
    /// Empties the batch, which is as wide as the file, and fills it. False at the end.
    bool Next(types::RowBatch* batch);

   private:
    /// Makes at least `bytes` bytes available at `at_`; false at the end of the file.
    bool Fill(size_t bytes);

    const SpillFile* file_;
    uint64_t position_;  // of what is read next into the buffer
    std::string buffer_;
    size_t at_ = 0;
  };

  SpillFile(Execution& execution, uint32_t width);
  ~SpillFile();
  SpillFile(const SpillFile&) = delete;
  SpillFile& operator=(const SpillFile&) = delete;

  void Append(const types::Value* row);
  void Append(const types::RowBatch& batch, uint32_t row);
  void Rewind() { reader_.emplace(*this); }
  /// As a Reader's, after Rewind().
  bool Next(types::Value* row, Arena* arena) { return reader_->Next(row, arena); }
  bool Next(types::RowBatch* batch) { return reader_->Next(batch); }
  uint64_t rows() const { return rows_; }
  uint64_t bytes() const { return written_ + unwritten_.size(); }

 private:
  template <typename ValueAt>
  void AppendRow(const ValueAt& value_at);
  void Flush();
  void ReserveSpace();

  plan::TemporarySpace* const space_;  // null: no limit
  const uint64_t limit_bytes_;
  uint64_t reserved_bytes_ = 0;
  std::string directory_;
  uint32_t width_;
  int file_ = -1;
  uint64_t rows_ = 0;
  uint64_t written_ = 0;  // bytes in the file
  std::string unwritten_;
  std::optional<Reader> reader_;
};

/// Rows parted by a hash, so that each part can be worked on by itself.
class SpillPartitions {
 public:
  static constexpr uint32_t kCount = 16;
  /// `depth`: how often the rows were parted before; each time other bits decide.
  SpillPartitions(Execution& execution, uint32_t width, uint32_t depth);

  uint32_t depth() const { return depth_; }
  uint32_t PartOf(uint64_t hash) const { return (hash >> (60 - 4 * (depth_ % 8))) % kCount; }
  SpillFile& part(uint32_t i) { return *parts_[i]; }
  void Append(uint64_t hash, const types::Value* row) { parts_[PartOf(hash)]->Append(row); }
  void Append(uint64_t hash, const types::RowBatch& batch, uint32_t row) {
    parts_[PartOf(hash)]->Append(batch, row);
  }

 private:
  uint32_t depth_;
  std::vector<std::unique_ptr<SpillFile>> parts_;
};

/// Parts still to be worked on, the last first.
struct PendingPart {
  std::shared_ptr<SpillPartitions> of;
  uint32_t part = 0;
};
void AddPending(const std::shared_ptr<SpillPartitions>& partitions,
                std::vector<PendingPart>* pending);

}  // namespace sixfold::exec
