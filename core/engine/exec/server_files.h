// Access to files on the server host for SELECT ... INTO OUTFILE, LOAD DATA INFILE and LOAD_FILE().
//
// The account needs the FILE privilege, and the file must be inside the directory named by
// secure_file_priv. An empty value allows any location, and NULL allows none.
//
// If secure_file_priv is empty, a relative path is resolved against the data directory. Otherwise
// the following locations are tried in order, and the first that is allowed and whose directory
// exists is used:
// 1. The location that MySQL uses: the data directory or, for a bare file name, the subdirectory of
//    the current database.
// 2. The secure_file_priv directory.
// 3. The data directory.
#pragma once

#include <string>
#include <string_view>

#include "core/engine/exec/plan_names.h"

namespace sixfold::exec {

/// Returns the path to open for `written`, the file name as it appears in the statement. Throws
/// ER_OPTION_PREVENTS_STATEMENT (1290) if secure_file_priv does not allow it, and an access denied
/// error if the account lacks the FILE privilege.
std::string ServerFilePath(SessionContext& session, std::string_view written);

/// Reads a file sequentially in chunks.
class ServerFileReader {
 public:
  /// Opens the file. Throws ER_FILE_NOT_FOUND (1017) if it cannot be opened.
  explicit ServerFileReader(std::string path);
  ~ServerFileReader();
  ServerFileReader(const ServerFileReader&) = delete;
  ServerFileReader& operator=(const ServerFileReader&) = delete;

  /// Returns the next chunk, or an empty string at the end of the file. Throws ER_ERROR_ON_READ
  /// (1024) if reading fails.
  std::string Next();

 private:
  std::string path_;
  int file_ = -1;
};

/// Creates a new file and writes it sequentially. The destructor removes the file unless Finish()
/// has closed it.
class ServerFileWriter {
 public:
  /// Creates the file. Throws ER_FILE_EXISTS_ERROR (1086) if it already exists; the message uses
  /// `written`, the file name as it appears in the statement. Throws ER_CANT_CREATE_FILE (1004) on
  /// other failures.
  ServerFileWriter(std::string path, std::string_view written);
  ~ServerFileWriter();
  ServerFileWriter(const ServerFileWriter&) = delete;
  ServerFileWriter& operator=(const ServerFileWriter&) = delete;

  /// Appends `bytes` through a buffer. Throws ER_ERROR_ON_WRITE (1026) if writing fails.
  void Write(std::string_view bytes);
  /// Flushes the buffer and closes the file. Throws ER_ERROR_ON_WRITE (1026) if either step fails.
  void Finish();

 private:
  void Flush();

  std::string path_;
  int file_ = -1;
  std::string buffer_;
};

}  // namespace sixfold::exec
