#include "core/server/replication/source/binlog_source.h"

#include "core/base/log.h"
#include "core/engine/txn/binlog/binary_log.h"
#include "core/engine/txn/transaction_manager.h"
#include "core/engine/types/error/sql_error.h"
#include "core/server/instance.h"
#include "core/server/replication/blue_green/blue_green_side.h"
#include "core/server/variables/server_variables.h"
#include "core/server/variables/variable_ids.h"

namespace sixfold::server {
namespace {

constexpr uint64_t kBinlogPurgeIntervalMs = 5'000;

int64_t BinlogSetting(const GlobalVariables& globals, std::string_view name) {
  return (*globals.Snapshot())[vars::Resolve(name)].integer;
}

std::vector<BinlogSource::File> ListBinlogFiles(storage::ReadView& view) {
  std::vector<BinlogSource::File> files;
  txn::BinlogStore store(view);
  for (std::optional<txn::BinlogFile> file = store.FileFrom(0); file;) {
    std::optional<txn::BinlogFile> next = store.FileFrom(file->number + 1);
    files.push_back({txn::BinlogFileName(file->number),
                     store.EndOf(*file).end_position + (next ? file->RotateEventBytes() : 0)});
    file = std::move(next);
  }
  return files;
}

}  // namespace

BinlogSource::BinlogSource(const Clock& clock, Instance& instance, ServerVariables& variables)
    : clock_(clock), globals_(variables.globals()), log_(instance.transactions()->binlog()) {
  log_.set_activation([&instance, &variables](storage::ReadView& view) {
    const Uuid volume = instance.WriterVolume();
    const bool is_configured = variables.parameters().EnablesBinaryLog();
    const bool is_kept = !is_configured && BlueGreenSide::IsMember(view, volume);
    if (is_kept)
      log::Warning(
          "the binary log stays on although binlog_format is OFF, because the cluster is in a "
          "blue/green deployment");
    return txn::BinaryLog::Activation{is_configured || is_kept, volume};
  });
  DefineComputedVariables();
}

void BinlogSource::DefineComputedVariables() {
  globals_.SetComputed("log_bin", [this] { return VariableValue{.integer = log_.enabled()}; });
  globals_.SetComputed("server_uuid", [this] {
    const auto identity = log_.identity();
    return VariableValue{.text = identity ? identity->server_uuid.ToString() : ""};
  });
  globals_.SetComputed("server_id", [this] {
    const auto identity = log_.identity();
    return VariableValue{.integer =
                             identity ? identity->server_id : BinlogSetting(globals_, "server_id")};
  });
  // Clients rely on this variable to find the end of each event.
  globals_.SetComputed("binlog_checksum", [] {
    return VariableDefault(AllVariables()[vars::Resolve("binlog_checksum")]);
  });
}

void BinlogSource::Configure(bool needs_column_names) {
  const auto metadata =
      static_cast<binlog::RowMetadata>(BinlogSetting(globals_, "binlog_row_metadata"));
  log_.Configure(BinlogSetting(globals_, "max_binlog_size"),
                 needs_column_names ? binlog::RowMetadata::kFull : metadata);
}

void BinlogSource::PurgeExpired() {
  if (!log_.captures() || clock_.MonotonicMillis() < next_purge_ms_) return;
  const int64_t retention_s = BinlogSetting(globals_, "binlog_expire_logs_seconds");
  if (retention_s == 0 || BinlogSetting(globals_, "binlog_expire_logs_auto_purge") == 0) return;
  try {
    if (log_.StartPurgeOfOldest(clock_.WallMicros() - retention_s * 1'000'000)) return;
  } catch (const SqlError& error) {
    // Any error only postpones the purge.
    log::Warning("cannot remove expired binary log files: {}", error.message());
  }
  next_purge_ms_ = clock_.MonotonicMillis() + kBinlogPurgeIntervalMs;
}

std::vector<BinlogSource::File> BinlogSource::ListFiles() {
  return ListBinlogFiles(*log_.OpenLatest());
}

BinlogSource::Metrics BinlogSource::metrics() {
  Metrics metrics{.transactions = log_.counters().transactions.load(),
                  .written_bytes = log_.counters().bytes.load(),
                  .clients = clients().size(),
                  .sent_bytes = sent_bytes_.load()};
  try {
    for (const File& file : ListBinlogFiles(*log_.OpenApplied())) {
      ++metrics.files;
      metrics.stored_bytes += file.bytes;
    }
  } catch (const SqlError&) {
    // Any error leaves the other metrics valid. Statements report the cause.
  }
  return metrics;
}

void BinlogSource::AddClient(ConnectionId connection, Client client) {
  MutexLock lock(mutex_);
  clients_[connection] = std::move(client);
}

void BinlogSource::RemoveClient(ConnectionId connection) {
  MutexLock lock(mutex_);
  clients_.erase(connection);
}

std::vector<BinlogSource::Client> BinlogSource::clients() const {
  MutexLock lock(mutex_);
  std::vector<Client> clients;
  for (const auto& [connection, client] : clients_) clients.push_back(client);
  return clients;
}

}  // namespace sixfold::server
