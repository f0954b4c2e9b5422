// Temporary files for rows that an operator cannot hold in memory. An operator spills when it holds
// more than Execution::SpillBytes().
//
// Each row is stored as its length (uint32), followed by the kind and the bytes of each value. The
// format uses native byte order, because only the process that wrote a file reads it.
//
// Methods throw ER_CANT_CREATE_FILE (1004), ER_ERROR_ON_READ (1024) or ER_ERROR_ON_WRITE (1026) on
// I/O errors, and ER_RECORD_FILE_FULL (1114) when the limit on temporary space is reached.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "core/engine/exec/plan_names.h"
#include "core/engine/types/value.h"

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

/// An unnamed file of rows in the instance's temporary directory. It is deleted with the object.
///
/// All rows are appended first. They can then be read in the same order any number of times, either
/// after Rewind() or through independent Readers.
class SpillFile {
 public:
  /// Reads the rows sequentially. The file must outlive the reader.
  class Reader {
   public:
    /// Starts reading at byte offset `position`, which must be the value that bytes() returned just
    /// before a row was appended.
    explicit Reader(SpillFile& file, uint64_t position = 0);

    /// Reads the next row, allocating its string data in `arena`. Returns false at the end.
    bool Next(types::Value* row, Arena* arena);
    /// Replaces the contents of `batch`, which must be as wide as the file, with the next rows.
    /// Returns false at the end.
    bool Next(types::RowBatch* batch);

   private:
    /// Buffers at least `bytes` bytes starting at `at_`. Returns false if the file ends first.
    bool Fill(size_t bytes);

    const SpillFile* file_;
    uint64_t position_;  // The file offset of the next read into the buffer.
    std::string buffer_;
    size_t at_ = 0;
  };

  SpillFile(Execution& execution, uint32_t width);
  ~SpillFile();
  SpillFile(const SpillFile&) = delete;
  SpillFile& operator=(const SpillFile&) = delete;

  void Append(const types::Value* row);
  void Append(const types::RowBatch& batch, uint32_t row);
  /// Positions the built-in reader at the first row.
  void Rewind() { reader_.emplace(*this); }
  /// Reads from the built-in reader; see Reader::Next(). Rewind() must have been called.
  bool Next(types::Value* row, Arena* arena) { return reader_->Next(row, arena); }
  bool Next(types::RowBatch* batch) { return reader_->Next(batch); }
  uint64_t rows() const { return rows_; }
  uint64_t bytes() const { return written_ + unwritten_.size(); }

 private:
  template <typename ValueAt>
  void AppendRow(const ValueAt& value_at);
  void Flush();
  void ReserveSpace();

  plan::TemporarySpace* const space_;  // Null if temporary space is not limited.
  const uint64_t limit_bytes_;
  uint64_t reserved_bytes_ = 0;
  std::string directory_;
  uint32_t width_;
  int file_ = -1;
  uint64_t rows_ = 0;
  uint64_t written_ = 0;  // The number of bytes written to the file.
  std::string unwritten_;
  std::optional<Reader> reader_;
};

/// A set of spill files among which rows are partitioned by hash, so that each partition can be
/// processed separately.
class SpillPartitions {
 public:
  static constexpr uint32_t kCount = 16;
  /// `depth` is the number of times the rows have been partitioned before. It selects which bits of
  /// the hash are used.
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

/// A spilled partition that has not been processed yet.
struct PendingPart {
  std::shared_ptr<SpillPartitions> partitions;
  uint32_t part = 0;
};
/// Pushes the nonempty partitions onto the stack `pending`, so that they are popped in order.
void AddPending(const std::shared_ptr<SpillPartitions>& partitions,
                std::vector<PendingPart>* pending);

}  // namespace sixfold::exec
