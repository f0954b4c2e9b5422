// Executes the statements that create the source's tables and programs in the cluster.
#pragma once

#include <functional>
#include <map>
#include <string>

#include "core/migrate/definitions.h"
#include "core/migrate/source_server.h"

namespace sixfold::migrate {

/// Maps objects that cannot be created to the reasons.
using ObjectProblems = std::map<ObjectName, std::string>;

class DefinitionWriter {
 public:
  /// Opens a connection of its own.
  DefinitionWriter(const ServerAddress& target, const SourceServer& source);

  /// Creates a table in a database that exists. Throws if the cluster refuses it.
  void CreateTable(const Table& table);
  /// Creates the programs of the given kinds, and returns those that the cluster refuses. Failed
  /// ones are retried as long as any succeeds, which resolves the dependencies between views.
  /// `before_retry` may be null.
  ObjectProblems CreatePrograms(const Definitions& definitions, const std::set<std::string>& kinds,
                                const std::function<void()>& before_retry = nullptr);
  /// Raises the AUTO_INCREMENT counters, so that the keys of deleted rows are not used again.
  void RaiseCounters(const Definitions& definitions);

 protected:
  Connection target_;

 private:
  std::optional<MigrationError> CreateProgram(const Program& program);
};

}  // namespace sixfold::migrate
