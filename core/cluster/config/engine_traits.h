// Describes the database engines that a cluster can run. Code outside the engines reads these
// traits, and never compares the names of engines. feature_conflicts.h lists the features that an
// engine lacks.
#pragma once

#include <cstdint>
#include <string_view>

namespace sixfold {

/// Names the protocol between clients and instances. In MySQL's, the server sends the first
/// message. In PostgreSQL's, the client does.
enum class ClientProtocol { kMysql, kPostgresql };

struct EngineTraits {
  std::string_view name;     // The value of the key `engine`, and of `Engine` in the RDS API.
  std::string_view title;    // The name in messages.
  std::string_view program;  // The program of an instance.
  std::string_view package;  // The package that contains that program.
  ClientProtocol protocol;
  uint16_t default_port;
  bool has_child_processes;  // If true, they do most of the work of an instance.
  /// If true, the engine keeps the last few hundred MiB of a disk for its own log, and so stops
  /// extending tables while the copies are still healthy.
  bool reserves_disk_space;
  /// The oldest major version, or 0 if the engine's versions are those of EngineVersion.
  uint32_t oldest_major_version;

  constexpr bool has_major_versions() const { return oldest_major_version != 0; }
  constexpr bool client_speaks_first() const { return protocol == ClientProtocol::kPostgresql; }
};

inline constexpr EngineTraits kMysqlEngine{.name = "aurora-mysql",
                                           .title = "MySQL",
                                           .program = "sixfold-compute",
                                           .package = "sixfold-server",
                                           .protocol = ClientProtocol::kMysql,
                                           .default_port = 3306,
                                           .has_child_processes = false,
                                           .reserves_disk_space = false,
                                           .oldest_major_version = 0};

inline constexpr EngineTraits kPostgresqlEngine{.name = "aurora-postgresql",
                                                .title = "PostgreSQL",
                                                .program = "sixfold-postgres",
                                                .package = "sixfold-postgresql",
                                                .protocol = ClientProtocol::kPostgresql,
                                                .default_port = 5432,
                                                .has_child_processes = true,
                                                .reserves_disk_space = true,
                                                .oldest_major_version = 15};

/// The engine of a configuration, volume or backup that names none.
inline constexpr const EngineTraits& kDefaultEngine = kMysqlEngine;
inline constexpr const EngineTraits* kEngines[] = {&kMysqlEngine, &kPostgresqlEngine};

/// Returns the engine with this name, or null.
constexpr const EngineTraits* FindEngine(std::string_view name) {
  for (const EngineTraits* const engine : kEngines)
    if (engine->name == name) return engine;
  return nullptr;
}

}  // namespace sixfold
