#include "core/control/cluster/reconfigure/config_change.h"

#include <fmt/ranges.h>

#include <algorithm>
#include <span>

#include "core/cluster/topology/recorded_engine_version.h"

namespace sixfold::control {
namespace {

std::vector<AzConfig> WithoutMountsAndNodes(std::vector<AzConfig> azs) {
  for (AzConfig& az : azs) {
    az.mounts.clear();
    az.nodes.clear();
  }
  return azs;
}

void CompareMounts(const AzConfig& running, const AzConfig& wanted, ConfigChange* change) {
  for (const std::string& mount : running.mounts)
    if (!std::ranges::contains(wanted.mounts, mount))
      change->applied.push_back(fmt::format("mount {} removed from {}", mount, wanted.name));
  for (const std::string& mount : wanted.mounts)
    if (!std::ranges::contains(running.mounts, mount))
      change->applied.push_back(fmt::format("mount {} added to {}", mount, wanted.name));
}

Status CompareNodes(const ClusterConfig& running, const ClusterConfig& wanted,
                    ConfigChange* change) {
  for (const StorageNodeConfig& node : running.StorageNodes()) {
    const auto kept = wanted.FindStorageNode(node.name);
    if (!kept) {
      change->applied.push_back(fmt::format("storage node {} removed from {}", node.name, node.az));
    } else if (node.name != node.az && *kept != node) {
      return FailedPrecondition(
          "storage node {0}: its AZ, host, mounts and ports cannot be changed while the cluster is "
          "running. Add another node, then run `sixfoldctl node remove {0}`",
          node.name);
    }
  }
  for (const StorageNodeConfig& node : wanted.StorageNodes())
    if (!running.FindStorageNode(node.name))
      change->applied.push_back(fmt::format("storage node {} added to {}", node.name, node.az));
  return OkStatus();
}

Status CheckImmutableKeys(const ClusterConfig& running, const ClusterConfig& wanted) {
  std::vector<std::string_view> changed;
  if (running.engine != wanted.engine) changed.push_back("engine");
  if (running.data_dir != wanted.data_dir) changed.push_back("data_dir");
  if (running.log_dir != wanted.log_dir) changed.push_back("log_dir");
  if (WithoutMountsAndNodes(running.azs) != WithoutMountsAndNodes(wanted.azs))
    changed.push_back("azs");
  if (running.full_copies != wanted.full_copies) changed.push_back("full_copies");
  if (running.is_multi_host() != wanted.is_multi_host()) changed.push_back("hosts");
  if (running.tls != wanted.tls) changed.push_back("tls");
  if (running.etcd != wanted.etcd) changed.push_back("etcd");
  if (running.metrics != wanted.metrics) changed.push_back("metrics");
  if (running.console != wanted.console) changed.push_back("console");
  if (changed.empty()) return OkStatus();
  return FailedPrecondition(
      "cluster {}: {} cannot be changed while the cluster is running. Stop sixfoldd, edit the "
      "configuration file, then start sixfoldd again",
      running.id, fmt::join(changed, ", "));
}

Status CompareHosts(const ClusterConfig& running, const ClusterConfig& wanted,
                    ConfigChange* change) {
  for (const HostConfig& host : running.hosts)
    if (wanted.FindHost(host.name) == nullptr)
      change->applied.push_back(fmt::format("host {} removed", host.name));
  for (const HostConfig& host : wanted.hosts) {
    const HostConfig* const now = running.FindHost(host.name);
    if (now == nullptr) {
      change->applied.push_back(fmt::format("host {} added at {}", host.name, HostAddress(host)));
    } else if (HostAddress(*now) != HostAddress(host)) {
      return FailedPrecondition(
          "cluster {}: the address of host {} in hosts cannot be changed while the cluster is "
          "running. Remove the host, then add it again",
          running.id, host.name);
    } else if (now->az != host.az) {
      change->applied.push_back(
          fmt::format("host {}: az {}", host.name, host.az.empty() ? "none" : host.az));
    }
  }
  return OkStatus();
}

Status CompareEncryption(const ClusterConfig& running, const ClusterConfig& wanted,
                         ConfigChange* change) {
  if (running.encryption == wanted.encryption) return OkStatus();
  if (!running.encryption.enabled())
    return FailedPrecondition(
        "cluster {}: an existing cluster cannot be encrypted in place. Restore its backup into a "
        "new, encrypted cluster with `sixfoldctl cluster restore`",
        running.id);
  if (!wanted.encryption.enabled())
    return FailedPrecondition(
        "cluster {}: its data is encrypted, so the section `encryption` cannot be removed",
        running.id);
  change->applied.push_back("master key changed");
  return OkStatus();
}

std::string DescribeParameterGroup(const std::string& name) {
  return name.empty() ? "no parameter group" : "parameter group " + name;
}

/// Compares an instance that exists in both configurations.
void CompareInstance(const InstanceConfig& running, const InstanceConfig& wanted,
                     ConfigChange* change) {
  const auto describe = [&wanted](std::vector<std::string>* list, std::string_view what) {
    list->push_back(fmt::format("instance {}: {}", wanted.id, what));
  };
  if (running.tier != wanted.tier) describe(&change->applied, fmt::format("tier {}", wanted.tier));
  if (running.tags != wanted.tags) describe(&change->applied, "tags changed");
  if (running.annotations != wanted.annotations) describe(&change->applied, "annotations changed");
  if (running.parameter_group != wanted.parameter_group)
    describe(&change->applied, DescribeParameterGroup(wanted.parameter_group));
  if (running.size_class != wanted.size_class)
    describe(&change->applied, "class " + (wanted.size_class.empty() ? "none" : wanted.size_class));
  if (running.az != wanted.az)
    describe(&change->pending, fmt::format("az {}, effective at its next restart", wanted.az));
  if (running.storage_access != wanted.storage_access)
    describe(&change->pending, fmt::format("storage_access {}, effective at its next restart",
                                           ToString(wanted.storage_access)));
  CompareParameters(wanted.id, running.parameters, wanted.parameters, change);
}

Status CompareInstances(const ClusterConfig& running, const ClusterConfig& wanted,
                        ConfigChange* change) {
  for (const InstanceConfig& instance : running.instances) {
    if (wanted.FindInstance(instance.id) != nullptr) continue;
    change->removed_instances.push_back(instance.id);
    change->applied.push_back(fmt::format("instance {} removed", instance.id));
  }
  for (const InstanceConfig& instance : wanted.instances) {
    const InstanceConfig* const now = running.FindInstance(instance.id);
    if (now == nullptr) {
      change->new_instances.push_back(instance);
      change->applied.push_back(
          fmt::format("instance {} added in {}, tier {}", instance.id, instance.az, instance.tier));
      CompareParameters(instance.id, {}, instance.parameters, change);
      continue;
    }
    const bool moves = running.is_multi_host() && now->az != instance.az;
    if (moves || now->port != instance.port)
      return FailedPrecondition(
          "instance {}: its {} cannot be changed{}. Remove the instance, then add it again",
          instance.id, moves ? "az" : "port", moves ? " in a cluster with several hosts" : "");
    if (running.HostOf(*now) != wanted.HostOf(instance))
      return FailedPrecondition(
          "instance {}: its host cannot be changed. Remove the instance, then add it again",
          instance.id);
    CompareInstance(*now, instance, change);
  }
  return OkStatus();
}

void CompareEndpoints(const ClusterConfig& running, const ClusterConfig& wanted,
                      ConfigChange* change) {
  const size_t before = change->applied.size();
  for (const EndpointConfig& endpoint : running.endpoints)
    if (wanted.FindEndpoint(endpoint.name) == nullptr)
      change->applied.push_back(fmt::format("endpoint {} removed", endpoint.name));
  for (const EndpointConfig& endpoint : wanted.endpoints) {
    const EndpointConfig* const now = running.FindEndpoint(endpoint.name);
    if (now == nullptr)
      change->applied.push_back(fmt::format("endpoint {} added", endpoint.name));
    else if (*now != endpoint)
      change->applied.push_back(fmt::format("endpoint {} changed", endpoint.name));
  }
  change->proxy |= change->applied.size() != before;
}

void CompareSettings(const ClusterConfig& running, const ClusterConfig& wanted,
                     ConfigChange* change) {
  for (const SettingChange& setting : ChangedSettings(running.settings, wanted.settings)) {
    if (setting.dynamic) {
      change->applied.push_back(fmt::format("settings.{} changed", setting.name));
      change->proxy = true;
    } else {
      change->pending.push_back(fmt::format(
          "settings.{} changed, effective in each process at its next restart{}", setting.name,
          setting.instances ? " (for the instances: `sixfoldctl instance reboot --all`)" : ""));
      change->instance_settings |= setting.instances;
    }
  }
}

void CompareScalingAndMaintenance(const ClusterConfig& running, const ClusterConfig& wanted,
                                  ConfigChange* change) {
  if (running.auto_scaling != wanted.auto_scaling) {
    const auto& scaling = wanted.auto_scaling;
    change->applied.push_back(
        scaling ? fmt::format("auto scaling: {} to {} readers with {} {} each", scaling->min,
                              scaling->max, scaling->target, UnitOf(ToString(scaling->metric)))
                : "no auto scaling");
  }
  if (running.upgrade != wanted.upgrade)
    change->applied.push_back(fmt::format("upgrade policy: {}", ToString(wanted.upgrade)));
  if (running.maintenance_window != wanted.maintenance_window)
    change->applied.push_back(
        wanted.maintenance_window
            ? fmt::format("maintenance window: {}, UTC", wanted.maintenance_window->ToString())
            : "no maintenance window");
}

std::string DescribeCapacityRange(const ClusterConfig& cluster) {
  const ServerlessConfig range = cluster.serverless.value_or(ServerlessConfig());
  const std::string limits = fmt::format("{} to {} ACU", range.min_acu, range.max_acu);
  if (range.pauses())
    return fmt::format("serverless: {}, pauses after {} s", limits, range.pause_after_s);
  if (cluster.serverless) return "serverless: " + limits;
  if (!std::ranges::contains(cluster.instances, kServerlessClass, &InstanceConfig::size_class))
    return "no serverless range";
  return fmt::format("no serverless range; instances of class {} use {}", kServerlessClass, limits);
}

void CompareAccess(const ClusterConfig& running, const ClusterConfig& wanted,
                   ConfigChange* change) {
  const auto describe = [change](std::string_view feature, bool before, bool after) {
    if (before != after)
      change->applied.push_back(fmt::format("{} {}", feature, after ? "enabled" : "disabled"));
  };
  describe("IAM authentication", running.iam_authentication, wanted.iam_authentication);
  describe("Data API", running.data_api, wanted.data_api);
  describe("local write forwarding", running.local_write_forwarding, wanted.local_write_forwarding);
  describe("global write forwarding", running.global_write_forwarding,
           wanted.global_write_forwarding);
  describe("side effects", running.side_effects, wanted.side_effects);
}

void CompareWriters(const ClusterConfig& running, const ClusterConfig& wanted,
                    ConfigChange* change) {
  const bool was_multimaster = running.engine_mode == EngineMode::kMultimaster;
  if (wanted.engine_mode != EngineMode::kMultimaster) {
    if (was_multimaster) change->applied.push_back("engine_mode provisioned: one writer remains");
    return;
  }
  if (!was_multimaster) {
    change->pending.push_back(
        "engine_mode multimaster, effective when the instances have restarted (`sixfoldctl "
        "instance reboot --all`)");
    change->instance_settings = true;
    return;
  }
  for (const InstanceConfig& instance : wanted.instances) {
    const InstanceConfig* const now = running.FindInstance(instance.id);
    const bool writes = wanted.AcceptsWrites(instance);
    if (now != nullptr && (running.AcceptsWrites(*now) != writes || now->writer != instance.writer))
      change->applied.push_back(
          fmt::format("instance {}: {}", instance.id,
                      writes ? "a writer" : "a reader, except while it is the coordinator"));
  }
}

void CompareEngineVersions(const ClusterConfig& running, const ClusterConfig& wanted,
                           ConfigChange* change) {
  if (running.engine_version == wanted.engine_version) return;
  const EngineVersion current = topology::EngineVersionOf(running);
  if (wanted.engine_version > current) {
    change->pending.push_back(
        fmt::format("engine version {}, effective as soon as the writer has upgraded the volume; "
                    "all sessions are then closed",
                    ToString(*wanted.engine_version)));
  } else {
    change->applied.push_back(
        fmt::format("engine_version changed; the version remains {}", ToString(current)));
  }
}

void CompareBackups(const ClusterConfig& running, const ClusterConfig& wanted,
                    ConfigChange* change) {
  const BackupConfig& backup = wanted.backup;
  if (running.backup != backup)
    change->applied.push_back(backup.enabled()
                                  ? fmt::format("backup location {}, retention_days {}", backup.url,
                                                backup.retention_days)
                                  : "backup disabled");
}

}  // namespace

void CompareParameters(const std::string& instance, const TextMap& running, const TextMap& wanted,
                       ConfigChange* change) {
  for (const auto& [name, value] : running)
    if (!wanted.contains(name)) change->parameters.push_back({instance, name, std::nullopt});
  for (const auto& [name, value] : wanted) {
    const auto now = running.find(name);
    if (now == running.end() || now->second != value)
      change->parameters.push_back({instance, name, value});
  }
}

std::string_view UnitOf(std::string_view metric) {
  return metric == ToString(ScalingMetric::kCpu) ? "percent CPU" : "connections";
}

void ConfigChange::DescribeParameters(const ParameterFindings& findings) {
  warnings = findings.warnings;
  const std::vector<std::string>& static_names = findings.static_names;
  for (const ParameterChange& parameter : parameters) {
    const bool needs_restart = std::ranges::contains(static_names, parameter.name);
    const std::string owner_label =
        parameter.instance.empty() ? "" : fmt::format("instance {}: ", parameter.instance);
    const std::string what = parameter.value ? *parameter.value : "unset";
    (needs_restart ? pending : applied)
        .push_back(
            fmt::format("{}parameter {}: {}{}", owner_label, parameter.name, what,
                        needs_restart ? ", effective in each instance at its next restart" : ""));
  }
}

Status CheckClusterEndpointRemains(const ClusterConfig& running, const ClusterConfig& wanted) {
  const auto find = [](const ClusterConfig& config) {
    return std::ranges::find(config.endpoints, EndpointType::kCluster, &EndpointConfig::type);
  };
  const auto last = find(running);
  if (last == running.endpoints.end() || find(wanted) != wanted.endpoints.end()) return OkStatus();
  return FailedPrecondition(
      "endpoint {} is the last cluster endpoint: without it no address follows the writer. Add "
      "another cluster endpoint first, or use --force (\"force\": true in the API)",
      last->name);
}

Status CheckMountsWithLogsRemain(const AzConfig& running, const AzConfig& wanted) {
  const auto with_logs = [](const AzConfig& az) {
    return std::span(az.mounts).first(std::min(az.mounts.size(), kMountsWithLogs));
  };
  if (std::ranges::equal(with_logs(running), with_logs(wanted))) return OkStatus();
  return FailedPrecondition(
      "the first two mounts in azs cannot be changed while the cluster is running, because they "
      "hold the logs of AZ {0}. To replace such a disk, use `sixfoldctl copy replace {0} PATH`, as "
      "described under \"Changing the first two mounts\" in the guide \"Manage disks\"",
      running.name);
}

StatusOr<ConfigChange> CompareClusters(const ClusterConfig& running, const ClusterConfig& wanted) {
  RETURN_IF_ERROR(CheckImmutableKeys(running, wanted));
  ConfigChange change;
  for (size_t i = 0; i < running.azs.size(); ++i) {
    if (running.IsLocal(running.azs[i]))
      RETURN_IF_ERROR(CheckMountsWithLogsRemain(running.azs[i], wanted.azs[i]));
    CompareMounts(running.azs[i], wanted.azs[i], &change);
  }
  RETURN_IF_ERROR(CompareHosts(running, wanted, &change));
  RETURN_IF_ERROR(CompareNodes(running, wanted, &change));
  RETURN_IF_ERROR(CompareEncryption(running, wanted, &change));
  RETURN_IF_ERROR(CompareInstances(running, wanted, &change));
  CompareEndpoints(running, wanted, &change);
  CompareSettings(running, wanted, &change);
  if (running.serverless != wanted.serverless)
    change.applied.push_back(DescribeCapacityRange(wanted));
  CompareAccess(running, wanted, &change);
  CompareWriters(running, wanted, &change);
  CompareEngineVersions(running, wanted, &change);
  CompareBackups(running, wanted, &change);
  CompareScalingAndMaintenance(running, wanted, &change);
  CompareParameters("", running.parameters, wanted.parameters, &change);
  // These name the sections that changed, but not their values, which may be secrets.
  const auto compare = [&](auto section, const char* text) {
    if (running.*section != wanted.*section) change.applied.push_back(text);
  };
  compare(&ClusterConfig::aws, "AWS settings changed");
  compare(&ClusterConfig::cloudwatch, "CloudWatch settings changed");
  compare(&ClusterConfig::event_subscriptions, "event subscriptions changed");
  compare(&ClusterConfig::region, "region settings changed");
  compare(&ClusterConfig::tags, "tags changed");
  compare(&ClusterConfig::annotations, "annotations changed");
  if (running.parameter_group != wanted.parameter_group)
    change.applied.push_back(DescribeParameterGroup(wanted.parameter_group));
  if (running.database_name != wanted.database_name)
    change.pending.push_back(
        "database_name applies only at a cluster's first start; use CREATE DATABASE instead");
  if (running.runtime_clusters != wanted.runtime_clusters)
    change.applied.push_back("runtime_clusters changed, for clusters that are created from now on");
  if (running.deletion_protection != wanted.deletion_protection)
    change.applied.push_back(
        "deletion_protection changed, for clusters that are created from now on");
  if (running.master_user != wanted.master_user ||
      running.master_password != wanted.master_password ||
      running.master_auth_plugin != wanted.master_auth_plugin)
    change.pending.push_back(
        "the master user settings apply only at a cluster's first start; to change the account, "
        "use ALTER USER or "
        "`sixfoldctl password set`");
  return change;
}

bool ChangesAddresses(const ClusterConfig& running, const ClusterConfig& wanted) {
  const auto moves = [&](const HostConfig& host) {
    const HostConfig* const next = wanted.FindHost(host.name);
    return next != nullptr && next->address != host.address;
  };
  return std::ranges::any_of(running.hosts, moves) ||
         !std::ranges::equal(running.azs, wanted.azs, {}, &AzConfig::host, &AzConfig::host);
}

bool MovesProcesses(const ClusterConfig& running, const ClusterConfig& wanted) {
  const auto moves = [&](const InstanceConfig& instance) {
    const InstanceConfig* const next = wanted.FindInstance(instance.id);
    return next != nullptr && wanted.HostOf(*next) != running.HostOf(instance);
  };
  return ChangesAddresses(running, wanted) || std::ranges::any_of(running.instances, moves);
}

}  // namespace sixfold::control
