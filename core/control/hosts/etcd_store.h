// The agreement of several hosts in etcd (docs/formats/host-links.md):
//
//   /sixfold/<cluster>/leader    "<host> <lease>", with that lease: who holds it leads
//   /sixfold/<cluster>/topology  the record in force
//   /sixfold/<cluster>/volume    the volume's id, chosen before anything is formatted
//   /sixfold/<cluster>/created   "1" once all three AZs had their founding copies
//   /sixfold/<cluster>/readers   those that auto scaling has made (scaled_readers.h)
//
// Every sixfoldd keeps a lease alive and reads the keys several times a second. Whoever finds no
// leader creates that key, with its lease, if it is still absent (etcd decides); it leads once it
// then read the keys again, so it knows the record that it takes over. It leads no longer than its
// lease, counted by its own monotonic clock from before the last keep-alive was sent and a tenth
// shorter: etcd's count begins later, so the key is still there when this host has stopped.
//
// A record is stored by a transaction that asks for both: the leader's key still names this lease,
// and the record has not changed since it was read. For the readers the first is enough.
//
// One call at a time, on the loop's thread. While etcd does not answer everything stays as it is;
// only nobody leads after a while.
#pragma once

#include <functional>
#include <optional>
#include <string>

#include "core/base/clock.h"
#include "core/config/cluster_config.h"
#include "core/control/hosts/cluster_store.h"
#include "core/control/hosts/etcd_client.h"

namespace sixfold::control {

class EtcdStore final : public ClusterStore {
 public:
  EtcdStore(EventLoop& loop, const Clock& clock, const ClusterConfig& config, InForce in_force);
  ~EtcdStore() override;

  bool leads() const override;
  std::string leader() const override { return leader_; }
  const topology::Topology& record() const override { return record_; }
  void Put(const topology::Topology& record) override;
  void Resign() override;

  /// The keys were read at least once.
  bool known() const { return known_; }
  const std::string& volume_id() const { return volume_id_; }
  bool created() const { return created_; }
  /// Sets the volume's id where there is none yet; volume_id() tells which one it became.
  void ProposeVolume(const std::string& id) { proposed_volume_ = id; }
  void NoteCreated() { note_created_ = true; }
  /// "" before there were any.
  const std::string& readers() const { return readers_; }
  /// Soon; as with Put(), only who leads stores them, and readers() tells what came of it.
  void PutReaders(const std::string& readers);
  /// Somebody says that there is a newer record.
  void ReadSoon() {
    read_due_ = true;
    Next();
  }
  /// Why etcd does not answer; "" when it does.
  const std::string& trouble() const { return trouble_; }

 private:
  using Handle = void (EtcdStore::*)(const std::string& json, uint64_t asked_ms);

  void Next();
  void Post(const std::string& path, const std::string& json, Handle handle);
  void GotNoAnswer(const std::string& trouble);
  void OnGranted(const std::string& json, uint64_t asked_ms);
  void OnKeptAlive(const std::string& json, uint64_t asked_ms);
  void OnRead(const std::string& json, uint64_t asked_ms);
  void OnWritten(const std::string& json, uint64_t asked_ms);
  void OnStored(const std::string& json, uint64_t asked_ms);
  void GrantLease();
  void KeepAlive();
  void ReadKeys();
  void ClaimLead();
  void StoreRecord();
  void StoreReaders();
  void CreateKey(const std::string& name, const std::string& value, const std::string& lease);
  void Revoke();
  void LoseLease(std::string_view why);
  void SetLeads(bool leads, std::string_view why);
  void NoteTrouble(const std::string& trouble);
  std::string Key(const std::string& name) const;
  std::string LeaderValue() const;

  EventLoop& loop_;
  const Clock& clock_;
  const ClusterConfig& config_;
  const InForce in_force_;
  EtcdClient client_;
  EventLoop::Watch tick_;
  std::string trouble_;
  bool resigned_ = false;

  std::string lease_;            // empty: none
  uint64_t lease_until_ms_ = 0;  // by our clock
  uint64_t kept_alive_ms_ = 0;   // when that was asked last
  bool holds_lead_ = false;      // as read last
  std::string leader_;

  bool known_ = false;
  bool read_due_ = true;
  uint64_t read_ms_ = 0;
  topology::Topology record_;
  std::string record_revision_ = "0";  // etcd's, of the record's key; 0: it is absent
  std::optional<topology::Topology> wanted_;
  std::optional<topology::Topology> storing_;
  std::string volume_id_;
  bool created_ = false;
  std::string proposed_volume_;
  bool note_created_ = false;
  std::string readers_;
  std::optional<std::string> wanted_readers_;
};

}  // namespace sixfold::control
