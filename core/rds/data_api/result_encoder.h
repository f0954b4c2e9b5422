// ResultEncoder builds the response of ExecuteStatement from a result set. Its memory is bounded:
// once a limit is exceeded, it ignores the remaining rows.
#pragma once

#include <string>
#include <vector>

#include "core/rds/data_api/column_types.h"
#include "core/rds/data_api/database_connection.h"
#include "core/rds/protocol/parameters.h"

namespace sixfold::rds {

struct ResultOptions {
  bool as_json = false;
  bool with_metadata = false;
  bool decimals_as_numbers = false;
  bool longs_as_strings = false;
};

/// Reads `formatRecordsAs`, `includeResultMetadata` and `resultSetOptions`.
ResultOptions ParseResultOptions(const Parameters& parameters);

/// Returns the member `generatedFields` of a response.
Json GeneratedFields(const UpdateResult& update);

class ResultEncoder final : public ResultSink {
 public:
  explicit ResultEncoder(const ResultOptions& options) : options_(options) {}

  void Begin(std::vector<ResultColumn> columns) override;
  void Add(ResultRow row) override;
  /// Returns the response. Throws UnsupportedResultException if a limit was exceeded.
  Json Finish(const UpdateResult& update);

 private:
  /// Returns the name of the member of the shape Field, and its value.
  std::pair<const char*, Json> Encode(size_t column, std::optional<std::string_view> text) const;
  void AddRecord(ResultRow row);
  void AddFormattedRecord(ResultRow row);

  const ResultOptions options_;
  std::vector<ResultColumn> columns_;  // Empty if the statement has no result set.
  std::vector<FieldKind> kinds_;
  Json records_ = Json::array();
  std::string formatted_;  // The elements of `formattedRecords`, separated by commas.
  size_t bytes_ = 0;
  std::string exceeded_;  // Describes the limit that was exceeded.
};

}  // namespace sixfold::rds
