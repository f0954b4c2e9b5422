#include "core/engine/exec/select_file.h"

#include <absl/functional/function_ref.h>

#include <array>
#include <optional>

#include "core/engine/exec/file_format.h"
#include "core/engine/exec/functions/registry.h"
#include "core/engine/exec/operators/cursor.h"
#include "core/engine/exec/server_files.h"
#include "core/engine/plan/bind/binder.h"
#include "core/engine/plan/services/object_storage.h"
#include "core/engine/plan/session_context.h"
#include "core/engine/types/error/diagnostics.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"
#include "core/engine/types/format.h"
#include "core/engine/types/text/charset.h"
#include "core/engine/types/text/collation.h"

namespace sixfold::exec {

namespace {

/// Formats fields so that LOAD DATA with the same FIELDS and LINES clauses can read them back.
class FieldFormatter {
 public:
  /// `charset` is the character set of the file. If it is null, each column uses its own.
  /// If `csv` is true and there is no escape character, quotes are doubled, as in RFC 4180.
  FieldFormatter(const sql::FileFormat& format, const types::Charset* charset, bool csv)
      : format_(format), charset_(charset), doubles_quotes_(csv && format.fields_escaped.empty()) {
    special_[0] = true;
    for (const std::string_view mark : {format.fields_terminated, format.lines_terminated,
                                        format.fields_enclosed, format.fields_escaped}) {
      if (!mark.empty()) special_[static_cast<uint8_t>(mark.front())] = true;
    }
  }

  void BeginRow(std::string* out) const { out->append(format_.lines_starting); }
  void EndRow(std::string* out) const {
    out->append(format_.lines_terminated.empty() ? format_.fields_terminated
                                                 : format_.lines_terminated);
  }

  /// Appends one field to `out`. A null `text` stands for SQL NULL.
  void Append(const std::string* text, const types::DataType& type, bool first,
              std::string* out) const {
    if (!first) out->append(format_.fields_terminated);
    if (HasFixedRows(format_) && !types::IsLargeObject(type) && type.id != types::TypeId::kJson &&
        type.id != types::TypeId::kGeometry) {
      const std::string_view shown = text == nullptr ? std::string_view() : *text;
      AppendEscaped(shown, type, /*enclosed=*/false, out);
      out->append(std::max(FixedWidthOf(type), shown.size()) - shown.size(), ' ');
      return;
    }
    if (text == nullptr) {
      out->append(format_.fields_escaped.empty() ? "NULL" : format_.fields_escaped);
      if (!format_.fields_escaped.empty()) out->push_back('N');
      return;
    }
    // The bytes of a BIT value can look like delimiters, which only quotes protect in CSV.
    const bool is_number = type.IsNumeric() && !(doubles_quotes_ && type.id == types::TypeId::kBit);
    const bool enclosed =
        !format_.fields_enclosed.empty() && (!is_number || !format_.optionally_enclosed);
    if (enclosed) out->append(format_.fields_enclosed);
    AppendEscaped(*text, type, enclosed, out);
    if (enclosed) out->append(format_.fields_enclosed);
  }

 private:
  void AppendEscaped(std::string_view text, const types::DataType& type, bool enclosed,
                     std::string* out) const {
    const types::Charset* charset =
        type.collation == nullptr ? &types::kBinaryCharset : type.collation->charset;
    if (charset_ != nullptr && charset != &types::kBinaryCharset) charset = charset_;
    for (size_t bytes = 0; !text.empty(); text.remove_prefix(bytes)) {
      bytes = OrdinaryBytes(text, *charset);
      if (bytes > 0) {
        out->append(text.substr(0, bytes));
        continue;
      }
      bytes = AtomicCharacterBytes(*charset, text);
      if (bytes == 1 && !format_.fields_escaped.empty() && NeedsEscape(text[0], enclosed)) {
        out->append(format_.fields_escaped).push_back(text[0] == '\0' ? '0' : text[0]);
      } else if (bytes == 1 && doubles_quotes_ && Begins(format_.fields_enclosed, text[0])) {
        out->append(2, text[0]);
      } else {
        out->append(text.substr(0, bytes));
      }
    }
  }
  /// Returns the number of bytes at the start of `text` that can be copied without examination.
  size_t OrdinaryBytes(std::string_view text, const types::Charset& charset) const {
    if (charset.kind == types::CharsetKind::kMultiByte) return 0;
    const char* const end = text.data() + text.size();
    const char* at = text.data();
    for (const bool* special = special_.data(); at != end && !special[static_cast<uint8_t>(*at)];)
      ++at;
    return static_cast<size_t>(at - text.data());
  }
  static bool Begins(std::string_view mark, char c) { return !mark.empty() && mark[0] == c; }
  bool NeedsEscape(char c, bool enclosed) const {
    if (c == '\0' || Begins(format_.fields_escaped, c)) return true;
    if (enclosed) return Begins(format_.fields_enclosed, c);
    return Begins(format_.fields_terminated, c) || Begins(format_.lines_terminated, c);
  }

  const sql::FileFormat& format_;
  const types::Charset* charset_;
  const bool doubles_quotes_;
  std::array<bool, 256> special_ = {};  // True for each byte that may need an escape.
};

class SelectIntoFilePlan final : public Plan {
 public:
  const PlanNode* root() const override { return query_->root; }

  StatementResult Run(Execution& execution, ResultSink&) const override {
    if (s3_) return ExportToS3(execution);
    ServerFileWriter file(ServerFilePath(execution.session(), path_), path_);
    StatementResult result = WriteRows(execution, [&](std::string_view row) { file.Write(row); });
    if (dump_ && result.affected_rows == 0)
      execution.environment().diagnostics().Warn(ErrorCode::kSpFetchNoData);
    file.Finish();
    return result;
  }

  std::shared_ptr<BoundQuery> query_;
  std::string path_;
  sql::FileFormat format_;
  const types::Charset* charset_ = nullptr;  // If null, each column uses its own character set.
  bool dump_ = false;  // True for INTO DUMPFILE, which writes one row without formatting.
  std::optional<sql::S3OutfileOptions> s3_;

 private:
  FieldFormatter NewFormatter() const { return {format_, charset_, s3_ && s3_->csv}; }

  StatementResult ExportToS3(Execution& execution) const {
    plan::ObjectStorage* storage = execution.session().object_storage();
    if (storage == nullptr) throw MakeError(ErrorCode::kNotSupportedYet, "INTO OUTFILE S3");
    const std::unique_ptr<plan::ObjectExport> objects =
        storage->BeginExport(path_, {.header = s3_->header ? FormatHeader(execution) : "",
                                     .manifest = s3_->manifest,
                                     .overwrite = s3_->overwrite});
    StatementResult result =
        WriteRows(execution, [&](std::string_view row) { objects->WriteRow(row); });
    objects->Finish();
    return result;
  }

  StatementResult WriteRows(Execution& execution,
                            absl::FunctionRef<void(std::string_view)> write) const {
    auto cursor = NewCursor(*query_->root, execution);
    cursor->Open(nullptr);
    const FieldFormatter formatter = NewFormatter();
    StatementResult result;
    while (RowBatch* batch = cursor->Next()) {
      execution.environment().CheckInterrupted();
      if (dump_ && result.affected_rows + batch->rows() > 1)
        throw MakeError(ErrorCode::kTooManyRows);
      for (uint32_t row = 0; row < batch->rows(); row++)
        write(FormatRow(formatter, *batch, row, execution));
      result.affected_rows += batch->rows();
    }
    return result;
  }

  /// Returns a line with the names of the columns.
  std::string FormatHeader(Execution& execution) const {
    const FieldFormatter formatter = NewFormatter();
    types::DataType type;
    type.id = types::TypeId::kVarchar;
    type.collation = &types::kUtf8mb4Collation;
    std::string line;
    formatter.BeginRow(&line);
    for (size_t c = 0; c < query_->columns.size(); c++) {
      std::string name;
      AppendField(Value::String(query_->columns[c].info.name), type, execution, &name);
      formatter.Append(&name, type, c == 0, &line);
    }
    formatter.EndRow(&line);
    return line;
  }

  std::string FormatRow(const FieldFormatter& formatter, const RowBatch& batch, uint32_t row,
                        Execution& execution) const {
    std::string line, text;
    if (!dump_) formatter.BeginRow(&line);
    for (uint32_t c = 0; c < query_->columns.size(); c++) {
      const Value& value = batch.at(c, row);
      const types::DataType& type = query_->columns[c].type;
      text.clear();
      if (!value.is_null()) AppendField(value, type, execution, &text);
      if (dump_) {
        line += text;
      } else {
        formatter.Append(value.is_null() ? nullptr : &text, type, c == 0, &line);
      }
    }
    if (!dump_) formatter.EndRow(&line);
    return line;
  }

  void AppendField(const Value& value, const types::DataType& type, Execution& execution,
                   std::string* text) const {
    Arena scratch;
    const types::ConversionContext conversion = execution.Conversion(&scratch);
    types::AppendText(value, type, *conversion.time_zone, text);
    const types::Charset* from = type.collation == nullptr ? nullptr : type.collation->charset;
    if (charset_ == nullptr || from == nullptr || from == charset_ || type.collation->IsBinary())
      return;
    std::string converted;
    types::ConvertCharset(*text, *from, *charset_, &converted);
    *text = std::move(converted);
  }
};

}  // namespace

std::unique_ptr<Plan> PlanSelectIntoFile(SessionContext& session, const sql::QueryExpression& query,
                                         std::string_view text,
                                         const plan::KnownParameters& known) {
  auto plan = std::make_unique<SelectIntoFilePlan>();
  Binder binder(session, BuiltinFunctions(), plan->memory, known, text);
  plan->query_ = binder.queries().BindTopQuery(query);
  plan->path_ = std::string(query.into.file);
  plan->format_ = query.into.format;
  plan->dump_ = query.into.kind == sql::IntoKind::kDumpfile;
  if (query.into.s3 != nullptr) {
    plan->s3_ = *query.into.s3;
    sql::FileFormat& format = plan->format_;
    // A quote that is also the escape character escapes only itself, as LOAD DATA expects.
    if (plan->s3_->csv && format.fields_escaped == format.fields_enclosed)
      format.fields_escaped = {};
  }
  if (!query.into.charset.empty()) {
    plan->charset_ = types::FindCharset(query.into.charset);
    if (plan->charset_ == nullptr)
      throw MakeError(ErrorCode::kUnknownCharacterSet, std::string(query.into.charset));
  }
  return plan;
}

}  // namespace sixfold::exec
