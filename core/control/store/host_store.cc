#include "core/control/store/host_store.h"

#include "core/base/disk/replace_file.h"
#include "core/base/disk/text_file.h"
#include "core/base/log.h"
#include "core/control/store/etcd_store.h"

namespace sixfold::control {
namespace {

std::string DeploymentKeyFile(const ClusterConfig& first) {
  return first.ControlDir() + "/deployment.key";
}

}  // namespace

HostStore::HostStore(EventLoop& loop, const Clock& clock, const ClusterConfig& first,
                     ControlState& state, const std::string& keys)
    : keys_(
          keys,
          [path = DeploymentKeyFile(first)](const std::string& text) {
            return ReplaceFile(path, text);
          },
          random_),
      lmdb_(state),
      etcd_(first.is_multi_host()
                ? std::make_unique<EtcdStore>(std::make_unique<EtcdClient>(loop, first),
                                              first.storage_id())
                : nullptr),
      replica_({loop, clock, random_, keys_, etcd_ != nullptr ? *etcd_ : lmdb_, lmdb_}) {}

StatusOr<std::unique_ptr<HostStore>> HostStore::Open(EventLoop& loop, const Clock& clock,
                                                     const ClusterConfig& first,
                                                     ControlState& state) {
  const StatusOr<std::string> keys = ReadTextFile(DeploymentKeyFile(first));
  if (!absl::IsNotFound(keys.status())) RETURN_IF_ERROR(keys.status());
  std::unique_ptr<HostStore> store(new HostStore(loop, clock, first, state, keys.value_or("")));
  const Status loaded = store->replica_.LoadCopy();
  if (loaded.ok()) return store;
  if (!first.is_multi_host())
    return FailedPrecondition(
        "cannot read the store: {}. Restore {}, or see \"If the store is unreadable\" in the guide "
        "to disaster recovery",
        MessageOf(loaded), DeploymentKeyFile(first));
  log::Warning("this host's copy of the store is read from etcd again: {}", MessageOf(loaded));
  return store;
}

}  // namespace sixfold::control
