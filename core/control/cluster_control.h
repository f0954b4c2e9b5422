// One cluster under sixfoldd: starts (or adopts) the storage daemons, instances and proxy, creates
// the volume at the very first start, keeps all of them running, lets Election decide on the
// writer, serves the HTTP API, and stops everything in order.
//
//   start: directories checked -> listening sockets (fetched from a running proxy, else opened) ->
//          storage and proxy -> instances, once storage answers -> a writer
//   stop:  proxy -> instances -> storage, each SIGTERM first and SIGKILL after a limit
//
// What can stand by itself does: EndpointSockets, InstanceList, InstanceParameters, InstanceGroups,
// ReaderScaling, Maintenance, LoadCollector, HttpServers. Here they are brought together.
//
// Of several hosts it sees to its own only, learns of the others from their sixfoldds (HostLinks,
// HostWatch), and decides while it leads (EtcdStore).
//
// The YAML may change while the cluster runs (Apply): what the children read is a copy of it as it
// was applied last, so that nobody meets one that is being edited.
//
// Everything on the loop's thread. When this process dies, all children go on; the next one starts
// from the YAML applied last and then applies today's.
#pragma once

#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "core/config/cluster_config.h"
#include "core/control/api/api_server.h"
#include "core/control/failover/election.h"
#include "core/control/hosts/host_links.h"
#include "core/control/reconfigure/config_file.h"
#include "core/control/reconfigure/instance_parameters.h"
#include "core/control/state/data_dir_reserve.h"
#include "core/control/supervisor/storage_status.h"

namespace sixfold {
class Clock;
}

namespace sixfold::control {

class ControlGroups;
class EndpointSockets;
class EtcdStore;
class HealthEvents;
class HttpServers;
class InstanceGroups;
class LoadCollector;
class Maintenance;
class MetricsText;
class OsMetrics;
class ReaderScaling;
class Reboots;
class HostWatch;
class StorageHealth;
struct Health;
struct ProcessReport;

struct ControlOptions {
  std::string config_path;  // absolute
  std::string config_text;  // as it was read
  std::string program_dir;  // where the other programs are
  /// For all clusters; lives longer.
  const ControlGroups* groups = nullptr;
};

class ClusterControl {
 public:
  /// Checks, opens and starts. An error left nothing started.
  static StatusOr<std::unique_ptr<ClusterControl>> Start(EventLoop& loop, const Clock& clock,
                                                         const ClusterConfig& config,
                                                         const ControlOptions& options);
  ~ClusterControl();

  /// `done` runs once every child is gone.
  void Stop(std::function<void()> done);
  /// Hurry a running stop: SIGKILL to what is left.
  void KillAll();

  /// Evaluates the health from the most recent reports of all processes (docs/health.md).
  Health CheckHealth() const;
  std::string StatusJson();
  /// Endpoints as a table, with a ready-to-paste client line.
  std::string Table(bool with_password);
  /// A child that cannot work as configured: text for the user. Looked at while starting.
  std::optional<std::string> FatalProblem() const;

  /// Reads the YAML again and changes what runs (config_change.h). The answer is JSON: `changes`
  /// and `later`, in words. An error left everything as it was. `force` allows the removal of
  /// the last cluster endpoint.
  void Apply(const HostLinks::Answer& answer, bool force = false);

  const ClusterConfig& config() const { return config_; }

  /// What the API answers (docs/openapi.yaml).
  struct ApiRoute {
    ApiRole least;
    std::string_view method;
    std::string_view path;  // one "*" stands for a name
  };
  static std::vector<ApiRoute> ApiRoutes();

 private:
  ClusterControl(EventLoop& loop, const Clock& clock, const ClusterConfig& config,
                 const ControlOptions& options);

  Status Open();
  Status TakeUpAppliedConfig(const std::map<std::string, ProcessIdentity>& recorded);
  Status LockDataDir();

  // ---- the record, the volume (cluster_control.cc)
  Status OpenStore();
  Status DecideCreation();
  Status LearnVolume();
  void MakeLocalStore();
  void ForgetRecord();
  std::optional<topology::Topology> RecordInFile() const;
  void OnRecord(const topology::Topology& record);
  void WriteRecord();
  void NoteCreated();

  // ---- processes of this host
  void StartChildren(const std::map<std::string, ProcessIdentity>& recorded);
  void StartInstancesWhenStorageAnswers();
  void StopStrangers(const std::map<std::string, ProcessIdentity>& recorded);
  void StopInstances(std::function<void()> done);
  void StopStorage(std::function<void()> done);
  ProcessSpec Spec(const std::string& program, const std::string& name,
                   std::vector<std::string> arguments) const;
  ProcessSpec StorageSpec(const AzConfig& az) const;
  ProcessSpec ProxySpec() const;
  void MakeInstances(const std::map<std::string, ProcessIdentity>& recorded);
  /// Null: it is another host's.
  LocalInstance* MakeInstance(const InstanceConfig& config);
  void Poll();
  void ProbeProxy(uint64_t now_ms);

  // ---- changes of the configuration (cluster_changes.cc)
  struct PreparedChange;
  /// `own`: the YAML as people write it.
  StatusOr<PreparedChange> PrepareChange(const StatusOr<Config>& own, bool force) const;
  StatusOr<PreparedChange> PrepareChange(ClusterConfig wanted, const std::string& text) const;
  StatusOr<Config> WithReaders(const StatusOr<Config>& own) const;
  /// What Apply() would answer if the YAML were this one.
  void Consider(const StatusOr<Config>& config, bool force, const HostLinks::Answer& answer);
  struct ChangeRequest {
    std::optional<ConfigEdit> edit;  // of the YAML; else it counts as it stands
    HostLinks::Answer answer;
    bool force = false;
    std::vector<ParameterChange> checked = {};  // an instance said that they can be …
    ParameterFindings findings = {};            // … and found this
  };
  void CarryOut(ChangeRequest request);
  /// The YAML changed in one place and applied. Where that is refused it stays as it was.
  void Edit(const ConfigEdit& edit, const HostLinks::Answer& answer, bool force = false);
  void BeginEdit();
  Status WriteYaml(const PreparedChange& prepared) const;
  void MakeSo(const PreparedChange& prepared, const HostLinks::Answer& answer);
  /// Those that auto scaling has made: here, …
  void SetReaders(const std::vector<InstanceConfig>& readers, const HostLinks::Answer& answer);
  /// … on all hosts, …
  void AgreeOnReaders(const std::vector<InstanceConfig>& readers, const HostLinks::Answer& answer);
  /// … and what another host has decided.
  void FollowReaders(uint64_t now_ms);
  StatusOr<std::vector<InstanceConfig>> AgreedReaders() const;
  std::set<std::string> DownAzs() const;
  void ChangeInstances(const ConfigChange& change);
  void RemoveInstance(const std::string& id);
  void TellProxy(std::function<void()> done);
  /// On whatever host it is. `turn`: for the maintenance window, and only if it had none in it.
  void Reboot(const std::string& id, uint64_t patience_ms, const HostLinks::Answer& answer,
              const std::string& turn = "");

  // ---- the other hosts (cluster_hosts.cc)
  Call AskStorage(const AzConfig& az, const std::string& request, uint64_t timeout_ms,
                  Call::Done done);
  std::string ReportJson() const;
  void OnQuestion(const std::string& to, const std::string& request,
                  const HostLinks::Answer& answer);
  void OnOwnQuestion(const std::string& request, const HostLinks::Answer& answer);
  void TellOthers();
  void AnswerReboot(const std::string& id, const std::string& turn, uint64_t patience_ms,
                    const HostLinks::Answer& answer);
  void AnswerFailover(const std::string& to, uint64_t patience_ms, const HostLinks::Answer& answer);
  void ForwardFailover(const std::string& to, uint64_t patience_ms,
                       const HostLinks::Answer& answer);

  // ---- what it tells (cluster_api.cc, cluster_status.cc, cluster_metrics.cc)
  struct Api;
  void OnApi(const ApiRequest& request, const ApiReply& reply);
  std::string HostsJson() const;
  ProcessReport StorageProcess(size_t az_index) const;
  std::vector<std::string> TargetsOf(const EndpointConfig& endpoint) const;
  struct MetricsAnswers;
  void AnswerMetrics(const ApiReply& reply);
  std::string MetricsOf(const MetricsAnswers& answers);
  void AddHealthMetrics(MetricsText* text) const;
  void AddLagOfAll(MetricsText* text) const;
  void AddInstanceMetrics(const MetricsAnswers& answers, MetricsText* text) const;
  void AddVolumeMetrics(MetricsText* text) const;
  void AddProcessMetrics(MetricsText* text) const;
  /// Those that run on this host: names and numbers.
  std::vector<std::pair<std::string, uint64_t>> LocalProcesses() const;
  std::unique_ptr<OsMetrics> MakeOsMetrics();
  void AnswerOsMetrics(const ApiRequest& request, const ApiReply& reply) const;
  void AddOsMetrics(MetricsText* text) const;

  EventLoop& loop_;
  const Clock& clock_;
  ClusterConfig config_;  // as applied last
  const ControlOptions options_;
  UniqueFd lock_;
  DataDirReserve reserve_{config_.data_dir};
  std::unique_ptr<ControlState> state_;
  std::string volume_id_;
  bool creating_ = false;
  std::unique_ptr<EndpointSockets> sockets_;
  std::unique_ptr<ClusterStore> store_;
  EtcdStore* etcd_ = nullptr;         // of several hosts: the store
  topology::Topology record_;         // for this host's processes
  bool record_written_ = true;        // … it is in the file
  std::unique_ptr<HostLinks> links_;  // of several hosts
  std::unique_ptr<HostWatch> watch_;  // of several hosts
  OpenCalls calls_;
  std::vector<std::unique_ptr<Supervised>> storage_;  // one per AZ, in order; null: another host's
  std::unique_ptr<StorageHealth> storage_health_;
  std::unique_ptr<StorageMonitor> storage_monitor_;
  std::unique_ptr<HealthEvents> health_events_;
  std::unique_ptr<InstanceGroups> groups_;
  InstanceList instances_;
  InstanceParameters parameters_;
  std::unique_ptr<Supervised> proxy_;
  topology::PendingCall proxy_probe_;
  uint64_t proxy_probed_ms_ = 0;
  std::unique_ptr<Election> election_;
  std::unique_ptr<Reboots> reboots_;
  std::unique_ptr<ReaderScaling> scaling_;
  std::unique_ptr<Maintenance> maintenance_;
  std::unique_ptr<LoadCollector> load_;
  std::unique_ptr<OsMetrics> os_metrics_;
  std::unique_ptr<HttpServers> http_;
  std::deque<ChangeRequest> edits_;  // no more than the API has clients
  bool editing_ = false;             // the one before them
  std::map<std::string, ProcessIdentity> recorded_instances_;
  bool instances_started_ = false;
  bool config_may_differ_ = false;  // from the one applied last, which config_ is
  uint64_t started_ms_ = 0;
  uint64_t follow_readers_ms_ = 0;  // not before
  bool stopping_ = false;
  EventLoop::Watch poll_;
};

}  // namespace sixfold::control
