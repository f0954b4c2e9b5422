// Writes the objects of SELECT ... INTO OUTFILE S3, under the names that Amazon Aurora uses:
//
//   URI.part_00000, URI.part_00001, ...   the rows; ".gz" or ".zst" follows if the URI ends with it
//   URI.manifest                          the list of the parts, with MANIFEST ON
//
// 1. A manifest lists the parts of one complete export. It is written last, and an earlier one is
//    deleted before the first part is replaced.
// 2. After an export has succeeded, no part of an earlier export to the same URI remains.
// 3. Without OVERWRITE ON, no object is replaced, even if it appears during the export.
#pragma once

#include <memory>
#include <set>
#include <string>
#include <vector>

#include "core/aws/cloud/transfer/s3_manifest.h"
#include "core/aws/cloud/transfer/s3_writer.h"
#include "core/engine/plan/services/object_storage.h"
#include "core/server/services/s3_transfer.h"

namespace sixfold::server {

class S3Export final : public plan::ObjectExport {
 public:
  /// Throws if `uri` may not be used, or if it has been exported to and may not be overwritten.
  S3Export(Session& session, std::string_view uri, plan::ObjectExportOptions options);
  ~S3Export() override;

  void WriteRow(std::string_view row) override;
  void Finish() override;

 private:
  void FindEarlierExport();
  void BeginPart();
  void Append(std::string_view bytes);
  void FinishPart();
  void WriteManifest();
  /// Deletes `key` if it belongs to an earlier export.
  void DeleteEarlier(const std::string& key);
  void ShowProgress();

  S3Transfer transfer_;
  const cloud::S3Uri uri_;
  const plan::ObjectExportOptions options_;
  const uint64_t max_part_bytes_;       // It is measured before compression, like the counters.
  std::set<std::string> earlier_keys_;  // The objects of an earlier export that still exist.
  std::vector<cloud::S3ManifestEntry> parts_;
  std::unique_ptr<cloud::S3Writer> writer_;  // It writes the last of `parts_`, or is null.
  uint64_t part_bytes_ = 0;
  uint64_t total_bytes_ = 0;
  uint64_t shown_bytes_ = 0;  // The value of `total_bytes_` in the process list.
};

}  // namespace sixfold::server
