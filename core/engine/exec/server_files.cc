#include "core/engine/exec/server_files.h"

#include <fcntl.h>
#include <unistd.h>

#include <cstring>
#include <filesystem>

#include "core/base/arena.h"
#include "core/engine/plan/session_context.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"

namespace sixfold::exec {

namespace {

constexpr size_t kFileBufferBytes = 256 * 1024;

/// Reads a global string variable into `text`. Returns false if the variable is NULL.
bool ReadGlobalString(SessionContext& session, std::string_view name, std::string* text) {
  Arena scratch;
  types::DataType type;
  const types::Value value =
      session.SystemVariable(name, plan::VariableScope::kGlobal, &type, &scratch);
  if (!value.is_string()) return false;
  *text = std::string(value.bytes());
  return true;
}

[[noreturn]] void FailFile(ErrorCode code, const std::string& path) {
  const int error = errno;
  throw MakeError(code, path, error, std::strerror(error));
}

}  // namespace

std::string ServerFilePath(SessionContext& session, std::string_view written) {
  session.RequirePrivilege("FILE", "", "", "");
  std::string allowed;
  if (!ReadGlobalString(session, "secure_file_priv", &allowed))
    throw MakeError(ErrorCode::kOptionPreventsStatement, "--secure-file-priv");
  std::string data;
  ReadGlobalString(session, "datadir", &data);
  const auto canonical = [](const std::filesystem::path& path) {
    std::error_code ignored;
    return std::filesystem::weakly_canonical(path, ignored);
  };
  const std::filesystem::path path(written);
  const auto from_data = canonical(data / path);
  if (allowed.empty()) return from_data.string();
  // MySQL resolves a relative path against the data directory, and a bare file name against the
  // subdirectory of the current database. Do the same if that directory exists and is allowed.
  const auto from_schema = path.has_parent_path() || session.current_schema().empty()
                               ? from_data
                               : canonical(data / (session.current_schema() / path));
  const std::string directory = (canonical(allowed) / "").string();
  std::string any;
  for (const auto& found : {from_schema, canonical(allowed / path), from_data}) {
    if (!found.string().starts_with(directory)) continue;
    std::error_code ignored;
    if (std::filesystem::is_directory(found.parent_path(), ignored)) return found.string();
    if (any.empty()) any = found.string();
  }
  if (!any.empty()) return any;
  throw MakeError(ErrorCode::kOptionPreventsStatement, "--secure-file-priv");
}

ServerFileReader::ServerFileReader(std::string path) : path_(std::move(path)) {
  file_ = ::open(path_.c_str(), O_RDONLY | O_CLOEXEC);
  if (file_ < 0) FailFile(ErrorCode::kFileNotFound, path_);
}

ServerFileReader::~ServerFileReader() { ::close(file_); }

std::string ServerFileReader::Next() {
  std::string piece(kFileBufferBytes, '\0');
  const ssize_t bytes = ::read(file_, piece.data(), piece.size());
  if (bytes < 0) FailFile(ErrorCode::kErrorOnRead, path_);
  piece.resize(static_cast<size_t>(bytes));
  return piece;
}

ServerFileWriter::ServerFileWriter(std::string path, std::string_view written)
    : path_(std::move(path)) {
  file_ = ::open(path_.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600);
  if (file_ >= 0) return;
  if (errno == EEXIST) throw MakeError(ErrorCode::kFileExistsError, written);
  FailFile(ErrorCode::kCantCreateFile, path_);
}

ServerFileWriter::~ServerFileWriter() {
  if (file_ < 0) return;
  ::close(file_);
  ::unlink(path_.c_str());
}

void ServerFileWriter::Write(std::string_view bytes) {
  buffer_.append(bytes);
  if (buffer_.size() >= kFileBufferBytes) Flush();
}

void ServerFileWriter::Flush() {
  for (std::string_view rest = buffer_; !rest.empty();) {
    const ssize_t bytes = ::write(file_, rest.data(), rest.size());
    if (bytes <= 0) FailFile(ErrorCode::kErrorOnWrite, path_);
    rest.remove_prefix(static_cast<size_t>(bytes));
  }
  buffer_.clear();
}

void ServerFileWriter::Finish() {
  Flush();
  const int closed = ::close(file_);
  file_ = -1;
  if (closed != 0) FailFile(ErrorCode::kErrorOnWrite, path_);
}

}  // namespace sixfold::exec
