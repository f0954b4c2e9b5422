// Defines the interface through which LOAD DATA FROM S3 and SELECT ... INTO OUTFILE S3 reach
// objects. core/server/services implements it.
//
// Any function may wait for the service. It then releases the transaction's read views, and throws
// if the statement is killed. A failure of the service is thrown as ErrorCode::kS3Service.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>

namespace sixfold::sql {
enum class S3Source : uint8_t;
}

namespace sixfold::plan {

/// Reads the objects of one load, one after the other.
class ObjectImport {
 public:
  virtual ~ObjectImport() = default;

  /// Opens the next object, or returns false after the last. Throws if there is no object at all.
  virtual bool NextObject() = 0;
  /// Returns the next decompressed chunk of the current object, or an empty string at its end.
  virtual std::string Read() = 0;
  /// Adds the objects to mysql.aurora_s3_load_history, as a change of the running statement.
  virtual void RecordHistory() = 0;
};

struct ObjectExportOptions {
  std::string header;  // The formatted line with which each object starts, or an empty string.
  bool manifest = false;
  bool overwrite = false;
};

/// Writes the rows of one export to a series of objects. The destructor discards an incomplete
/// object. Complete ones remain.
class ObjectExport {
 public:
  virtual ~ObjectExport() = default;

  /// Appends a formatted row. A row is never split between objects.
  virtual void WriteRow(std::string_view row) = 0;
  /// Completes the last object, and then writes the manifest.
  virtual void Finish() = 0;
};

/// Both functions throw ER_SPECIFIC_ACCESS_DENIED_ERROR (1227) if the account lacks the role.
class ObjectStorage {
 public:
  virtual ~ObjectStorage() = default;

  virtual std::unique_ptr<ObjectImport> BeginImport(std::string_view uri, sql::S3Source source) = 0;
  /// Throws if objects of an earlier export to `uri` exist, unless `options.overwrite` is true.
  virtual std::unique_ptr<ObjectExport> BeginExport(std::string_view uri,
                                                    ObjectExportOptions options) = 0;
};

}  // namespace sixfold::plan
