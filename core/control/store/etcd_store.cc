#include "core/control/store/etcd_store.h"

#include "core/control/host/peers/etcd_client.h"

namespace sixfold::control {
namespace {

StoreContents ContentsInEtcd(const std::string& prefix, const EtcdResult& result) {
  StoreContents contents;
  const std::string values = prefix + "values/";
  for (const auto& [key, value] : result.values) {
    if (key == prefix + "version") contents.version = value;
    if (key.starts_with(values)) contents.values[key.substr(values.size())] = value;
  }
  return contents;
}

}  // namespace

void EtcdStore::Read(const std::string& known_version,
                     ResultCallback<std::optional<StoreContents>> done) {
  // The condition also holds for a store that is still empty, which is unchanged too.
  const EtcdTransaction read{.expected = {{prefix_ + "version", known_version}},
                             .otherwise_read = {prefix_}};
  RunEtcdTransaction(*client_, read, [this, done](const StatusOr<EtcdResult>& result) {
    if (!result.ok()) return done(result.status());
    done(result->succeeded ? std::nullopt : std::optional(ContentsInEtcd(prefix_, *result)));
  });
}

void EtcdStore::Write(const StoreWrite& write, StatusCallback done) {
  const std::string version_key = prefix_ + "version";
  EtcdTransaction transaction{.expected = {{version_key, write.expected_version}},
                              .puts = {{version_key, write.changes.version}},
                              .otherwise_read = {version_key}};
  for (const auto& [key, value] : write.changes.values)
    transaction.puts[prefix_ + "values/" + key] = value;
  for (const auto& [id, volume] : write.claimed_clusters) {
    transaction.expected["/sixfold/" + id + "/volume"] = "";
    transaction.puts["/sixfold/" + id + "/volume"] = volume;
    transaction.puts["/sixfold/" + id + "/store"] = prefix_;
    transaction.otherwise_read.push_back("/sixfold/" + id + "/store");
  }
  for (const std::string& id : write.released_clusters)
    transaction.deletes.push_back("/sixfold/" + id + "/");
  const auto finish = [this, done,
                       expected = write.expected_version](const StatusOr<EtcdResult>& result) {
    if (!result.ok() || result->succeeded) return done(result.status());
    if (ContentsInEtcd(prefix_, *result).version != expected)
      return done(Aborted("the store has changed"));
    // A rollback of etcd can bring back the keys of a cluster that this deployment has deleted.
    for (const auto& [key, claimant] : result->values) {
      if (claimant != prefix_) continue;
      const EtcdTransaction release{.expected = {{prefix_ + "version", expected}, {key, prefix_}},
                                    .deletes = {key.substr(0, key.rfind('/') + 1)}};
      return RunEtcdTransaction(*client_, release, [done](const auto& released) {
        done(released.ok() ? Aborted("the store has changed") : released.status());
      });
    }
    done(AlreadyExists(
        "another cluster that uses the same etcd already has this ID; choose another ID"));
  };
  RunEtcdTransaction(*client_, transaction, finish);
}

}  // namespace sixfold::control
