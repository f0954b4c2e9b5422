// Generates the output of SHOW CREATE TABLE, VIEW and DATABASE as MySQL 8.0 prints it.
#include "core/base/arena.h"
#include "core/base/bytes.h"
#include "core/engine/catalog/definitions.h"
#include "core/engine/catalog/generated_key.h"
#include "core/engine/catalog/literal_default.h"
#include "core/engine/exec/ddl.h"
#include "core/engine/exec/ddl/show_create/show_partitions.h"
#include "core/engine/sql/parser.h"
#include "core/engine/sql/printer.h"
#include "core/engine/types/geometry/column_type.h"
#include "core/engine/types/metadata.h"
#include "core/engine/types/sql_mode.h"
#include "core/engine/types/text/collation.h"

namespace sixfold::exec {
namespace {

using catalog::ColumnDef;
using catalog::IndexDef;
using catalog::IndexKind;
using catalog::ReferentialAction;
using catalog::TableDef;
using types::TypeId;

sql::NameQuoting QuotingOf(ShowStyle style) {
  return {(style.sql_mode & types::kSqlModeAnsiQuotes) != 0 ? '"' : '`', style.always_quoted};
}

/// Returns true in ANSI mode, which omits MySQL-specific options for portability.
bool OmitsMysqlOptions(ShowStyle style) { return (style.sql_mode & types::kSqlModeAnsi) != 0; }

class TableText {
 public:
  TableText(const TableDef& table, uint64_t next_auto_increment, ShowStyle style)
      : table_(table),
        next_auto_increment_(next_auto_increment),
        style_(style),
        hides_key_(!style.shows_generated_key && catalog::HasGeneratedPrimaryKey(table)) {}

  std::string Print() {
    out_ = table_.temporary ? "CREATE TEMPORARY TABLE " : "CREATE TABLE ";
    Name(table_.name);
    out_ += " (\n";
    for (const ColumnDef& column : std::span(table_.columns).subspan(hides_key_ ? 1 : 0)) {
      if (!column.hidden) Item([&] { Column(column); });
    }
    for (const IndexDef& index : table_.indexes) {
      if ((table_.implicit_row_id || hides_key_) && &index == &table_.indexes.front()) continue;
      Item([&] { Index(index); });
    }
    for (const auto& foreign_key : table_.foreign_keys) Item([&] { ForeignKey(foreign_key); });
    for (const auto& check : table_.checks) Item([&] { Check(check); });
    out_ += "\n)";
    if (!OmitsMysqlOptions(style_)) Options();
    if (table_.partitioning.active()) {
      out_ += "\n" + PartitioningText(table_);
    } else if (!table_.partition_text.empty()) {
      out_ += fmt::format("\n/*!50100 {} */", table_.partition_text);
    }
    return std::move(out_);
  }

 private:
  template <typename Body>
  void Item(Body body) {
    if (!first_) out_ += ",\n";
    first_ = false;
    out_ += "  ";
    body();
  }

  void Name(std::string_view name) { sql::AppendIdentifier(&out_, name, QuotingOf(style_)); }

  void Text(std::string_view text) { out_ += types::QuotedText(text); }

  /// Appends SECONDARY_ENGINE_ATTRIBUTE if it is set. `between` separates the name from the value.
  void SecondaryAttribute(std::string_view json, char between) {
    if (json.empty()) return;
    out_ += fmt::format(" /*!80021 SECONDARY_ENGINE_ATTRIBUTE{}{} */", between,
                        types::QuotedText(json));
  }

  void Charset(const ColumnDef& column) {
    const types::Collation* collation = column.type.collation;
    const TypeId id = column.type.id;
    const bool text = (id >= TypeId::kChar && id <= TypeId::kLongText) || id == TypeId::kEnum ||
                      id == TypeId::kSet;
    if (!text || collation == nullptr) return;
    const bool differs = table_.collation == nullptr || collation->id != table_.collation->id;
    if (differs || column.collation_specified)
      out_ += fmt::format(" CHARACTER SET {}", collation->charset->name);
    // Always name a utf8mb4 collation, because older servers have a different default for it.
    const bool new_default = differs && std::string_view(collation->charset->name) == "utf8mb4";
    if (!collation->is_default || new_default || column.collation_specified)
      out_ += fmt::format(" COLLATE {}", collation->name);
  }

  void Default(const ColumnDef& column) {
    if (column.generated || column.auto_increment) return;
    if (column.default_expression) {
      const bool now = column.default_expression->starts_with("CURRENT_TIMESTAMP");
      out_ += now ? fmt::format(" DEFAULT {}", *column.default_expression)
                  : fmt::format(" DEFAULT ({})", *column.default_expression);
    } else if (column.default_literal) {
      if (types::IsLargeObject(column.type) && column.default_literal->empty()) return;
      out_ += " DEFAULT ";
      if (column.type.id == TypeId::kBit) {
        out_ += *column.default_literal;
      } else if (types::WellFormedBytes(types::kUtf8mb4Charset, *column.default_literal) <
                 column.default_literal->size()) {
        out_ += "0x" + ToUpperHex(*column.default_literal);  // The bytes are not valid UTF-8.
      } else {
        Text(catalog::DefaultInTimeZone(
            column, style_.time_zone != nullptr ? *style_.time_zone : types::TimeZone::System()));
      }
    } else if (column.defaults_to_null() &&
               (!types::IsLargeObject(column.type) || column.type.id == TypeId::kJson ||
                column.type.id == TypeId::kGeometry)) {
      out_ += " DEFAULT NULL";
    }
    if (column.on_update) out_ += fmt::format(" ON UPDATE {}", *column.on_update);
  }

  void Column(const ColumnDef& column) {
    Name(column.name);
    out_ += ' ';
    out_ += types::ColumnTypeText(column.type);
    Charset(column);
    if (column.generated) {
      out_ += fmt::format(" GENERATED ALWAYS AS ({}) {}", *column.generated,
                          column.generated_stored ? "STORED" : "VIRTUAL");
    }
    if (!column.type.nullable)
      out_ += " NOT NULL";
    else if (column.type.id == TypeId::kTimestamp)
      out_ += " NULL";
    if (column.type.id == TypeId::kGeometry) {
      if (const auto srid = geometry::SridOf(column.type))
        out_ += fmt::format(" /*!80003 SRID {} */", *srid);
    }
    if (!column.storage.empty()) out_ += fmt::format(" /*!50606 STORAGE {} */", column.storage);
    if (!column.column_format.empty())
      out_ += fmt::format(" /*!50606 COLUMN_FORMAT {} */", column.column_format);
    Default(column);
    if (column.auto_increment) out_ += " AUTO_INCREMENT";
    if (column.invisible) out_ += " /*!80023 INVISIBLE */";
    if (!column.comment.empty()) {
      out_ += " COMMENT ";
      Text(column.comment);
    }
    SecondaryAttribute(column.secondary_engine_attribute, ' ');
  }

  void Index(const IndexDef& index) {
    switch (index.kind) {
      case IndexKind::kPrimary:
        out_ += "PRIMARY KEY";
        break;
      case IndexKind::kUnique:
        out_ += "UNIQUE KEY ";
        break;
      case IndexKind::kSecondary:
        out_ += "KEY ";
        break;
      case IndexKind::kUnbuiltFulltext:
      case IndexKind::kFulltext:
        out_ += "FULLTEXT KEY ";
        break;
      case IndexKind::kUnbuiltSpatial:
      case IndexKind::kSpatial:
        out_ += "SPATIAL KEY ";
        break;
    }
    if (index.kind != IndexKind::kPrimary) Name(index.name);
    out_ += " (";
    for (size_t i = 0; i < index.parts.size(); ++i) {
      if (i != 0) out_ += ',';
      const catalog::KeyPart& part = index.parts[i];
      const ColumnDef& column = table_.columns[part.column];
      if (column.hidden) {
        out_ += fmt::format("({})", *column.generated);
      } else {
        Name(column.name);
      }
      if (part.prefix_length != 0 && index.stored())
        out_ += fmt::format("({})", part.prefix_length);
      if (part.descending) out_ += " DESC";
    }
    out_ += ')';
    if (index.words.ngrams) {
      out_ += " /*!50100 WITH PARSER ";
      Name("ngram");
      out_ += " */ ";
    }
    if (index.btree_specified) out_ += " USING BTREE";
    if (!index.comment.empty()) {
      out_ += " COMMENT ";
      Text(index.comment);
    }
    if (!index.visible) out_ += " /*!80000 INVISIBLE */";
    SecondaryAttribute(index.secondary_engine_attribute, ' ');
  }

  void Action(const char* event, ReferentialAction action) {
    switch (action) {
      case ReferentialAction::kNoAction:
        return;
      case ReferentialAction::kRestrict:
        out_ += fmt::format(" ON {} RESTRICT", event);
        return;
      case ReferentialAction::kCascade:
        out_ += fmt::format(" ON {} CASCADE", event);
        return;
      case ReferentialAction::kSetNull:
        out_ += fmt::format(" ON {} SET NULL", event);
        return;
      case ReferentialAction::kSetDefault:
        out_ += fmt::format(" ON {} SET DEFAULT", event);
        return;
    }
  }

  void ForeignKey(const catalog::ForeignKeyDef& key) {
    out_ += "CONSTRAINT ";
    Name(key.name);
    out_ += " FOREIGN KEY (";
    for (size_t i = 0; i < key.columns.size(); ++i) {
      if (i != 0) out_ += ", ";
      Name(table_.columns[key.columns[i]].name);
    }
    out_ += ") REFERENCES ";
    if (key.parent_schema != table_.schema) {
      Name(key.parent_schema);
      out_ += '.';
    }
    Name(key.parent_table);
    out_ += " (";
    for (size_t i = 0; i < key.parent_columns.size(); ++i) {
      if (i != 0) out_ += ", ";
      Name(key.parent_columns[i]);
    }
    out_ += ')';
    Action("DELETE", key.on_delete);
    Action("UPDATE", key.on_update);
  }

  void Check(const catalog::CheckDef& check) {
    out_ += "CONSTRAINT ";
    Name(check.name);
    out_ += fmt::format(" CHECK ({})", check.expression);
    if (!check.enforced) out_ += " /*!80016 NOT ENFORCED */";
  }

  void Placement() {
    if (table_.tablespace.empty() && table_.storage.empty()) return;
    out_ += " /*!50100";
    if (!table_.tablespace.empty()) {
      out_ += " TABLESPACE ";
      Name(table_.tablespace);
    }
    if (!table_.storage.empty()) out_ += " STORAGE " + table_.storage;
    out_ += " */";
  }

  void Options() {
    Placement();
    if (!table_.engine.empty()) out_ += fmt::format(" ENGINE={}", table_.engine);
    if (next_auto_increment_ > 1 && !hides_key_)
      out_ += fmt::format(" AUTO_INCREMENT={}", next_auto_increment_);
    const types::Collation& collation = *table_.collation;
    out_ += fmt::format(" DEFAULT CHARSET={}", collation.charset->name);
    if (!collation.is_default || std::string_view(collation.charset->name) == "utf8mb4") {
      out_ += fmt::format(" COLLATE={}", collation.name);
    }
    // MySQL prints ROW_FORMAT just before KEY_BLOCK_SIZE and ENCRYPTION.
    const std::string& options = table_.create_options;
    const size_t block_size =
        std::min({options.find("KEY_BLOCK_SIZE"), options.find("ENCRYPTION"), options.size()});
    if (block_size > 0) out_ += " " + options.substr(0, block_size);
    if (out_.back() == ' ') out_.pop_back();
    if (!table_.row_format.empty()) out_ += fmt::format(" ROW_FORMAT={}", table_.row_format);
    if (block_size < options.size()) out_ += " " + options.substr(block_size);
    if (!table_.comment.empty()) {
      out_ += " COMMENT=";
      Text(table_.comment);
    }
    SecondaryAttribute(table_.secondary_engine_attribute, '=');
    if (table_.merge.active) Merge();
  }

  void Merge() {
    if (table_.merge.insert != catalog::MergeInsert::kRefused) {
      out_ += table_.merge.insert == catalog::MergeInsert::kFirst ? " INSERT_METHOD=FIRST"
                                                                  : " INSERT_METHOD=LAST";
    }
    if (table_.merge.tables.empty()) return;
    out_ += " UNION=(";
    for (const auto& [schema, name] : table_.merge.tables) {
      if (out_.back() != '(') out_ += ',';
      if (schema != table_.schema) {
        Name(schema);
        out_ += '.';
      }
      Name(name);
    }
    out_ += ')';
  }

  const TableDef& table_;
  uint64_t next_auto_increment_;
  ShowStyle style_;
  bool hides_key_;
  std::string out_;
  bool first_ = true;
};

/// Prints names without the given schema, and records whether any table is in another schema.
class NamesWithin final : public sql::PrintNames {
 public:
  explicit NamesWithin(std::string_view schema) : schema_(schema) {}

  sql::PrintedColumn Column(const sql::ColumnReference& column) const override {
    return {column.schema == schema_ ? std::string_view() : column.schema, column.table,
            column.column};
  }
  sql::TableName Table(const sql::BaseTable& table) const override {
    if (table.name.schema == schema_) return {{}, table.name.table};
    if (!table.name.schema.empty()) others_ = true;
    return table.name;
  }
  bool others() const { return others_; }

 private:
  std::string_view schema_;
  mutable bool others_ = false;
};

std::string ViewBody(const catalog::ViewDef& view, const sql::QueryExpression& query, bool within,
                     sql::NameQuoting quoting) {
  if (within) {
    const NamesWithin names(view.schema);
    std::string text = sql::PrintQuery(query, {.names = &names, .quoting = quoting});
    if (!names.others()) return text;
  }
  return quoting == sql::NameQuoting() ? view.select_text
                                       : sql::PrintQuery(query, {.quoting = quoting});
}

/// Returns the options between CREATE and VIEW.
std::string ViewOptions(const catalog::ViewDef& view, sql::NameQuoting quoting) {
  const size_t at = view.definer.rfind('@');
  const std::string host = at == std::string::npos ? "%" : view.definer.substr(at + 1);
  return fmt::format("ALGORITHM={} DEFINER={}@{} SQL SECURITY {} ", view.algorithm,
                     sql::PrintIdentifier(view.definer.substr(0, at), quoting),
                     sql::PrintIdentifier(host, quoting),
                     view.security_invoker ? "INVOKER" : "DEFINER");
}

/// Returns a column list such as " (`a`,`b`)", or an empty string if the view's column names equal
/// those of its query.
std::string ViewColumnList(const catalog::ViewDef& view, const sql::QueryExpression& query,
                           sql::NameQuoting quoting) {
  const sql::QueryBody* body = query.body;
  while (const auto* operation = sql::TryAs<sql::SetOperation>(body)) body = operation->left;
  std::vector<std::string> of_body;
  if (const auto* select = sql::TryAs<sql::QuerySpecification>(body)) {
    for (const sql::SelectItem& item : select->items) of_body.emplace_back(item.name);
  }
  if (of_body == view.column_names) return "";
  std::string columns;
  for (const std::string& name : view.column_names) {
    columns += (columns.empty() ? "" : ",") + sql::PrintIdentifier(name, quoting);
  }
  return fmt::format(" ({})", columns);
}

}  // namespace

std::string ShowCreateTable(const TableDef& table, uint64_t next_auto_increment, ShowStyle style) {
  return TableText(table, next_auto_increment, style).Print();
}

std::string ShowCreateView(const catalog::ViewDef& view, std::string_view current_schema,
                           ShowStyle style) {
  Arena arena;
  const sql::QueryExpression& query = *sql::ParseQuery(view.select_text, {}, &arena);
  const sql::NameQuoting quoting = QuotingOf(style);
  const bool here = current_schema == view.schema;
  std::string text = fmt::format(
      "CREATE {}VIEW {}{}{} AS {}", OmitsMysqlOptions(style) ? "" : ViewOptions(view, quoting),
      here ? "" : sql::PrintIdentifier(view.schema, quoting) + ".",
      sql::PrintIdentifier(view.name, quoting), ViewColumnList(view, query, quoting),
      ViewBody(view, query, here, quoting));
  if (!view.check_option.empty()) text += fmt::format(" WITH {} CHECK OPTION", view.check_option);
  return text;
}

std::string ShowCreateSchema(const catalog::SchemaDef& schema, bool if_not_exists,
                             ShowStyle style) {
  const types::Collation& collation = *schema.collation;
  std::string text =
      fmt::format("CREATE DATABASE {}{} /*!40100 DEFAULT CHARACTER SET {}",
                  if_not_exists ? "/*!32312 IF NOT EXISTS*/ " : "",
                  sql::PrintIdentifier(schema.name, QuotingOf(style)), collation.charset->name);
  if (!collation.is_default || std::string_view(collation.charset->name) == "utf8mb4") {
    text += fmt::format(" COLLATE {}", collation.name);
  }
  return text +
         fmt::format(" */ /*!80016 DEFAULT ENCRYPTION='{}' */", schema.encrypted ? 'Y' : 'N') +
         (schema.read_only ? " /* READ ONLY = 1 */" : "");
}

}  // namespace sixfold::exec
