#include "core/server/replication/replica/replica_store.h"

#include "core/base/bytes.h"
#include "core/engine/txn/catalog/replica_records.h"
#include "core/engine/txn/commit_and_wait.h"
#include "core/engine/txn/commit_refusal.h"
#include "core/engine/txn/transaction_manager.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"

namespace sixfold::server {
namespace {

constexpr char kReplicaRecordVersion = 1;
constexpr std::string_view kConfigurationRecord = "configuration", kPositionRecord = "position";
constexpr std::string_view kAttemptsRecord = "attempts", kBlueGreenRecord = "blue_green";
constexpr std::string_view kGtidsRecord = "gtids", kPreparedRecords = "xa/";

void RequireIntactRecord(bool intact, std::string_view name) {
  if (intact) return;
  throw MakeError(ErrorCode::kReplicaFatalError,
                  fmt::format("the replication record '{}' is corrupt or was written by a newer "
                              "version of Sixfold",
                              name));
}

/// `source` is a transaction or a view.
std::optional<std::string> ReadVersioned(auto& source, std::string_view name) {
  std::optional<std::string> record = txn::ReadReplicaRecord(source, name);
  if (!record) return std::nullopt;
  RequireIntactRecord(record->starts_with(kReplicaRecordVersion), name);
  return record->substr(1);
}

void WriteVersioned(txn::Transaction& transaction, std::string_view name, std::string_view value) {
  txn::WriteReplicaRecord(transaction, name, std::string(1, kReplicaRecordVersion).append(value));
}

/// Returns a name that is not the prefix of another.
std::string PreparedRecordName(std::string_view gtrid, std::string_view bqual) {
  return fmt::format("{}{}/{}/", kPreparedRecords, ToHex(gtrid), ToHex(bqual));
}

void PutReplicaOptions(std::string* out, const replication::ReplicaOptions& options) {
  PutVarint(out, options.size());
  for (const auto& [name, value] : options) {
    PutLengthPrefixed(out, name);
    PutLengthPrefixed(out, value);
  }
}

replication::ReplicaOptions TakeReplicaOptions(ByteReader& in) {
  replication::ReplicaOptions options;
  for (uint64_t count = in.Varint(); count > 0 && in.ok(); --count) {
    const std::string_view name = in.LengthPrefixed();
    options.emplace_back(name, in.LengthPrefixed());
  }
  RequireIntactRecord(in.ok(), kConfigurationRecord);
  return options;
}

binlog::GtidSet ParseUntilGtids(const std::string& text) {
  const std::optional<binlog::GtidSet> gtids = binlog::GtidSet::Parse(text);
  if (!gtids) throw MakeError(ErrorCode::kMalformedGtidSetSpecification, text);
  return *gtids;
}

}  // namespace

UntilCondition UntilCondition::Parse(const replication::ReplicaOptions& options) {
  UntilCondition until;
  std::optional<std::string> file;
  std::optional<uint64_t> offset;
  for (const auto& [name, value] : options) {
    if (name == "SOURCE_LOG_FILE") file = value;
    if (name == "SOURCE_LOG_POS") offset = replication::ParseReplicaNumber(name, value, UINT64_MAX);
    if (name == "SQL_BEFORE_GTIDS") until.before_gtids = ParseUntilGtids(value);
    if (name == "SQL_AFTER_GTIDS") until.after_gtids = ParseUntilGtids(value);
  }
  if (file && offset) until.position = {*file, *offset};
  const size_t expected = until.position ? 2 : until.before_gtids || until.after_gtids ? 1 : 0;
  if (options.size() != expected) throw MakeError(ErrorCode::kBadReplicaUntilCond);
  return until;
}

void ReplicaStore::Read(txn::TransactionManager& manager, const Body& body) {
  const auto transaction = manager.Begin({.read_only = true});
  transaction->BeginStatement();
  ReplicaStore store(*transaction);
  body(store);
  transaction->EndStatement();
}

void ReplicaStore::Update(txn::TransactionManager& manager, const Body& body) {
  const auto transaction = manager.Begin({});
  transaction->BeginStatement();
  txn::LockReplicaRecords(*transaction);
  ReplicaStore store(*transaction);
  body(store);
  transaction->EndStatement();
  const txn::CommitResult result = txn::CommitAndWaitFor(*transaction);
  if (result == txn::CommitResult::kRefused) throw txn::CommitRefusedError(manager.writer());
  if (result == txn::CommitResult::kUnknown)
    throw MakeError(ErrorCode::kErrorDuringCommit, 0, "outcome unknown");
}

ReplicaConfiguration ReplicaStore::Configuration() {
  ReplicaConfiguration configuration;
  const auto record = ReadVersioned(transaction_, kConfigurationRecord);
  if (!record) return configuration;
  ByteReader in(*record);
  configuration.receiver_started = in.Varint() != 0;
  configuration.applier_started = in.Varint() != 0;
  configuration.timeline = in.LengthPrefixed();
  for (const auto& [name, value] : TakeReplicaOptions(in)) configuration.source.Set(name, value);
  configuration.until = TakeReplicaOptions(in);
  for (const std::string_view rule : replication::ReplicationFilter::kRuleNames) {
    std::vector<std::string> items;
    for (uint64_t count = in.Varint(); count > 0 && in.ok(); --count)
      items.emplace_back(in.LengthPrefixed());
    RequireIntactRecord(in.ok(), kConfigurationRecord);
    configuration.filter.Set(rule, std::move(items));
  }
  return configuration;
}

void ReplicaStore::SetConfiguration(const ReplicaConfiguration& configuration) {
  std::string out;
  PutVarint(&out, configuration.receiver_started ? 1 : 0);
  PutVarint(&out, configuration.applier_started ? 1 : 0);
  PutLengthPrefixed(&out, configuration.timeline);
  PutReplicaOptions(&out, configuration.source.Options());
  PutReplicaOptions(&out, configuration.until);
  for (size_t rule = 0; rule < replication::ReplicationFilter::kRuleCount; ++rule) {
    PutVarint(&out, configuration.filter.items(rule).size());
    for (const std::string& item : configuration.filter.items(rule)) PutLengthPrefixed(&out, item);
  }
  WriteVersioned(transaction_, kConfigurationRecord, out);
}

binlog::SourcePosition ReplicaStore::Position() {
  const auto record = ReadVersioned(transaction_, kPositionRecord);
  if (!record) return {};
  ByteReader in(*record);
  binlog::SourcePosition position{std::string(in.LengthPrefixed()), in.Varint()};
  RequireIntactRecord(in.ok(), kPositionRecord);
  return position;
}

void ReplicaStore::SetPosition(const binlog::SourcePosition& position) {
  std::string out;
  PutLengthPrefixed(&out, position.file);
  PutVarint(&out, position.offset);
  WriteVersioned(transaction_, kPositionRecord, out);
}

binlog::GtidSet ReplicaStore::AppliedGtids() {
  const auto record = ReadVersioned(transaction_, kGtidsRecord);
  if (!record) return {};
  std::optional<binlog::GtidSet> gtids = binlog::GtidSet::Decode(*record);
  RequireIntactRecord(gtids.has_value(), kGtidsRecord);
  return std::move(*gtids);
}

void ReplicaStore::SetAppliedGtids(const binlog::GtidSet& gtids) {
  WriteVersioned(transaction_, kGtidsRecord, gtids.Encode());
}

uint64_t ReplicaStore::UnfinishedAttempts() {
  const auto record = ReadVersioned(transaction_, kAttemptsRecord);
  return record ? ByteReader(*record).Varint() : 0;
}

void ReplicaStore::SetUnfinishedAttempts(uint64_t attempts) {
  std::string out;
  PutVarint(&out, attempts);
  WriteVersioned(transaction_, kAttemptsRecord, out);
}

std::optional<std::string> ReplicaStore::Prepared(std::string_view gtrid, std::string_view bqual) {
  return ReadVersioned(transaction_, PreparedRecordName(gtrid, bqual));
}

void ReplicaStore::AddPrepared(const binlog::SourceTransaction& prepared) {
  WriteVersioned(transaction_, PreparedRecordName(prepared.gtrid, prepared.bqual),
                 prepared.prepared_events);
}

void ReplicaStore::RemovePrepared(std::string_view gtrid, std::string_view bqual) {
  txn::DeleteReplicaRecords(transaction_, PreparedRecordName(gtrid, bqual));
}

void ReplicaStore::RemoveAllPrepared() {
  txn::DeleteReplicaRecords(transaction_, kPreparedRecords);
}

std::optional<std::string> ReplicaStore::BlueGreenRoles() {
  return ReadVersioned(transaction_, kBlueGreenRecord);
}

std::optional<std::string> ReplicaStore::BlueGreenRolesIn(storage::ReadView& view) {
  return ReadVersioned(view, kBlueGreenRecord);
}

void ReplicaStore::SetBlueGreenRoles(std::string_view record) {
  WriteVersioned(transaction_, kBlueGreenRecord, record);
}

}  // namespace sixfold::server
