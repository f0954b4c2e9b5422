#include "core/control/host/peers/host_report.h"

#include <nlohmann/json.hpp>

#include "core/base/json_text.h"

namespace sixfold::control {

using Json = nlohmann::json;

namespace {

Json EncodeProcess(const ProcessReport& process) {
  return Json{
      {"pid", process.pid}, {"start_time", process.start_time}, {"restarts", process.restarts}};
}

ProcessReport ParseProcess(const Json& json) {
  return {json.at("pid").get<uint64_t>(), json.at("start_time").get<uint64_t>(),
          json.at("restarts").get<uint64_t>()};
}

Json EncodeRemoteReads(const topology::RemoteReads& reads) {
  return Json{{"remote", reads.remote},
              {"read_server", reads.read_server},
              {"cache_hits", reads.cache_hits},
              {"cache_misses", reads.cache_misses},
              {"cache_bytes", reads.cache_bytes}};
}

topology::RemoteReads ParseRemoteReads(const Json& json) {
  return {json.at("remote").get<bool>(), json.at("read_server").get<uint32_t>(),
          json.at("cache_hits").get<uint64_t>(), json.at("cache_misses").get<uint64_t>(),
          json.at("cache_bytes").get<uint64_t>()};
}

Json EncodePage(const topology::InstanceStatus& page) {
  Json endpoints = Json::object();
  for (const auto& [name, count] : page.endpoints) endpoints[name] = count;
  return Json{{"role", static_cast<uint32_t>(page.role)},
              {"state", static_cast<uint32_t>(page.state)},
              {"epoch", page.epoch},
              {"sessions", page.sessions},
              {"busy", page.busy},
              {"replica_lag_us", page.replica_lag_us},
              {"durable_lsn", page.durable_lsn},
              {"applied_lsn", page.applied_lsn},
              {"capacity_acu", page.capacity_acu},
              {"workers", page.workers},
              {"memory_bytes", page.memory_bytes},
              {"multimaster", page.multimaster},
              {"attached", page.attached},
              {"remote_reads", EncodeRemoteReads(page.remote_reads)},
              {"endpoints", std::move(endpoints)}};
}

topology::InstanceStatus ParsePage(const std::string& id, const Json& json) {
  topology::InstanceStatus page;
  page.instance = id;
  page.role = json.at("role").get<uint32_t>() == 1 ? topology::InstanceRole::kWriter
                                                   : topology::InstanceRole::kReader;
  page.state =
      static_cast<topology::InstanceState>(std::min<uint32_t>(json.at("state").get<uint32_t>(), 3));
  page.epoch = json.at("epoch").get<uint64_t>();
  page.sessions = json.at("sessions").get<uint32_t>();
  page.busy = json.at("busy").get<uint32_t>();
  page.replica_lag_us = json.at("replica_lag_us").get<uint64_t>();
  page.durable_lsn = json.at("durable_lsn").get<uint64_t>();
  page.applied_lsn = json.at("applied_lsn").get<uint64_t>();
  page.capacity_acu = json.value("capacity_acu", 0.0);
  page.workers = json.value("workers", uint32_t{0});
  page.memory_bytes = json.value("memory_bytes", uint64_t{0});
  page.multimaster = json.value("multimaster", false);
  page.attached = json.value("attached", false);
  if (json.contains("remote_reads")) page.remote_reads = ParseRemoteReads(json["remote_reads"]);
  for (const auto& [name, count] : json.at("endpoints").items())
    page.endpoints.emplace_back(name, count.get<uint32_t>());
  return page;
}

}  // namespace

std::string EncodeHostReport(const HostReport& report) {
  Json instances = Json::object(), storage = Json::object();
  for (const auto& [id, instance] : report.instances) {
    Json entry{{"process", EncodeProcess(instance.process)},
               {"hung", instance.hung},
               {"without_quorum_ms", instance.without_quorum_ms},
               {"super_read_only", instance.super_read_only},
               {"backtracking", instance.backtracking},
               {"pending_reboot", instance.pending_reboot}};
    if (instance.page) entry["page"] = EncodePage(*instance.page);
    if (const auto& time = instance.cpu_time)
      entry["processor_time"] = Json{{"used_ms", time->used_ms}, {"processors", time->cpus}};
    instances[id] = std::move(entry);
  }
  for (const auto& [az, process] : report.storage) storage[az] = EncodeProcess(process);
  return FormatJsonLossy(Json{{"host", report.host},
                              {"leads", report.is_leader},
                              {"instances", std::move(instances)},
                              {"storage", std::move(storage)},
                              {"proxy", EncodeProcess(report.proxy)},
                              {"claims_upgrade_turn", report.upgrade.claims_turn},
                              {"feature_level", report.upgrade.feature_level},
                              {"supported_level", report.upgrade.supported_level},
                              {"memory_bytes", report.resources.memory_bytes},
                              {"available_memory_bytes", report.resources.available_memory_bytes},
                              {"cpus", report.resources.cpus},
                              {"load", report.resources.load},
                              {"revision", report.revision.applied},
                              {"revision_problem", report.revision.problem},
                              {"has_ca_key", report.has_ca_key},
                              {"backup", report.backup}});
}

StatusOr<HostReport> ParseHostReport(std::string_view text) {
  const Json json = TryParseJsonText(text);
  if (!json.is_object()) return InvalidArgument("host report: not a JSON object");
  try {
    HostReport report;
    report.host = json.at("host").get<std::string>();
    report.is_leader = json.at("leads").get<bool>();
    for (const auto& [id, entry] : json.at("instances").items()) {
      InstanceReport instance;
      instance.process = ParseProcess(entry.at("process"));
      instance.hung = entry.at("hung").get<bool>();
      instance.without_quorum_ms = entry.value("without_quorum_ms", uint64_t{0});
      instance.super_read_only = entry.value("super_read_only", false);
      instance.backtracking = entry.value("backtracking", false);
      instance.pending_reboot = entry.value("pending_reboot", std::vector<std::string>());
      if (entry.contains("page")) {
        instance.page = ParsePage(id, entry.at("page"));
        instance.page->pid = instance.process.pid;
        instance.page->start_time = instance.process.start_time;
      }
      if (entry.contains("processor_time")) {
        const Json& time = entry.at("processor_time");
        instance.cpu_time =
            CpuTime{time.at("used_ms").get<uint64_t>(), time.at("processors").get<uint64_t>()};
      }
      report.instances[id] = std::move(instance);
    }
    for (const auto& [az, entry] : json.at("storage").items())
      report.storage[az] = ParseProcess(entry);
    report.proxy = ParseProcess(json.at("proxy"));
    report.resources = {json.value("memory_bytes", uint64_t{0}),
                        json.value("available_memory_bytes", uint64_t{0}),
                        json.value("cpus", uint64_t{0}), json.value("load", 0.0)};
    report.revision = {json.value("revision", uint64_t{0}), json.value("revision_problem", "")};
    report.has_ca_key = json.value("has_ca_key", false);
    report.backup = json.value("backup", "");
    report.upgrade = {json.value("claims_upgrade_turn", false), json.value("feature_level", 1u),
                      json.value("supported_level", 1u)};
    return report;
  } catch (const Json::exception& error) {
    return InvalidArgument("host report: {}", error.what());
  }
}

}  // namespace sixfold::control
