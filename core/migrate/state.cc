#include "core/migrate/state.h"

#include <absl/strings/str_split.h>
#include <fmt/format.h>

namespace sixfold::migrate {
namespace {

constexpr int kMigrationLockTimeoutS = 5;
constexpr int kWorkerLockTimeoutS = 120;

void TakeNamedLock(Connection& target, const std::string& name, int timeout_s) {
  if (target.QueryValue(fmt::format("SELECT GET_LOCK('{}', {})", name, timeout_s)) == "1") return;
  throw MigrationError(fmt::format(
      "another migration is running on this cluster, in connection {}. If its process no longer "
      "exists, end that connection with KILL",
      target.QueryValue(fmt::format("SELECT IS_USED_LOCK('{}')", name))));
}

std::string WorkerLockName(int number) { return fmt::format("sixfold_migration.{}", number); }

}  // namespace

MigrationState::MigrationState(Connection& target) : target_(target) {
  TakeNamedLock(target, "sixfold_migration", kMigrationLockTimeoutS);
  // A commit of a killed process could otherwise arrive after its rows have been compared.
  for (int number = 0; number <= kSchemaWorker; ++number) {
    TakeNamedLock(target, WorkerLockName(number), kWorkerLockTimeoutS);
    target.Execute(fmt::format("DO RELEASE_LOCK('{}')", WorkerLockName(number)));
  }
  if (ListObjects(target, "sixfold_migration").empty()) return;
  for (const auto& row : target.Query("SELECT kind, name, value FROM sixfold_migration.state"))
    values_[{row[0], row[1]}] = row[2];
}

void MigrationState::RegisterWorker(Connection& target, int number) {
  TakeNamedLock(target, WorkerLockName(number), kWorkerLockTimeoutS);
}

std::string MigrationState::Get(const std::string& kind, const std::string& name) const {
  return Has(kind, name) ? values_.at({kind, name}) : "";
}

bool MigrationState::Has(const std::string& kind, const std::string& name) const {
  return values_.contains({kind, name});
}

std::set<std::string> MigrationState::Names(const std::string& kind) const {
  std::set<std::string> names;
  for (const auto& [key, value] : values_)
    if (key.first == kind) names.insert(key.second);
  return names;
}

void MigrationState::Set(const std::string& kind, const std::string& name,
                         const std::string& value) {
  if (Has(kind, name) && Get(kind, name) == value) return;
  if (values_.empty()) {
    target_.Execute("CREATE DATABASE IF NOT EXISTS sixfold_migration");
    target_.Execute(
        "CREATE TABLE IF NOT EXISTS sixfold_migration.state (kind VARBINARY(16), "
        "name VARBINARY(1500), value BLOB NOT NULL, PRIMARY KEY (kind, name))");
    target_.Execute("DELETE FROM sixfold_migration.state");
  }
  target_.Execute(fmt::format("REPLACE INTO sixfold_migration.state VALUES ('{}', {}, {})", kind,
                              HexLiteral(name), HexLiteral(value)));
  values_[{kind, name}] = value;
}

void MigrationState::Erase(const std::string& kind, const std::string& name) {
  if (values_.erase({kind, name}) == 0) return;
  target_.Execute(fmt::format("DELETE FROM sixfold_migration.state WHERE kind = '{}' AND name = {}",
                              kind, HexLiteral(name)));
}

std::set<ObjectName> MigrationState::SkippedObjects() const {
  std::set<ObjectName> objects;
  for (const std::string& name : Names("skipped")) {
    const std::vector<std::string> parts = absl::StrSplit(name, absl::ByChar('\0'));
    if (parts.size() == 3) objects.insert({parts[0], parts[1], parts[2]});
  }
  return objects;
}

void MigrationState::SetSkippedObjects(const std::set<ObjectName>& objects) {
  for (const std::string& name : Names("skipped")) Erase("skipped", name);
  for (const ObjectName& object : objects)
    Set("skipped", object.kind + '\0' + object.schema + '\0' + object.name);
}

BinlogPosition MigrationState::LastPosition() const {
  return {Get("position", "file"), ToNumber(Get("position", "offset")), Get("position", "gtids")};
}

void MigrationState::SetLastPosition(const BinlogPosition& position) {
  Set("position", "file", position.file);
  Set("position", "offset", std::to_string(position.offset));
  Set("position", "gtids", position.gtids);
}

void MigrationState::StartOver() { values_.clear(); }

}  // namespace sixfold::migrate
