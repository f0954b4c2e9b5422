// TableFiles divides the CSV text of one table into files, compresses them and uploads them. Each
// file starts with the header and ends with a complete row. It holds one file in memory.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "core/aws/cloud/transfer/stream_compression.h"
#include "core/server/export/export_destination.h"

namespace sixfold::server {

struct ExportedFile {
  std::string name;  // It is relative to the destination.
  uint64_t rows = 0;
  uint64_t bytes = 0;  // The stored size.
};

struct FileOptions {
  cloud::Compression compression = cloud::Compression::kNone;
  size_t file_bytes = 0;  // A file ends once its stored size has reached this.
};

class TableFiles {
 public:
  /// `destination` must outlive the object. `prefix` is a result of TablePrefix().
  TableFiles(ExportDestination& destination, std::string prefix, std::string header,
             const FileOptions& options);

  /// Adds the text of one row, and uploads the file if it is full.
  Status AddRow(std::string_view text);
  /// Uploads the last file, and returns all of them. A table without rows has one file.
  StatusOr<std::vector<ExportedFile>> Finish();

 private:
  Status StartFile();
  Status Append(std::string_view text, bool last = false);
  Status UploadFile();

  ExportDestination& destination_;
  const std::string prefix_;
  const std::string header_;
  const FileOptions options_;
  std::vector<ExportedFile> files_;
  std::unique_ptr<cloud::Compressor> compressor_;
  std::string contents_;
  uint64_t rows_ = 0;  // The number of rows in `contents_`. No file is open while it is 0.
};

}  // namespace sixfold::server
