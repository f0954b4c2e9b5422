// Files on the server that statements name: SELECT … INTO OUTFILE, LOAD DATA INFILE,
// LOAD_FILE().
//
// They have to be in the directory of secure_file_priv (empty: anywhere; NULL: nowhere, 1290), and
// the account needs FILE. Relative paths count from that directory, but where MySQL would look (in
// the data directory, for a name alone in the current database's there) if it exists and is
// allowed.
#pragma once

#include <string>
#include <string_view>

#include "core/exec/plan_names.h"

namespace sixfold::exec {

/// The path to open. Throws 1290, and what a missing privilege throws.
std::string ServerFilePath(SessionContext& session, std::string_view written);

class ServerFileReader {
 public:
  /// Throws 1017 where there is none.
  explicit ServerFileReader(std::string path);
  ~ServerFileReader();
  ServerFileReader(const ServerFileReader&) = delete;
  ServerFileReader& operator=(const ServerFileReader&) = delete;

  /// The next piece; empty at the end. Throws 1024.
  std::string Next();

 private:
  std::string path_;
  int file_ = -1;
};

/// A file that is written once, from the beginning.
class NewServerFile {
 public:
  /// Throws 1086 with the name as written where it exists, 1004 where it cannot be made.
  NewServerFile(std::string path, std::string_view written);
  ~NewServerFile();
  NewServerFile(const NewServerFile&) = delete;
  NewServerFile& operator=(const NewServerFile&) = delete;

  void Write(std::string_view bytes);
  /// Throws 1026 where something could not be written. Without it the file is removed again.
  void Finish();

 private:
  void Flush();

  std::string path_;
  int file_ = -1;
  std::string buffer_;
};

}  // namespace sixfold::exec
