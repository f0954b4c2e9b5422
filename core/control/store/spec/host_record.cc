#include "core/control/store/spec/host_record.h"

#include "core/aws/signature/signature_v4.h"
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

uint64_t HostSerial(const std::string& name, uint64_t removals) {
  constexpr size_t kDigits = 16;
  return std::stoull(signature::Sha256Hex(fmt::format("{} {}", name, removals)).substr(0, kDigits),
                     nullptr, /*base=*/16);
}

std::set<uint64_t> RevokedSerials(const StoreReplica& store) {
  std::set<uint64_t> serials;
  for (const auto& [name, record] : ReadHostRecords(store))
    for (uint64_t n = 0; n < record.removals; ++n) serials.insert(HostSerial(name, n));
  return serials;
}

}  // namespace sixfold::control
