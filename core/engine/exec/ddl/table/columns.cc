// Builds column definitions and table options from their syntax, and validates names.
#include <algorithm>
#include <utility>

#include "core/base/arena.h"
#include "core/base/bytes.h"
#include "core/engine/catalog/storage_engines.h"
#include "core/engine/catalog/type_builder.h"
#include "core/engine/exec/ddl/ddl_internal.h"
#include "core/engine/exec/ddl/table/default_value.h"
#include "core/engine/exec/ddl/table/encryption_option.h"
#include "core/engine/exec/ddl/table/stored_options.h"
#include "core/engine/exec/ddl/table/table_builder.h"
#include "core/engine/exec/ddl/table/timestamp_defaults.h"
#include "core/engine/exec/ddl/table/utf8mb4_collation.h"
#include "core/engine/exec/ddl/version_rules.h"
#include "core/engine/plan/session_context.h"
#include "core/engine/sql/parser.h"
#include "core/engine/sql/printer.h"
#include "core/engine/sql/token_editor.h"
#include "core/engine/txn/catalog/catalog_view.h"
#include "core/engine/txn/catalog/catalog_writer.h"
#include "core/engine/txn/transaction.h"
#include "core/engine/types/error/diagnostics.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"
#include "core/engine/types/geometry/column_type.h"
#include "core/engine/types/geometry/reference_systems.h"
#include "core/engine/types/metadata.h"
#include "core/engine/types/names.h"
#include "core/engine/types/sql_mode.h"
#include "core/engine/types/text/charset.h"
#include "core/engine/types/text/collation.h"

namespace sixfold::exec {

using catalog::ColumnDef;
using types::TypeId;

namespace {

bool IsNow(const sql::Expression* expression) {
  const auto* call = sql::TryAs<sql::FunctionCall>(expression);
  return call != nullptr && call->name == "now";
}

/// Returns the stored text for a NOW() call in DEFAULT or ON UPDATE. Throws `mismatch` unless the
/// column is a TIMESTAMP or DATETIME with the same fractional seconds precision.
std::string NowText(const sql::Expression& expression, const ColumnDef& column,
                    ErrorCode mismatch) {
  const auto& call = sql::As<sql::FunctionCall>(expression);
  uint64_t digits = 0;
  if (!call.arguments.empty()) digits = sql::As<sql::Literal>(*call.arguments[0]).integer;
  const bool timestamp =
      column.type.id == TypeId::kTimestamp || column.type.id == TypeId::kDatetime;
  if (!timestamp || digits != column.type.scale) throw MakeError(mismatch, column.name);
  return CurrentTimestampText(digits);
}

bool IsNullLiteral(const sql::Expression* expression) {
  const auto* literal = sql::TryAs<sql::Literal>(expression);
  return literal != nullptr && literal->type == sql::LiteralType::kNull;
}

void SetColumnSrid(SessionContext& session, uint32_t srid, ColumnDef* column) {
  if (column->type.id != TypeId::kGeometry)
    throw MakeError(ErrorCode::kWrongUsage, "SRID", "non-geometry column");
  txn::Transaction& transaction = session.transaction();
  // Prevent the reference system from being dropped while the table is being created.
  if (geometry::FindBuiltinSystem(srid) == nullptr)
    transaction.catalog_writer().LockReferenceSystems();
  if (transaction.catalog().FindReferenceSystem(srid) == nullptr)
    throw MakeError(ErrorCode::kSrsNotFound, srid);
  geometry::SetSrid(srid, &column->type);
}

/// Checks that an AUTO_INCREMENT column has an integer or floating-point type and no default other
/// than NULL.
void CheckAutoIncrementColumn(SessionContext& session, const ColumnDef& column,
                              const sql::ColumnDefinition& syntax) {
  const bool numeric = column.type.IsInteger() || column.type.id == TypeId::kFloat ||
                       column.type.id == TypeId::kDouble;
  const bool is_removed =
      HasRemovedAutoIncrement(EngineVersionOf(session), column) && !AcceptsAllVersions(session);
  if (!numeric || is_removed) throw MakeError(ErrorCode::kWrongFieldSpec, column.name);
  if (syntax.default_value != nullptr && !IsNullLiteral(syntax.default_value))
    throw MakeError(ErrorCode::kInvalidDefault, column.name);
}

/// Rejects the attributes that would supply a value for a generated column.
void RejectValueAttributes(const sql::ColumnDefinition& syntax) {
  const auto refuse = [](std::string_view what) {
    throw MakeError(ErrorCode::kWrongUsage, what, "generated column");
  };
  if (syntax.type.keyword == sql::TypeKeyword::kSerial) refuse("SERIAL");
  if (syntax.default_value != nullptr) refuse("DEFAULT");
  if (syntax.on_update != nullptr) refuse("ON UPDATE");
  if (syntax.auto_increment) refuse("AUTO_INCREMENT");
}

/// Applies DEFAULT '' to a TEXT, BLOB or JSON column, which is only a warning outside strict mode.
/// Returns false if the definition is not of that kind.
bool ApplyEmptyLargeDefault(SessionContext& session, const sql::ColumnDefinition& syntax,
                            ColumnDef* column) {
  const TypeId id = column->type.id;
  const auto* literal = sql::TryAs<sql::Literal>(syntax.default_value);
  const bool empty =
      literal != nullptr && !syntax.default_is_expression && literal->text.empty() &&
      (literal->type == sql::LiteralType::kString || literal->type == sql::LiteralType::kHex);
  const bool large = (types::IsLargeObject(id) && id != TypeId::kGeometry) || id == TypeId::kJson;
  if (!empty || !large || (session.sql_mode() & types::kSqlModeStrict) != 0) return false;
  session.diagnostics().Warn(ErrorCode::kBlobCantHaveDefault, column->name);
  if (!column->type.nullable) column->default_literal = id == TypeId::kJson ? "null" : "";
  return true;
}

/// Returns the text of `expression`, in which each string that is not ASCII has its own bytes in
/// hexadecimal, unless those are UTF-8. They are the bytes that the client sent if the string has
/// an introducer, and otherwise those of the connection's character set.
std::string WithOwnBytes(const sql::Expression& expression, const types::Charset& client,
                         const types::Charset& connection) {
  const std::string text = sql::PrintExpression(expression);
  sql::TokenEditor tokens(text);
  for (size_t i = 0; i < tokens.size(); ++i) {
    const bool is_introduced = tokens.type(i - 1) == sql::TokenType::kIntroducer;
    const types::Charset& charset = is_introduced ? client : connection;
    if (tokens.type(i) != sql::TokenType::kString || charset.IsUtf8() ||
        types::IsAscii(tokens.Text(i)))
      continue;
    const std::string value = tokens.Unquoted(i);
    // The grammar of JSON_VALUE() accepts a path only in quotes.
    if (!is_introduced && value.starts_with('$')) continue;
    std::string bytes;
    types::ConvertCharset(value, types::kUtf8mb4Charset, charset, &bytes);
    tokens.Replace(i, fmt::format("{} 0x{}", is_introduced ? "" : fmt::format("_{}", charset.name),
                                  ToHex(bytes)));
  }
  return tokens.Result();
}

/// Prints column names without their table and schema.
class UnqualifiedNames final : public sql::PrintNames {
 public:
  sql::PrintedColumn Column(const sql::ColumnReference& column) const override {
    return {"", "", column.column};
  }
};

}  // namespace

std::string UnqualifiedText(const sql::Expression& expression, std::string_view charset) {
  const UnqualifiedNames names;
  return sql::PrintExpression(
      expression, {.names = &names, .string_introducer = charset, .cast_charset = charset});
}

void CheckNameLength(std::string_view name) {
  if (types::CharLength(types::kUtf8mb4Charset, name) > kMaxNameChars)
    throw MakeError(ErrorCode::kTooLongIdent, name);
}

std::string TruncateComment(SessionContext& session, std::string_view comment, CommentTarget of,
                            std::string_view name) {
  constexpr std::pair<ErrorCode, size_t> kLimits[] = {{ErrorCode::kTooLongTableComment, 2048},
                                                      {ErrorCode::kTooLongFieldComment, 1024},
                                                      {ErrorCode::kTooLongIndexComment, 1024}};
  const auto& [code, max_chars] = kLimits[static_cast<size_t>(of)];
  if (types::CharLength(types::kUtf8mb4Charset, comment) <= max_chars) return std::string(comment);
  if ((session.sql_mode() & types::kSqlModeStrict) != 0) throw MakeError(code, name, max_chars);
  session.diagnostics().Warn(code, name, max_chars);
  return std::string(
      comment.substr(0, types::PrefixBytes(types::kUtf8mb4Charset, comment, max_chars)));
}

void CheckColumnName(std::string_view name) {
  if (name.empty() || name.back() == ' ') throw MakeError(ErrorCode::kWrongColumnName, name);
  CheckNameLength(name);
}

void CheckTableName(std::string_view name) {
  CheckNameLength(name);
  if (name.empty() || name.back() == ' ' || name.contains('\0')) {
    throw MakeError(ErrorCode::kWrongTableName, name);
  }
}

std::string StoredText(SessionContext& session, const sql::Expression& expression) {
  const types::Charset& connection = *session.connection_collation()->charset;
  const types::Collation* client_collation = session.client_collation();
  const types::Charset& client =
      client_collation == nullptr ? types::kUtf8mb4Charset : *client_collation->charset;
  std::string text = UnqualifiedText(expression, connection.name);
  if ((client.IsUtf8() && connection.IsUtf8()) || types::IsAscii(text)) return text;
  Arena arena;
  text = WithOwnBytes(expression, client, connection);
  return UnqualifiedText(*sql::ParseExpression(text, {}, &arena), connection.name);
}

void SetColumnDefault(SessionContext& session, const sql::Expression* value, bool is_expression,
                      ColumnDef* column) {
  column->default_literal.reset();
  column->default_expression.reset();
  column->default_dropped = value == nullptr;
  if (value == nullptr) return;
  if (IsNow(value) && !is_expression) {
    column->default_expression = NowText(*value, *column, ErrorCode::kInvalidDefault);
    return;
  }
  const bool large = types::IsLargeObject(column->type) || column->type.id == TypeId::kJson;
  if (is_expression) {
    column->default_expression = StoredText(session, *value);
    return;
  }
  if (IsNullLiteral(value)) {
    if (!column->type.nullable) throw MakeError(ErrorCode::kInvalidDefault, column->name);
    return;
  }
  if (large) throw MakeError(ErrorCode::kBlobCantHaveDefault, column->name);
  column->default_literal = CanonicalDefault(session, *value, *column);
}

ColumnDef BuildColumn(SessionContext& session, const sql::ColumnDefinition& syntax,
                      const types::Collation* table_collation) {
  CheckColumnName(syntax.name);
  if (syntax.engine_attribute.data() != nullptr)
    throw MakeError(ErrorCode::kEngineAttributeNotSupported);
  // InnoDB reserves these names, so a table that used them could not be restored to MySQL.
  for (const std::string_view reserved : {"DB_ROW_ID", "DB_TRX_ID", "DB_ROLL_PTR"})
    if (EqualNames(syntax.name, reserved))
      throw MakeError(ErrorCode::kWrongColumnName, syntax.name);
  ColumnDef column;
  column.name = syntax.name;
  const bool strict = (session.sql_mode() & types::kSqlModeStrict) != 0;
  sql::TypeSyntax type_syntax = syntax.type;
  type_syntax.collation =
      CollationOrUtf8mb4Default(session, type_syntax.charset, type_syntax.collation);
  column.type = catalog::BuildType(
      type_syntax, {syntax.name, table_collation, strict ? nullptr : &session.diagnostics()});
  column.comment = TruncateComment(session, syntax.comment, CommentTarget::kColumn, syntax.name);
  column.invisible = syntax.invisible;
  column.column_format = NormalizeOptionKeyword(syntax.column_format);
  column.storage = NormalizeOptionKeyword(syntax.storage);
  column.secondary_engine_attribute = NormalizeEngineAttribute(syntax.secondary_engine_attribute);
  column.collation_specified = !syntax.type.charset.empty() || !syntax.type.collation.empty();
  if (syntax.has_srid) SetColumnSrid(session, syntax.srid, &column);
  const bool serial = syntax.type.keyword == sql::TypeKeyword::kSerial;
  const bool primary = syntax.key == sql::ColumnKey::kPrimary || syntax.key == sql::ColumnKey::kKey;
  const bool takes_nulls = syntax.auto_increment || HasImplicitAttributes(session, column)
                               ? syntax.nullable == sql::YesNo::kYes
                               : syntax.nullable != sql::YesNo::kNo;
  column.type.nullable = takes_nulls && !primary;
  column.auto_increment = syntax.auto_increment || serial;
  if (column.auto_increment && syntax.generated == sql::GeneratedKind::kNone)
    CheckAutoIncrementColumn(session, column, syntax);
  if (syntax.generated != sql::GeneratedKind::kNone) {
    RejectValueAttributes(syntax);
    column.generated = StoredText(session, *syntax.generated_as);
    column.generated_stored = syntax.generated == sql::GeneratedKind::kStored;
  }
  // An AUTO_INCREMENT column can only have DEFAULT NULL here, which means no default.
  if (syntax.default_value != nullptr && !column.auto_increment &&
      !ApplyEmptyLargeDefault(session, syntax, &column))
    SetColumnDefault(session, syntax.default_value, syntax.default_is_expression, &column);
  if (syntax.on_update != nullptr)
    column.on_update = NowText(*syntax.on_update, column, ErrorCode::kInvalidOnUpdate);
  return column;
}

bool IsDeclaredNullable(const sql::ColumnDefinition& syntax) {
  return syntax.nullable == sql::YesNo::kYes ||
         (!syntax.default_is_expression && IsNullLiteral(syntax.default_value));
}

void TableBuilder::UseDefaultEngine() {
  Arena arena;
  types::DataType type;
  const types::Value name = session_.SystemVariable(
      table_.temporary ? "default_tmp_storage_engine" : "default_storage_engine",
      plan::VariableScope::kSession, &type, &arena);
  if (name.is_string()) table_.engine = name.bytes();
}

void TableBuilder::SetEngine(std::string_view written) {
  const catalog::StorageEngine* known = catalog::FindStorageEngine(written);
  if (known == nullptr) {
    if ((session_.sql_mode() & types::kSqlModeNoEngineSubstitution) != 0)
      throw MakeError(ErrorCode::kUnknownStorageEngine, written);
    session_.diagnostics().Warn(ErrorCode::kUnknownStorageEngine, written);
    if (table_.id == TableId())
      session_.diagnostics().Warn(ErrorCode::kWarnUsingOtherHandler, table_.engine, table_.name);
    return;
  }
  table_.engine = known->in_table;
  table_.merge.active = table_.engine == "MRG_MyISAM";
  // Every table is stored in the volume, whichever engine it names.
  if (!SupportsForeignKeys() && !table_.merge.active)
    session_.diagnostics().Warn(ErrorCode::kWarnUsingOtherHandler, "InnoDB", table_.name);
}

void TableBuilder::SetCollation(std::string_view charset, std::string_view collation) {
  const types::Collation* named = catalog::ResolveCollation(
      charset, CollationOrUtf8mb4Default(session_, charset, collation), table_.collation);
  if (!std::exchange(collation_set_, true)) {
    table_.collation = named;
    return;
  }
  const types::Charset& before = *table_.collation->charset;
  if (!charset.empty() && named->charset != &before) {
    throw MakeError(ErrorCode::kConflictingDeclarations, "CHARACTER SET ", before.name,
                    "CHARACTER SET ", named->charset->name);
  }
  table_.collation =
      catalog::ResolveCollation(collation.empty() ? "" : before.name, collation, table_.collation);
}

void TableBuilder::ApplyOption(const sql::TableOption& option) {
  using Kind = sql::TableOptionKind;
  switch (option.kind) {
    case Kind::kEngine:
      return SetEngine(option.text);
    case Kind::kAutoIncrement:
      table_.initial_auto_increment = std::max<uint64_t>(option.integer, 1);
      return;
    case Kind::kComment:
      table_.comment = TruncateComment(session_, option.text, CommentTarget::kTable, table_.name);
      return;
    case Kind::kRowFormat:
      table_.row_format = option.text;
      std::transform(table_.row_format.begin(), table_.row_format.end(), table_.row_format.begin(),
                     [](unsigned char c) { return std::toupper(c); });
      if (table_.row_format == "DEFAULT") table_.row_format.clear();
      return;
    case Kind::kCharset:
      if (!option.is_default) SetCollation(option.text, "");
      return;
    case Kind::kCollation:
      return SetCollation("", option.text);
    case Kind::kTablespace:
      table_.tablespace = option.text;
      return;
    case Kind::kUnionTables:
      table_.merge.tables.clear();
      for (const sql::TableName& name : option.tables)
        table_.merge.tables.emplace_back(name.schema.empty() ? table_.schema : name.schema,
                                         name.table);
      return RequireMergePrivileges(session_, table_);
    case Kind::kInsertMethod:
      table_.merge.insert = EqualNames(option.text, "FIRST")  ? catalog::MergeInsert::kFirst
                            : EqualNames(option.text, "LAST") ? catalog::MergeInsert::kLast
                                                              : catalog::MergeInsert::kRefused;
      return;
    case Kind::kStorage:
      table_.storage = NormalizeOptionKeyword(option.text);
      return;
    case Kind::kSecondaryEngineAttribute:
      table_.secondary_engine_attribute = NormalizeEngineAttribute(option.text);
      return;
    case Kind::kEncryption:
      return SetTableEncryption(session_, option.text, &table_);
    case Kind::kEngineAttribute:
      throw MakeError(ErrorCode::kEngineAttributeNotSupported);
    case Kind::kStartTransaction:  // The table would survive a ROLLBACK.
      throw MakeError(ErrorCode::kNotSupportedYet, "CREATE TABLE ... START TRANSACTION");
    default:  // Options for file placement and CONNECTION are ignored.
      return StoreTableOption(option, &table_.create_options);
  }
}

}  // namespace sixfold::exec
