#include "core/server/replication/replica/divergent_statements.h"

#include <algorithm>
#include <array>
#include <functional>

#include "core/engine/replication/alter_effects.h"
#include "core/engine/replication/row_placement.h"
#include "core/engine/sql/ast/ast.h"
#include "core/engine/sql/token_editor.h"
#include "core/engine/txn/table/table_reader.h"
#include "core/engine/txn/transaction.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"
#include "core/engine/types/metadata.h"
#include "core/engine/types/names.h"
#include "core/engine/types/sql_mode.h"
#include "core/engine/types/temporal/temporal.h"
#include "core/engine/types/text/collation.h"
#include "core/server/replication/replica/applier_session.h"
#include "core/server/replication/replica/statement_targets.h"

namespace sixfold::server {
namespace {

[[noreturn]] void ThrowDivergentStatement(std::string_view problem) {
  throw MakeError(
      ErrorCode::kReplicaFatalError,
      fmt::format("{}; follow \"Copy a table again\" in docs/how-to/replicate-from-mysql.md",
                  problem));
}

[[noreturn]] void ThrowDifferentPartition() {
  ThrowDivergentStatement("a partition of this table can hold other rows here than on the source");
}

/// Returns true for the changes of type that MariaDB is known to make as MySQL does.
bool ConvertsLikeMariaDb(const types::DataType& from, const sql::TypeSyntax& to) {
  using enum sql::TypeKeyword;
  using types::TypeId;
  const auto is = [&](auto... keywords) { return ((to.keyword == keywords) || ...); };
  const bool is_string = to.keyword >= kChar && to.keyword <= kLongBlob;
  if (from.IsInteger()) return to.keyword <= kBigInt || is(kBool, kSerial, kDecimal) || is_string;
  if (from.IsString()) return is_string;
  switch (from.id) {
    case TypeId::kDecimal:
      return is(kDecimal) || is_string;
    case TypeId::kFloat:
    case TypeId::kDouble:
      return is(kFloat, kDouble) &&
             (to.decimals < 0 || (to.decimals == from.scale && to.length >= from.length));
    case TypeId::kDate:
    case TypeId::kDatetime:
    case TypeId::kTimestamp:
      return is(kDate, kDateTime, kTimestamp) || is_string;
    case TypeId::kEnum:
    case TypeId::kSet:
      return is(from.id == TypeId::kEnum ? kEnum : kSet) || is_string;
    case TypeId::kTime:
      return is(kTime);
    case TypeId::kYear:
      return is(kYear);
    case TypeId::kBit:
      return is(kBit);
    default:
      return from.id == TypeId::kGeometry && to.keyword >= kGeometry;
  }
}

/// Returns true if a string that is not ASCII has an introducer, or the connection does not use
/// UTF-8. MariaDB changes the bytes of such a string in an expression.
bool HasStringWithOwnCharset(Session& session, std::string_view text) {
  if (!session.connection_collation()->charset->IsUtf8()) return !types::IsAscii(text);
  const sql::TokenEditor tokens(text, session.sql_mode());
  for (size_t i = 1; i < tokens.size(); ++i) {
    const bool is_introduced = tokens.type(i - 1) == sql::TokenType::kIntroducer ||
                               tokens.type(i) == sql::TokenType::kNationalString;
    if (is_introduced && !types::IsAscii(tokens.Text(i))) return true;
  }
  return false;
}

/// Throws if the source may lack the engine that `option` names, and may have used another one.
void RequireSameEngine(Session& session, const binlog::SourceDialect& dialect,
                       const sql::TableOption& option) {
  if (option.kind != sql::TableOptionKind::kEngine ||
      (session.sql_mode() & types::kSqlModeNoEngineSubstitution) != 0)
    return;
  if (EqualNames(option.text, "BLACKHOLE") ||
      EqualNames(option.text, dialect.is_mariadb ? "ARCHIVE" : "Aria"))
    ThrowDivergentStatement(
        fmt::format("the source may have substituted another engine for {}, because the SQL mode "
                    "lacks NO_ENGINE_SUBSTITUTION",
                    option.text));
}

/// Returns true if the text builds a JSON object from arguments. MariaDB does not sort its keys.
bool BuildsJsonObject(std::string_view text, uint64_t sql_mode) {
  const sql::TokenEditor tokens(text, sql_mode);
  for (size_t i = 0; i < tokens.size(); ++i) {
    if (tokens.IsAnyOf(i, {"JSON_OBJECT", "JSON_INSERT", "JSON_REMOVE", "JSON_REPLACE", "JSON_SET",
                           "JSON_MERGE", "JSON_MERGE_PATCH", "JSON_MERGE_PRESERVE"}) &&
        tokens.Is(i + 1, "(") && !tokens.Is(i + 2, ")"))
      return true;
  }
  return false;
}

/// Examines the items of one ALTER TABLE statement.
class AlterExamination {
 public:
  AlterExamination(Session& session, const binlog::SourceDialect& dialect, std::string_view text,
                   sql::AlterTableStatement& alter, catalog::TablePtr table)
      : session_(session),
        dialect_(dialect),
        text_(text),
        alter_(alter),
        table_(std::move(table)),
        effects_(replication::AlterEffects::Of(alter, *table_)) {}

  void Run() {
    if (effects_.changes_different_rows) ThrowDifferentPartition();
    if (effects_.can_detach_children)
      ThrowDivergentStatement(
          "the foreign keys of the source may not have followed the renamed table");
    for (const sql::AlterItem* item : alter_.items) Examine(*item);
  }

 private:
  void Examine(const sql::AlterItem& item) {
    using enum sql::AlterAction;
    if (item.action == kDiscardTablespace || item.action == kImportTablespace ||
        (item.action == kMaintainPartition &&
         (item.new_name == "DISCARD" || item.new_name == "IMPORT")))
      ThrowDivergentStatement("the rows of a tablespace file are not in the binary log");
    if (item.action == kOption) RequireSameEngine(session_, dialect_, item.option);
    for (const sql::ColumnDefinition* column : item.columns) ExamineNewColumn(*column);
    if (item.action == kAddColumn) ExamineNewColumn(*item.column);
    if (item.action == kAddKey && item.key->type == sql::KeyType::kPrimary) {
      for (const sql::KeyPart& part : item.key->parts)
        ExamineNewNotNull(table_->ColumnOrdinal(part.column));
    }
    if (item.action != kChangeColumn && item.action != kModifyColumn) return;
    const int ordinal =
        table_->ColumnOrdinal(item.action == kChangeColumn ? item.old_name : item.column->name);
    if (ordinal >= 0) ExamineChangedColumn(ordinal, *item.column);
  }

  void ExamineNewColumn(const sql::ColumnDefinition& column) {
    if (replication::IsAutoIncrement(column) && !HasKnownNumbers() && HasRows())
      ThrowUnknownNumbers();
    if (dialect_.is_mariadb && (column.generated_as != nullptr || column.default_is_expression) &&
        (HasStringWithOwnCharset(session_, text_) ||
         BuildsJsonObject(text_, session_.sql_mode())) &&
        HasRows())
      ThrowDivergentStatement(
          "MariaDB has its own rules for a JSON object, an introducer or a string that is not "
          "UTF-8 in an expression");
    const std::string_view function =
        replication::UnrepeatableDefaultFunction(column, text_, session_.sql_mode());
    if (!function.empty() && HasRows())
      ThrowDivergentStatement(
          fmt::format("{}() would give the new column '{}' other values than on the source",
                      function, column.name));
  }

  void ExamineChangedColumn(uint32_t ordinal, const sql::ColumnDefinition& column) {
    const catalog::ColumnDef& old = table_->columns[ordinal];
    const auto gets_number = [&](const types::Value& value) {
      return value.is_null() || !old.type.IsInteger() || value.int_value() == 0;
    };
    if (replication::IsAutoIncrement(column) && !old.auto_increment && !HasKnownNumbers() &&
        HasValue(ordinal, gets_number))
      ThrowUnknownNumbers();
    if (column.nullable == sql::YesNo::kNo || column.key == sql::ColumnKey::kPrimary ||
        column.key == sql::ColumnKey::kKey)
      ExamineNewNotNull(static_cast<int>(ordinal));
    if (dialect_.is_mariadb && MariaDbConvertsDifferently(ordinal, column.type))
      ThrowDivergentStatement(fmt::format(
          "MariaDB has its own rules for converting column '{}' to this type", old.name));
    const size_t limit = column.type.keyword == sql::TypeKeyword::kTinyText ? UINT8_MAX
                         : column.type.keyword == sql::TypeKeyword::kText   ? UINT16_MAX
                                                                            : SIZE_MAX;
    const auto is_cut = [limit](const types::Value& value) {
      return value.is_string() && value.bytes().size() > limit;
    };
    if (types::IsLargeObject(old.type) && old.type.IsString() &&
        types::LargeObjectBytes(old.type.id) > limit && HasValue(ordinal, is_cut))
      ThrowDivergentStatement(fmt::format(
          "the source may have truncated the values of column '{}' to a different length",
          old.name));
    // Only MySQL 8.0 and later make this change in place, which keeps the trailing spaces.
    const bool becomes_binary =
        column.type.keyword == sql::TypeKeyword::kBinary || column.type.charset == "binary";
    if (old.type.id == types::TypeId::kChar && becomes_binary &&
        (dialect_.is_mariadb || dialect_.version < 80000))
      alter_.algorithm = sql::DdlAlgorithm::kCopy;
  }

  /// `ordinal` is negative for a column that the statement adds.
  void ExamineNewNotNull(int ordinal) {
    if (!dialect_.is_mariadb || ordinal < 0) return;
    const catalog::ColumnDef& old = table_->columns[ordinal];
    if (old.type.nullable && (old.default_literal || old.default_expression) &&
        HasValue(ordinal, &types::Value::is_null))
      ThrowDivergentStatement(
          fmt::format("MariaDB can replace NULL in column '{}' with its former default", old.name));
  }

  bool MariaDbConvertsDifferently(uint32_t ordinal, const sql::TypeSyntax& to) {
    const types::DataType& from = table_->columns[ordinal].type;
    if (!ConvertsLikeMariaDb(from, to))
      return HasValue(ordinal, std::not_fn(&types::Value::is_null));
    // Only in MariaDB can the largest time have a fraction.
    if (from.id == types::TypeId::kTime && from.scale != 0 && to.length != from.scale)
      return HasValue(ordinal, [](const types::Value& value) {
        return !value.is_null() && std::abs(value.int_value()) > types::kMaxTimeMicros;
      });
    // Outside strict mode, MariaDB replaces invalid bytes where MySQL truncates the value.
    using enum sql::TypeKeyword;
    const bool becomes_text = std::ranges::contains(
        std::array{kChar, kVarChar, kTinyText, kText, kMediumText, kLongText}, to.keyword);
    return from.IsString() && (from.collation == nullptr || from.collation->IsBinary()) &&
           becomes_text && (session_.sql_mode() & types::kSqlModeStrict) == 0 &&
           HasValue(ordinal, [&charset = NewCharset(to)](const types::Value& value) {
             return !value.is_null() &&
                    types::WellFormedBytes(charset, value.bytes()) < value.bytes().size();
           });
  }

  /// Returns the character set that the statement gives a column of a text type.
  const types::Charset& NewCharset(const sql::TypeSyntax& type) const {
    const types::Charset* result = table_->collation->charset;
    const auto use = [&](std::string_view name) {
      if (const types::Charset* charset = types::FindCharset(name)) result = charset;
      if (const types::Collation* collation = types::FindCollation(name))
        result = collation->charset;
    };
    for (const sql::AlterItem* item : alter_.items) {
      if (item->action == sql::AlterAction::kOption &&
          (item->option.kind == sql::TableOptionKind::kCharset ||
           item->option.kind == sql::TableOptionKind::kCollation))
        use(item->option.text);
    }
    use(type.national ? "utf8mb3" : type.charset);
    use(type.collation);
    for (const sql::AlterItem* item : alter_.items) use(item->charset);  // This is CONVERT TO.
    return *result;
  }

  bool HasKnownNumbers() const {
    return replication::HasKnownRowOrder(*table_) && !effects_.sorts_rows &&
           !effects_.continues_counter;
  }

  [[noreturn]] void ThrowUnknownNumbers() const {
    ThrowDivergentStatement(
        effects_.continues_counter
            ? "the rows could be numbered differently from the source's, because it continues the "
              "counter of the former AUTO_INCREMENT column"
            : "the rows could be numbered differently from the source's, because their order on "
              "the source is not known");
  }

  bool HasRows() {
    return HasValue(0, [](const types::Value&) { return true; });
  }

  /// Returns true if `matches` accepts the value of the column in any row.
  bool HasValue(uint32_t ordinal, const std::function<bool(const types::Value&)>& matches) {
    txn::Transaction& transaction = session_.OpenTransaction(/*explicitly=*/true);
    transaction.BeginStatement();
    txn::ScanRequest request;
    request.columns = {&ordinal, 1};
    auto reader = transaction.NewReader(table_);
    reader->Open(request);
    bool found = false;
    for (types::RowBatch batch(1, types::kMaxBatchRows); !found && reader->Next(&batch);
         batch.Reset()) {
      for (uint32_t r = 0; r < batch.rows() && !found; ++r) found = matches(batch.at(0, r));
      session_.CheckInterrupted();
    }
    reader.reset();
    transaction.EndStatement();
    return found;
  }

  Session& session_;
  const binlog::SourceDialect& dialect_;
  const std::string_view text_;
  sql::AlterTableStatement& alter_;
  const catalog::TablePtr table_;
  const replication::AlterEffects effects_;
};

}  // namespace

void MatchEffectOnSource(ApplierSession& applier, const binlog::SourceDialect& dialect,
                         std::string_view text, sql::Statement* tree) {
  if (const auto* create = sql::TryAs<sql::CreateTableStatement>(tree)) {
    for (const sql::TableOption& option : create->options)
      RequireSameEngine(applier.session(), dialect, option);
  }
  if (auto* alter = sql::TryAs<sql::AlterTableStatement>(tree)) {
    const catalog::TablePtr table = applier.FindTable(alter->name);
    if (table == nullptr) return;
    AlterExamination(applier.session(), dialect, text, *alter, table).Run();
  }
  for (const sql::BaseTable* joined : JoinedTables(*tree)) {
    const catalog::TablePtr table = applier.FindTable(joined->name);
    if (table != nullptr && replication::PartitionsCanDiffer(*table, joined->partitions))
      ThrowDifferentPartition();
  }
}

}  // namespace sixfold::server
