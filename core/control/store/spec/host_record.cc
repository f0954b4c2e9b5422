#include "core/control/store/spec/host_record.h"

#include "core/base/net/trusted_hosts.h"
#include "core/cluster/config/host_list.h"
#include "core/cluster/messages/json_struct.h"

namespace sixfold::control {

NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(HostRecord, departed, removals, removed_s, token_sha256,
                                   token_expires_s)

std::map<std::string, HostRecord> ReadHostRecords(const StoreReplica& store) {
  std::map<std::string, HostRecord> records;
  for (const auto& [name, text] : store.List(kHostRecordPrefix))
    if (const auto record = ParseStruct<HostRecord>(text, name); record.ok())
      records[name] = *record;
  return records;
}

void PutHostRecord(StoreTransaction& transaction, const std::string& name,
                   const HostRecord& record) {
  transaction.Put(kHostRecordPrefix + name, EncodeStruct(record));
}

Status PublishTrustedHosts(const ClusterConfig& config, const StoreReplica& store) {
  if (!config.is_multi_host()) return OkStatus();
  auto records = ReadHostRecords(store);
  std::vector<TrustedHost> hosts;
  for (const HostConfig& host : config.hosts)
    hosts.push_back({host.name, host.address, records[host.name].removed_s});
  return WriteTrustedHosts(TrustedHostsFile(config), hosts);
}

}  // namespace sixfold::control
