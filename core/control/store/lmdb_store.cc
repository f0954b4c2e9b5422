#include "core/control/store/lmdb_store.h"

namespace sixfold::control {
namespace {

constexpr char kLmdbVersionKey[] = "store/version";
constexpr char kLmdbValuePrefix[] = "store/values/";

StatusOr<std::optional<StoreContents>> ReadFromLmdb(const ControlState& state,
                                                    const std::string& known_version) {
  ASSIGN_OR_RETURN(const auto version, state.Get(kLmdbVersionKey));
  if (version == known_version) return std::nullopt;
  ASSIGN_OR_RETURN(auto values, state.List(kLmdbValuePrefix));
  return StoreContents{version.value_or(""), std::move(values)};
}

Status WriteToLmdb(ControlState& state, const StoreWrite& write) {
  ASSIGN_OR_RETURN(const auto version, state.Get(kLmdbVersionKey));
  if (version.value_or("") != write.expected_version) return Aborted("the store has changed");
  KeyStore::Changes changes{{kLmdbVersionKey, write.changes.version}};
  for (const auto& [key, value] : write.changes.values)
    changes.emplace_back(kLmdbValuePrefix + key, value);
  const Status written = state.Write(changes);
  return written.ok() ? written : Unavailable("{}", MessageOf(written));
}

}  // namespace

void LmdbStore::Read(const std::string& known_version,
                     ResultCallback<std::optional<StoreContents>> done) {
  done(ReadFromLmdb(state_, known_version));
}

void LmdbStore::Write(const StoreWrite& write, StatusCallback done) {
  done(WriteToLmdb(state_, write));
}

}  // namespace sixfold::control
