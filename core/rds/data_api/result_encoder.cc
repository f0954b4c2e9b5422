#include "core/rds/data_api/result_encoder.h"

#include <absl/strings/escaping.h>

#include <charconv>

#include "core/base/json_text.h"
#include "core/rds/data_api/data_api_errors.h"

namespace sixfold::rds {
namespace {

constexpr size_t kMaxRecordsBytes = 1 << 20;
constexpr size_t kMaxFormattedRecordsBytes = 10 << 20;

/// Returns true if the parameter has the value `other`, and false if it is absent or `standard`.
bool SelectsOther(const Parameters& parameters, std::string_view name, const std::string& standard,
                  std::string_view other) {
  const std::string value = parameters.Text(name).value_or(standard);
  if (value != standard && value != other)
    throw AwsError(kBadRequest, "The parameter {} must be {} or {}.", name, standard, other);
  return value == other;
}

template <typename Number>
std::optional<Number> ResultNumber(std::string_view text) {
  Number number{};
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
  if (error != std::errc() || end != text.data() + text.size()) return std::nullopt;
  return number;
}

}  // namespace

ResultOptions ParseResultOptions(const Parameters& parameters) {
  const Parameters types =
      parameters.Structure("resultSetOptions").value_or(Parameters(Json::object()));
  types.CheckSupported({"decimalReturnType", "longReturnType"});
  return {
      .as_json = SelectsOther(parameters, "formatRecordsAs", "NONE", "JSON"),
      .with_metadata = parameters.Bool("includeResultMetadata").value_or(false),
      .decimals_as_numbers = SelectsOther(types, "decimalReturnType", "STRING", "DOUBLE_OR_LONG"),
      .longs_as_strings = SelectsOther(types, "longReturnType", "LONG", "STRING")};
}

Json GeneratedFields(const UpdateResult& update) {
  const uint64_t id = update.generated_id;
  if (id == 0) return Json::array();
  if (id > INT64_MAX) return Json::array({Json{{"stringValue", std::to_string(id)}}});
  return Json::array({Json{{"longValue", id}}});
}

void ResultEncoder::Begin(std::vector<ResultColumn> columns) {
  columns_ = std::move(columns);
  for (const ResultColumn& column : columns_) kinds_.push_back(FieldKindOf(column));
}

std::pair<const char*, Json> ResultEncoder::Encode(size_t column,
                                                   std::optional<std::string_view> text) const {
  if (!text) return {"isNull", true};
  const FieldKind kind = kinds_[column];
  if (kind == FieldKind::kBoolean)  // A BIT(1) arrives as one byte.
    return {"booleanValue", *text != "0" && *text != std::string_view("\0", 1)};
  if (kind == FieldKind::kBlob)
    return {"blobValue", absl::Base64Escape({text->data(), text->size()})};
  const bool decimal = kind == FieldKind::kDecimal && options_.decimals_as_numbers;
  if (decimal || (kind == FieldKind::kLong && !options_.longs_as_strings))
    if (const auto number = ResultNumber<int64_t>(*text)) return {"longValue", *number};
  if (decimal || kind == FieldKind::kDouble)
    if (const auto number = ResultNumber<double>(*text)) return {"doubleValue", *number};
  return {"stringValue", *text};  // This includes a BIGINT UNSIGNED that no longValue can hold.
}

void ResultEncoder::Add(ResultRow row) {
  if (!exceeded_.empty()) return;
  size_t row_bytes = 0;
  for (const auto& value : row) row_bytes += value ? value->size() : 0;
  if (row_bytes > kMaxRowBytes) {
    exceeded_ = fmt::format("A row is larger than {} bytes.", kMaxRowBytes);
  } else if (options_.as_json) {
    AddFormattedRecord(row);
  } else {
    bytes_ += row_bytes + row.size();  // An empty value also takes space.
    AddRecord(row);
  }
}

void ResultEncoder::AddRecord(ResultRow row) {
  Json record = Json::array();
  for (size_t i = 0; i < row.size(); ++i) {
    auto [member, value] = Encode(i, row[i]);
    record.push_back(Json{{member, std::move(value)}});
  }
  records_.push_back(std::move(record));
  if (bytes_ > kMaxRecordsBytes) exceeded_ = "The result exceeds the size limit 1 MB.";
}

void ResultEncoder::AddFormattedRecord(ResultRow row) {
  Json record = Json::object();
  for (size_t i = 0; i < row.size(); ++i)
    record[columns_[i].label] = row[i] ? Encode(i, row[i]).second : Json();
  if (!formatted_.empty()) formatted_ += ',';
  formatted_ += FormatJsonLossy(record);
  if (formatted_.size() > kMaxFormattedRecordsBytes)
    exceeded_ = "The formatted records exceed the size limit 10 MB.";
}

Json ResultEncoder::Finish(const UpdateResult& update) {
  if (!exceeded_.empty())
    throw AwsError(kUnsupportedResult, "{} The statement was executed. Select less data.",
                   exceeded_);
  if (columns_.empty())
    return {{"numberOfRecordsUpdated", update.rows}, {"generatedFields", GeneratedFields(update)}};
  if (options_.as_json)
    return {{"numberOfRecordsUpdated", 0}, {"formattedRecords", "[" + formatted_ + "]"}};
  Json response{{"numberOfRecordsUpdated", 0}, {"records", std::move(records_)}};
  if (!options_.with_metadata) return response;
  for (const ResultColumn& column : columns_)
    response["columnMetadata"].push_back(ColumnMetadata(column));
  return response;
}

}  // namespace sixfold::rds
