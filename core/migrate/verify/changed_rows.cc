#include "core/migrate/verify/changed_rows.h"

#include <fmt/ranges.h>

#include <random>

#include "core/engine/binlog/decode/event_reader.h"
#include "core/engine/binlog/decode/transaction_decoder.h"
#include "core/engine/replication/source_connection.h"
#include "core/engine/sql/token_editor.h"
#include "core/engine/types/error/sql_error.h"
#include "core/engine/types/names.h"
#include "core/migrate/row_format.h"

namespace sixfold::migrate {
namespace {

using binlog::RowsEvent;

constexpr size_t kMaxChangedKeys = 2'000'000;  // About 300 MB of memory.
constexpr size_t kKeysPerChunk = 1000;

/// Returns the literal for a value of an event, if it is an integer or a string.
std::optional<std::string> LoggedLiteral(const Column& column, const binlog::SourceColumn& logged,
                                         const types::Value& value) {
  if (column.kind == ColumnKind::kString && value.is_string()) {
    std::string bytes(value.bytes());
    if (column.type.starts_with("binary")) bytes.resize(logged.size, '\0');
    return KeyLiteral(column, bytes);
  }
  if (column.kind != ColumnKind::kNumber || value.kind() != types::ValueKind::kUint ||
      logged.size == 0 || logged.size > 8)
    return std::nullopt;
  if (column.type.contains("unsigned")) return std::to_string(value.uint_value());
  const uint32_t unused_bits = 64 - 8 * logged.size;
  return std::to_string(static_cast<int64_t>(value.uint_value() << unused_bits) >> unused_bits);
}

/// Returns the literal of a column before or after a change. An update may omit an unchanged
/// column.
std::optional<std::string> LiteralInImage(const Table& table, const RowsEvent& event, size_t row,
                                          size_t c, bool after) {
  const bool in_after = after && binlog::IsBitSet(event.after_columns, c);
  if (!in_after && event.kind == RowsEvent::Kind::kInsert) return std::nullopt;
  return LoggedLiteral(table.columns[c], event.table->columns[c],
                       (in_after ? event.After(row) : event.Before(row))[c]);
}

/// Returns true unless it is certain that an update leaves the referenced columns as they were.
bool CanChangeParentKey(const Table& table, const RowsEvent& event, const Cascade& cascade) {
  for (size_t c = 0; c < table.columns.size(); ++c) {
    const auto names_column = [&](const std::string& name) {
      return EqualNames(name, table.columns[c].name);
    };
    if (!binlog::IsBitSet(event.after_columns, c) ||
        std::ranges::none_of(cascade.parent_columns, names_column))
      continue;
    for (size_t row = 0; row < event.rows; ++row) {
      const auto before = LiteralInImage(table, event, row, c, /*after=*/false);
      if (!before || before != LiteralInImage(table, event, row, c, /*after=*/true)) return true;
    }
  }
  return false;
}

std::string ConditionForKeys(const Table& table,
                             std::span<const std::vector<std::string>* const> keys) {
  const auto name = [&](size_t part) { return QuoteName(table.columns[table.key[part]].name); };
  std::vector<std::string> values, alternatives;
  for (const std::vector<std::string>* key : keys) {
    std::vector<std::string> terms;
    for (size_t i = 0; i < key->size(); ++i) terms.push_back(name(i) + " = " + (*key)[i]);
    key->size() == 1 ? values.push_back(key->front())
                     : alternatives.push_back(fmt::format("{}", fmt::join(terms, " AND ")));
  }
  if (!values.empty())
    alternatives.push_back(fmt::format("{} IN ({})", name(0), fmt::join(values, ", ")));
  return fmt::format("({})", fmt::join(alternatives, " OR "));
}

/// Connects under a new identity, because the source would close another connection that has it.
replication::SourceDescription OpenAsReplica(replication::SourceConnection& connection,
                                             const ServerAddress& source, bool uses_tls) {
  constexpr unsigned kReadTimeoutS = 60;
  const uint32_t id = std::random_device()() | 1u << 31;
  return connection.Open({.host = source.host,
                          .user = source.user,
                          .password = source.password,
                          .port = static_cast<uint64_t>(source.port),
                          .heartbeat_period_ms = 1000,
                          .ssl = uses_tls,
                          .verify_server_certificate = source.tls == TlsMode::kVerifyIdentity,
                          .ssl_ca = source.ca_file},
                         id, fmt::format("{:08x}-0000-4000-8000-000000000000", id), kReadTimeoutS);
}

}  // namespace

ChangedRows::ChangedRows(const Definitions& definitions) {
  for (const Table& table : definitions.tables) {
    tables_[table.name] = &table;
    for (const Cascade& cascade : table.cascades)
      children_.insert({cascade.parent, {&table, &cascade}});
  }
  // The foreign keys of a table that is not migrated are unknown, so any change can reach it.
  for (const auto& [parent, child] : children_)
    if (!tables_.contains(parent)) MarkWithDescendants(parent);
}

void ChangedRows::Read(const ServerAddress& source, bool uses_tls, const BinlogPosition& from,
                       const BinlogPosition& to, Report& report) {
  if (from == to) return;
  all_changed_ = from.IsAtOrAfter(to);  // The log has been reset.
  try {
    replication::SourceConnection connection;
    binlog::TransactionDecoder decoder(
        {.start = {from.file, from.offset},
         .checksums = OpenAsReplica(connection, source, uses_tls).checksums});
    connection.RequestEvents(decoder.position());
    while (!all_changed_ && !decoder.position().Reaches({to.file, to.offset})) {
      const auto transaction = decoder.Add(connection.ReadEvent());
      if (transaction == nullptr) continue;
      all_changed_ = transaction->kind == binlog::SourceTransaction::Kind::kIncident;
      for (const binlog::SourceChange& change : transaction->changes) {
        const auto* rows = std::get_if<RowsEvent>(&change.event);
        rows != nullptr ? AddRows(*rows)
                        : AddStatement(*std::get<const binlog::QueryEvent*>(change.event));
      }
    }
  } catch (const SqlError& error) {
    // Any error only makes the comparison slower.
    report.Warning("all rows are compared again, because the source's binary log cannot be read: " +
                   error.message());
    all_changed_ = true;
  }
}

void ChangedRows::AddStatement(const binlog::QueryEvent& query) {
  const sql::TokenEditor tokens(query.text, query.sql_mode);
  const bool changes_no_rows =
      tokens.IsAnyOf(0, {"SAVEPOINT", "ROLLBACK", "XA", "FLUSH", "ANALYZE", "GRANT", "REVOKE"}) ||
      (tokens.IsAnyOf(0, {"CREATE", "ALTER", "DROP"}) && tokens.IsAnyOf(1, {"USER", "ROLE"})) ||
      query.used_schemas == std::vector<std::string_view>{"mysql"};
  if (!changes_no_rows) all_changed_ = true;
}

void ChangedRows::AddRows(const RowsEvent& event) {
  const auto found = tables_.find({"TABLE", event.table->schema, event.table->name});
  if (found == tables_.end() || IsWhollyChanged(*found->second)) return;
  const Table& table = *found->second;
  if (!table.has_own_rows()) all_changed_ = true;
  if (!AddKeys(table, event)) return MarkWithDescendants(table.name);
  if (event.kind == RowsEvent::Kind::kInsert) return;
  for (auto [it, end] = children_.equal_range(table.name); it != end; ++it) {
    const auto [child, cascade] = it->second;
    if (event.kind == RowsEvent::Kind::kDelete
            ? cascade->on_delete
            : cascade->on_update && CanChangeParentKey(table, event, *cascade))
      MarkWithDescendants(child->name);
  }
}

bool ChangedRows::AddKeys(const Table& table, const RowsEvent& event) {
  if (event.table->columns.size() != table.columns.size() || event.rows == 0 ||
      key_count_ > kMaxChangedKeys)
    return false;
  for (size_t row = 0; row < event.rows; ++row) {
    for (const bool after : {false, true}) {
      if (event.kind == (after ? RowsEvent::Kind::kDelete : RowsEvent::Kind::kInsert)) continue;
      std::vector<std::string> key;
      for (const size_t c : table.key) {
        std::optional<std::string> literal = LiteralInImage(table, event, row, c, after);
        if (!literal) break;
        key.push_back(*std::move(literal));
      }
      if (key.empty()) return false;
      key_count_ += keys_[&table].insert(std::move(key)).second ? 1 : 0;
    }
  }
  return true;
}

void ChangedRows::MarkWithDescendants(const ObjectName& name) {
  if (!wholly_changed_.insert(name).second) return;
  for (auto [it, end] = children_.equal_range(name); it != end; ++it)
    MarkWithDescendants(it->second.first->name);
}

std::vector<Chunk> ChangedRows::ChunksOf(const Table& table) const {
  if (!keys_.contains(&table)) return {};
  std::vector<const std::vector<std::string>*> keys;
  for (const std::vector<std::string>& key : keys_.at(&table)) keys.push_back(&key);
  std::vector<Chunk> chunks;
  for (size_t i = 0; i < keys.size(); i += kKeysPerChunk)
    chunks.push_back(
        {&table, ConditionForKeys(
                     table, std::span(keys).subspan(i, std::min(kKeysPerChunk, keys.size() - i)))});
  return chunks;
}

}  // namespace sixfold::migrate
