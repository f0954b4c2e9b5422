// ExportDestination is the prefix in a bucket to which one snapshot export writes:
//
//   _IN_PROGRESS                          The ID of the export, until it is complete.
//   <database>/<table>/part-00000.csv     The rows.
//   manifest.json                         The description of the export, with its ID.
//
// Invariants:
// 1. An export writes only while `_IN_PROGRESS` holds its ID. That object is created only in an
//    empty prefix, with a conditional write, so two exports never share a prefix.
// 2. The manifest is written last, and a prefix that has one is never changed again.
// 3. Each file is written with one request, so a killed process leaves no multipart upload behind.
// 4. Only objects that the export itself may have written are deleted.
//
// The methods block. The process may be killed at any time, and they may then be called again.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "core/aws/cloud/transfer/s3_client.h"

namespace sixfold::server {

class ExportDestination {
 public:
  static constexpr char kManifestName[] = "manifest.json";

  /// Returns the destination for "s3://bucket/prefix", if `client` may use it. `client` must
  /// outlive the result. `export_id` identifies the export across all its attempts.
  static StatusOr<ExportDestination> Open(const cloud::S3Client& client, std::string_view url,
                                          std::string export_id);

  /// Returns the prefix of a table's files, which ends with "/". ASCII characters other than
  /// letters, digits, hyphens and inner underscores become "@" and two hexadecimal digits.
  static std::string TablePrefix(std::string_view database, std::string_view table);
  /// Returns the name of a table's file. `suffix` is that of the compression, such as ".gz".
  static std::string FileName(const std::string& table_prefix, size_t number,
                              std::string_view suffix);

  /// Returns the URL of an object, or of a prefix such as that of a table.
  std::string UrlOf(std::string_view name) const { return ToString(prefix_.WithSuffix(name)); }
  const std::string& export_id() const { return export_id_; }

  /// Returns the manifest if an earlier attempt has written it, and completes that attempt.
  StatusOr<std::optional<std::string>> FindCompleted();
  /// Reserves the prefix, and deletes the files of earlier attempts. Fails with AlreadyExists if
  /// the prefix is not empty.
  Status Claim();
  /// Writes a file. Requires Claim().
  Status Put(std::string_view name, std::string_view bytes);
  /// Writes the manifest, which must have the member `export_id`. Requires Claim().
  Status Complete(std::string_view manifest);
  /// Deletes everything that an incomplete export has written.
  Status Discard();

 private:
  ExportDestination(const cloud::S3Client& client, cloud::S3Uri prefix, std::string export_id)
      : client_(client), prefix_(std::move(prefix)), export_id_(std::move(export_id)) {}

  /// Returns the contents of an object, or an empty string if it does not exist.
  StatusOr<std::string> Get(std::string_view name);
  Status Delete(std::string_view name) { return client_.Delete(prefix_.WithSuffix(name), {}); }
  StatusOr<bool> IsClaimed();
  /// Creates `_IN_PROGRESS` if the prefix is empty, and otherwise does nothing.
  Status ClaimIfEmpty();
  Status DeleteFiles();

  const cloud::S3Client& client_;
  const cloud::S3Uri prefix_;  // Its key is empty or ends with "/".
  const std::string export_id_;
};

}  // namespace sixfold::server
