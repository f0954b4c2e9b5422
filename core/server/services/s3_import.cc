#include "core/server/services/s3_import.h"

#include "core/base/blocking.h"
#include "core/base/clock.h"
#include "core/engine/sql/ast/statement.h"
#include "core/engine/types/error/diagnostics.h"
#include "core/engine/types/error/error_codes.h"
#include "core/server/session/session.h"

namespace sixfold::server {

S3Import::S3Import(Session& session, std::string_view uri, sql::S3Source source)
    : transfer_(session, "Loading from S3"),
      uri_(transfer_.Require(cloud::ParseS3Uri(uri))),
      source_(source) {}

S3Import::~S3Import() {
  const BlockingScope blocking;  // The reader waits until its read-ahead has been cancelled.
  reader_.reset();
}

void S3Import::FindObjects() {
  if (source_ == sql::S3Source::kManifest) {
    entries_ = ReadManifest();
  } else if (source_ == sql::S3Source::kPrefix) {
    for (cloud::ObjectInfo& object : transfer_.List(uri_))
      entries_.push_back({{uri_.region, uri_.bucket, std::move(object.name)}, /*mandatory=*/true});
  } else {
    entries_.push_back({uri_, /*mandatory=*/true});
  }
  for (const cloud::S3ManifestEntry& entry : entries_)
    transfer_.Require(transfer_.client().CheckObject(entry.object));
}

std::vector<cloud::S3ManifestEntry> S3Import::ReadManifest() {
  std::string text;
  transfer_.Require(transfer_.Wait([&](const cloud::CallLimits& limits) -> Status {
    cloud::S3Reader reader(transfer_.client(), uri_);
    while (text.size() <= cloud::kMaxS3ManifestBytes) {
      ASSIGN_OR_RETURN(const std::string chunk, reader.Read(limits));
      if (chunk.empty()) break;
      text += chunk;
    }
    return OkStatus();
  }));
  StatusOr<std::vector<cloud::S3ManifestEntry>> entries = cloud::ParseS3Manifest(text);
  transfer_.Require(
      WithContext(entries.status(), fmt::format("the manifest {} is not valid", ToString(uri_))));
  return *std::move(entries);
}

bool S3Import::NextObject() {
  if (entries_.empty()) FindObjects();
  while (next_entry_ < entries_.size()) {
    if (Open(entries_[next_entry_++])) return true;
  }
  if (loaded_.empty())
    transfer_.Require(NotFound("found no object to load for {}; check the URI", ToString(uri_)));
  return false;
}

bool S3Import::Open(const cloud::S3ManifestEntry& entry) {
  reader_ = std::make_unique<cloud::S3Reader>(transfer_.client(), entry.object);
  ShowProgress();
  const Status status = FetchRange();
  // A missing bucket, or a 404 from something that is not S3, is an error in any case.
  if (!entry.mandatory && cloud::AwsErrorType(status) == "NoSuchKey") {
    transfer_.session().diagnostics().Add(
        types::Severity::kWarning, ErrorCode::kS3Service,
        fmt::format("Skipped {}, which does not exist and is not mandatory",
                    ToString(entry.object)));
    return false;
  }
  transfer_.Require(status);
  loaded_.push_back({.load_uri = ToString(uri_),
                     .key = entry.object.key,
                     .version = reader_->version().substr(0, cloud::kMaxS3KeyBytes),
                     .bytes = reader_->size()});
  return true;
}

Status S3Import::FetchRange() {
  return transfer_.Wait([this](const cloud::CallLimits& limits) { return reader_->Fetch(limits); });
}

std::string S3Import::Read() {
  // A compressed object can yield any amount of text without the end of a record.
  transfer_.session().CheckInterrupted();
  for (;;) {
    std::optional<std::string> chunk = transfer_.Require(reader_->Next());
    ShowProgress();
    if (chunk) return *std::move(chunk);
    transfer_.Require(FetchRange());
  }
}

void S3Import::ShowProgress() {
  transfer_.ShowProgress(fmt::format("Loading from S3: file {}/{}, {}/{} bytes", next_entry_,
                                     entries_.size(), reader_->position(), reader_->size()));
}

void S3Import::RecordHistory() {
  Session& session = transfer_.session();
  const int64_t now_us = session.clock().WallMicros();
  for (txn::LoadedObject& object : loaded_) object.time_us = now_us;
  txn::RecordLoad(session.transaction(), loaded_);
}

}  // namespace sixfold::server
