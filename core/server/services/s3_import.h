// Supplies the objects of LOAD DATA FROM S3 and LOAD XML FROM S3.
//
// The first NextObject() resolves a prefix or a manifest, and checks that every object may be used
// before any of them is read. The objects of a prefix are loaded in the order of their keys.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "core/aws/cloud/transfer/s3_manifest.h"
#include "core/aws/cloud/transfer/s3_reader.h"
#include "core/engine/plan/services/object_storage.h"
#include "core/engine/txn/catalog/load_history.h"
#include "core/server/services/s3_transfer.h"

namespace sixfold::server {

class S3Import final : public plan::ObjectImport {
 public:
  /// Throws if `uri` is malformed.
  S3Import(Session& session, std::string_view uri, sql::S3Source source);
  ~S3Import() override;

  bool NextObject() override;
  std::string Read() override;
  void RecordHistory() override;

 private:
  void FindObjects();
  std::vector<cloud::S3ManifestEntry> ReadManifest();
  /// Opens an object. Returns false, with a warning, if it is missing and not mandatory.
  bool Open(const cloud::S3ManifestEntry& entry);
  Status FetchRange();
  void ShowProgress();

  S3Transfer transfer_;
  const cloud::S3Uri uri_;
  const sql::S3Source source_;
  std::vector<cloud::S3ManifestEntry> entries_;
  size_t next_entry_ = 0;
  std::unique_ptr<cloud::S3Reader> reader_;
  std::vector<txn::LoadedObject> loaded_;  // The last one is the object of `reader_`.
};

}  // namespace sixfold::server
