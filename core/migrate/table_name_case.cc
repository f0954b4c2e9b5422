#include "core/migrate/table_name_case.h"

#include <fmt/format.h>

#include "core/migrate/definitions.h"

namespace sixfold::migrate {
namespace {

bool HasLowerCaseNames(Connection& target) {
  return target.QueryValue("SELECT @@lower_case_table_names") == "1";
}

void RequireEmptyCluster(Connection& target, Report& report) {
  for (const auto& row : target.Query("SHOW DATABASES")) {
    if (IsSystemDatabase(row[0]) || ListObjects(target, row[0]).empty()) continue;
    return report.Error(fmt::format(
        "the source has lower_case_table_names=1, and the cluster cannot take that setting, "
        "because its database {} is not empty. Migrate into a new cluster, which you can create "
        "with `sixfoldctl cluster create`",
        QuoteName(row[0])));
  }
}

}  // namespace

void CheckTableNameCase(const SourceServer& source, Connection& target, Report& report) {
  const std::string wanted = source.Variable("lower_case_table_names");
  if (HasLowerCaseNames(target)) {
    if (wanted == "1") return;
    report.Error(fmt::format(
        "the source has lower_case_table_names={}, but the cluster has the value 1, which cannot "
        "be changed. Migrate into a cluster that was created without this parameter, or load a "
        "dump to convert the names to lower case",
        wanted));
  } else if (wanted == "1") {
    RequireEmptyCluster(target, report);
  } else if (wanted != "0") {
    report.Warning(fmt::format(
        "the source has lower_case_table_names={}, which Sixfold lacks, so the application must "
        "use the stored spelling of table names. To avoid that, load a dump into a cluster that "
        "was created with lower_case_table_names=1",
        wanted));
  }
}

void AdoptTableNameCase(const SourceServer& source, Connection& target, Report& report) {
  if (source.Variable("lower_case_table_names") != "1" || HasLowerCaseNames(target)) return;
  target.Execute("SET PERSIST_ONLY lower_case_table_names = 1");
  report.Step("The cluster now has lower_case_table_names=1, like the source.");
}

}  // namespace sixfold::migrate
