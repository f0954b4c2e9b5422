// Defines the few small files on which the simulated writers and readers work.
#pragma once

#include <string>

#include "core/base/random.h"
#include "storage/files/file_system.h"
#include "test/sim/files/file_model.h"

namespace sixfold::sim {

inline constexpr uint64_t kMaxSimulatedPages = 5;
inline constexpr uint64_t kFilesOfEachKind = 3;

/// The first letter of a name gives its kind: p for pages, l for a log, or o.
storage::files::FileClass ClassifyByLetter(std::string_view path);
std::string RandomFileName(Random& random);
/// Returns zeros, compressible bytes or random ones.
std::string RandomFileBytes(Random& random, size_t count);

StatusOr<std::string> ReadWholeFile(storage::files::FileSystem& files, storage::files::FileId id);
StatusOr<FileContents> ReadAllFiles(storage::files::FileSystem& files);

}  // namespace sixfold::sim
