#include "core/engine/exec/operators/rows/spill_file.h"

#include <fcntl.h>
#include <sys/statvfs.h>
#include <unistd.h>

#include <cstring>

#include "core/base/arena.h"
#include "core/engine/exec/operators/cursor.h"
#include "core/engine/plan/expression/execution.h"
#include "core/engine/plan/session_context.h"
#include "core/engine/plan/temporary_space.h"
#include "core/engine/txn/transaction.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"
#include "core/engine/types/numeric/decimal.h"

namespace sixfold::exec {

namespace {

using types::ValueKind;

constexpr size_t kSpillBufferBytes = 64 * 1024;
static_assert(std::is_trivially_copyable_v<types::Decimal>);

[[noreturn]] void FailSpill(ErrorCode code, const std::string& directory) {
  const int error = errno;
  throw MakeError(code, directory, error, std::strerror(error));
}

std::string SpillDirectory(SessionContext& session) {
  Arena scratch;
  types::DataType type;
  const Value directory =
      session.SystemVariable("tmpdir", plan::VariableScope::kGlobal, &type, &scratch);
  return directory.is_string() && !directory.bytes().empty() ? std::string(directory.bytes())
                                                             : "/tmp";
}

template <typename T>
void AppendRaw(std::string* out, const T& value) {
  out->append(reinterpret_cast<const char*>(&value), sizeof value);
}

template <typename T>
T TakeRaw(const char** at) {
  T value;
  std::memcpy(&value, *at, sizeof value);
  *at += sizeof value;
  return value;
}

void AppendValue(std::string* out, const Value& value) {
  AppendRaw(out, value.kind());
  switch (value.kind()) {
    case ValueKind::kNull:
      return;
    case ValueKind::kDecimal:
      return AppendRaw(out, value.decimal());
    case ValueKind::kString:
    case ValueKind::kJson:
      AppendRaw(out, value.enum_index());
      AppendRaw(out, static_cast<uint32_t>(value.bytes().size()));
      out->append(value.bytes());
      return;
    default:
      AppendRaw(out, value.int_value());
  }
}

Value TakeValue(const char** at, Arena* arena) {
  const auto kind = TakeRaw<ValueKind>(at);
  switch (kind) {
    case ValueKind::kNull:
      return Value::Null();
    case ValueKind::kDecimal:
      return Value::DecimalRef(arena->New<types::Decimal>(TakeRaw<types::Decimal>(at)));
    case ValueKind::kString:
    case ValueKind::kJson: {
      const auto index = TakeRaw<uint16_t>(at);
      const auto size = TakeRaw<uint32_t>(at);
      const std::string_view bytes = arena->Copy({*at, size});
      *at += size;
      return kind == ValueKind::kJson ? Value::Json(bytes) : Value::String(bytes, index);
    }
    case ValueKind::kInt:
      return Value::Int(TakeRaw<int64_t>(at));
    case ValueKind::kUint:
      return Value::Uint(TakeRaw<uint64_t>(at));
    case ValueKind::kDouble:
      return Value::Double(TakeRaw<double>(at));
    case ValueKind::kDate:
      return Value::Date(TakeRaw<int64_t>(at));
    case ValueKind::kTime:
      return Value::Time(TakeRaw<int64_t>(at));
    case ValueKind::kDatetime:
      return Value::Datetime(TakeRaw<int64_t>(at));
  }
  return Value::Null();
}

}  // namespace

SpillFile::SpillFile(Execution& execution, uint32_t width)
    : space_(execution.session().temporary_space()),
      limit_bytes_(space_ == nullptr
                       ? 0
                       : execution.environment().UnsignedVariable("sixfold_max_temporary_bytes")),
      directory_(SpillDirectory(execution.session())),
      width_(width) {
  ++execution.work().temporary_files;
  file_ = ::open(directory_.c_str(), O_TMPFILE | O_RDWR | O_CLOEXEC, 0600);
  if (file_ >= 0) return;
  std::string name = directory_ + "/spill-XXXXXX";  // The file system may not support O_TMPFILE.
  file_ = ::mkostemp(name.data(), O_CLOEXEC);
  if (file_ < 0) FailSpill(ErrorCode::kCantCreateFile, directory_);
  ::unlink(name.c_str());
}

SpillFile::~SpillFile() {
  if (file_ >= 0) ::close(file_);
  if (space_ != nullptr) space_->Release(reserved_bytes_);
}

template <typename ValueAt>
void SpillFile::AppendRow(const ValueAt& value_at) {
  const size_t begin = unwritten_.size();
  AppendRaw(&unwritten_, uint32_t{0});
  for (uint32_t c = 0; c < width_; c++) AppendValue(&unwritten_, value_at(c));
  const auto length = static_cast<uint32_t>(unwritten_.size() - begin - sizeof(uint32_t));
  std::memcpy(unwritten_.data() + begin, &length, sizeof length);
  rows_++;
  if (unwritten_.size() >= kSpillBufferBytes) Flush();
}

void SpillFile::Append(const Value* row) {
  AppendRow([row](uint32_t c) { return row[c]; });
}

void SpillFile::Append(const RowBatch& batch, uint32_t row) {
  AppendRow([&](uint32_t c) { return batch.at(c, row); });
}

void SpillFile::ReserveSpace() {
  if (space_ == nullptr || bytes() <= reserved_bytes_) return;
  struct statvfs file_system {};
  if (::fstatvfs(file_, &file_system) != 0) FailSpill(ErrorCode::kErrorOnWrite, directory_);
  space_->Reserve(bytes() - reserved_bytes_, limit_bytes_,
                  uint64_t{file_system.f_bavail} * file_system.f_frsize);
  reserved_bytes_ = bytes();
}

void SpillFile::Flush() {
  ReserveSpace();
  for (size_t done = 0; done < unwritten_.size();) {
    const ssize_t bytes = ::pwrite(file_, unwritten_.data() + done, unwritten_.size() - done,
                                   static_cast<off_t>(written_));
    if (bytes <= 0) FailSpill(ErrorCode::kErrorOnWrite, directory_);
    done += static_cast<size_t>(bytes);
    written_ += static_cast<uint64_t>(bytes);
  }
  unwritten_.clear();
}

SpillFile::Reader::Reader(SpillFile& file, uint64_t position) : file_(&file), position_(position) {
  file.Flush();
  file.unwritten_.shrink_to_fit();
}

bool SpillFile::Reader::Fill(size_t bytes) {
  if (buffer_.size() - at_ >= bytes) return true;
  buffer_.erase(0, at_);
  at_ = 0;
  while (buffer_.size() < bytes && position_ < file_->written_) {
    const size_t have = buffer_.size();
    buffer_.resize(have + std::max(kSpillBufferBytes, bytes - have));
    const ssize_t read = ::pread(file_->file_, buffer_.data() + have, buffer_.size() - have,
                                 static_cast<off_t>(position_));
    if (read <= 0) FailSpill(ErrorCode::kErrorOnRead, file_->directory_);
    buffer_.resize(have + static_cast<size_t>(read));
    position_ += static_cast<uint64_t>(read);
  }
  return buffer_.size() >= bytes;
}

bool SpillFile::Reader::Next(Value* row, Arena* arena) {
  if (!Fill(sizeof(uint32_t))) return false;
  uint32_t length = 0;
  std::memcpy(&length, buffer_.data() + at_, sizeof length);
  CHECK(Fill(sizeof length + length), "spilled row of {} bytes is truncated", length);
  const char* at = buffer_.data() + at_ + sizeof length;
  for (uint32_t c = 0; c < file_->width_; c++) row[c] = TakeValue(&at, arena);
  at_ += sizeof length + length;
  return true;
}

bool SpillFile::Reader::Next(RowBatch* batch) {
  batch->Reset();
  GrowBatch(batch);
  std::vector<Value> row(file_->width_);
  uint32_t rows = 0;
  for (; rows < batch->capacity() && Next(row.data(), batch->arena()); rows++) {
    for (uint32_t c = 0; c < row.size(); c++) batch->at(c, rows) = row[c];
  }
  batch->set_rows(rows);
  return rows > 0;
}

SpillPartitions::SpillPartitions(Execution& execution, uint32_t width, uint32_t depth)
    : depth_(depth) {
  for (uint32_t i = 0; i < kCount; i++)
    parts_.push_back(std::make_unique<SpillFile>(execution, width));
}

void AddPending(const std::shared_ptr<SpillPartitions>& partitions,
                std::vector<PendingPart>* pending) {
  for (uint32_t i = SpillPartitions::kCount; i-- > 0;) {
    if (partitions->part(i).rows() > 0) pending->push_back({partitions, i});
  }
}

}  // namespace sixfold::exec
