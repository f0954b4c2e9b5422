#include "core/cluster/topology/topology.h"

#include <fcntl.h>
#include <sys/inotify.h>

#include <cerrno>
#include <fstream>
#include <iterator>
#include <nlohmann/json.hpp>

#include "core/base/disk/private_files.h"
#include "core/base/disk/text_file.h"
#include "core/base/json_text.h"
#include "core/cluster/topology/memory_file.h"

namespace sixfold::topology {
namespace {

using Json = nlohmann::json;

constexpr int kTopologyVersion = 1;
constexpr uint64_t kPollIntervalUs = 1'000'000;

Json EncodeMember(const Member& member, bool writer) {
  return Json{{"id", member.id},
              {"az", member.az},
              {"tier", member.tier},
              {"role", writer ? "writer" : "reader"},
              {"state", ToString(member.state)},
              {"local", member.local},
              {"mysql_address", member.mysql_address},
              {"pid", member.pid},
              {"start_time", member.start_time},
              {"accepts_writes", member.accepts_writes}};
}

StatusOr<MemberState> ParseMemberState(const std::string& text) {
  for (const auto state : {MemberState::kDown, MemberState::kUp, MemberState::kDraining})
    if (text == ToString(state)) return state;
  return InvalidArgument("topology record: unknown state \"{}\"", text);
}

StatusOr<Topology> ReadTopologyFile(const std::string& path) {
  const StatusOr<std::string> text = ReadTextFile(path);
  if (!text.ok()) return NotFound("no topology record {}", path);
  return ParseTopology(*text);
}

StatusOr<Topology> ReadLiveTopology(const std::string& path) {
  ASSIGN_OR_RETURN(const std::string text, LiveFile::Read(path));
  return ParseTopology(text);
}

}  // namespace

std::string_view ToString(MemberState state) {
  switch (state) {
    case MemberState::kDown:
      return "down";
    case MemberState::kUp:
      return "up";
    case MemberState::kDraining:
      return "draining";
  }
  return "unknown";
}

const Member* Topology::Find(std::string_view id) const {
  for (const Member& member : members)
    if (member.id == id) return &member;
  return nullptr;
}

std::string EncodeTopology(const Topology& topology) {
  Json members = Json::array();
  for (const Member& member : topology.members)
    members.push_back(EncodeMember(member, member.id == topology.writer));
  return FormatJson(Json{{"version", kTopologyVersion},
                         {"cluster", topology.cluster},
                         {"epoch", topology.epoch.value()},
                         {"revision", topology.revision},
                         {"writer", topology.writer},
                         {"instances", std::move(members)}});
}

StatusOr<Topology> ParseTopology(std::string_view text) {
  const Json json = TryParseJsonText(text);
  if (!json.is_object()) return InvalidArgument("topology record: not a JSON object");
  try {
    if (json.at("version").get<int>() != kTopologyVersion)
      return FailedPrecondition("topology record: version {}, expected {}",
                                json.at("version").get<int>(), kTopologyVersion);
    Topology topology;
    topology.cluster = json.at("cluster").get<std::string>();
    topology.epoch = Epoch(json.at("epoch").get<uint64_t>());
    topology.revision = json.at("revision").get<uint64_t>();
    topology.writer = json.at("writer").get<std::string>();
    for (const Json& entry : json.at("instances")) {
      Member member;
      member.id = entry.at("id").get<std::string>();
      member.az = entry.at("az").get<std::string>();
      member.tier = entry.at("tier").get<uint32_t>();
      ASSIGN_OR_RETURN(member.state, ParseMemberState(entry.at("state").get<std::string>()));
      member.local = entry.at("local").get<bool>();
      member.mysql_address = entry.at("mysql_address").get<std::string>();
      member.pid = entry.at("pid").get<uint64_t>();
      member.start_time = entry.at("start_time").get<uint64_t>();
      member.accepts_writes = entry.value("accepts_writes", false);
      if ((entry.at("role").get<std::string>() == "writer") != (member.id == topology.writer))
        return InvalidArgument("topology record: instance {} and the writer field disagree",
                               member.id);
      if (topology.Find(member.id) != nullptr)
        return InvalidArgument("topology record: instance {} is listed twice", member.id);
      topology.members.push_back(std::move(member));
    }
    if (!topology.writer.empty() && topology.Find(topology.writer) == nullptr)
      return InvalidArgument("topology record: writer {} is not a listed instance",
                             topology.writer);
    return topology;
  } catch (const Json::exception& error) {
    return InvalidArgument("topology record: {}", error.what());
  }
}

StatusOr<Topology> ReadTopology(const std::string& path) {
  StatusOr<Topology> live = ReadLiveTopology(path);
  return live.ok() ? live : ReadTopologyFile(path);
}

Status WriteTopology(const std::string& path, const Topology& topology) {
  if (const auto existing = ReadTopologyFile(path);
      existing.ok() && !topology.Supersedes(*existing))
    return FailedPrecondition("topology record ({}, {}) does not supersede ({}, {})",
                              topology.epoch.value(), topology.revision, existing->epoch.value(),
                              existing->revision);
  const std::string temporary = path + ".new";
  {
    std::ofstream stream(temporary, std::ios::trunc);
    // A stream cannot set the file's mode, and a default ACL overrides the umask.
    SecureFile(temporary);
    stream << EncodeTopology(topology) << "\n";
    stream.flush();
    if (!stream) return ErrnoStatus(errno, "write " + temporary);
  }
  if (::rename(temporary.c_str(), path.c_str()) != 0)
    return ErrnoStatus(errno, "rename to " + path);
  return OkStatus();
}

TopologyWatcher::TopologyWatcher(EventLoop& loop, std::string path,
                                 std::function<void(const Topology&)> changed)
    : loop_(loop), path_(std::move(path)), changed_(std::move(changed)) {}

Status TopologyWatcher::Start() {
  inotify_.Reset(::inotify_init1(IN_NONBLOCK | IN_CLOEXEC));
  if (!inotify_.valid()) return ErrnoStatus(errno, "inotify_init");
  const std::string directory = path_.substr(0, path_.rfind('/'));
  if (::inotify_add_watch(inotify_.get(), directory.c_str(), IN_MOVED_TO) < 0)
    return ErrnoStatus(errno, "watch directory " + directory);
  readable_ = loop_.WatchFd(inotify_.get(), EventLoop::kRead, [this](unsigned) {
    char buffer[4096];
    while (::read(inotify_.get(), buffer, sizeof(buffer)) > 0) {
    }
    Check();
  });
  periodic_ = loop_.Every(kPollIntervalUs, [this] { Check(); });
  Check();
  return OkStatus();
}

void TopologyWatcher::Check() {
  const int watch = ::inotify_add_watch(inotify_.get(), LiveFile::LinkOf(path_).c_str(), IN_ATTRIB);
  if (const int former = std::exchange(live_watch_, watch); former >= 0 && former != watch)
    ::inotify_rm_watch(inotify_.get(), former);
  auto next = ReadLiveTopology(path_);
  const bool is_live = next.ok();
  if (!is_live) next = ReadTopologyFile(path_);
  if (!next.ok() || *next == current_) return;
  if (is_live ? next->epoch < current_.epoch : !next->Supersedes(current_)) return;
  current_ = std::move(*next);
  changed_(current_);
}

}  // namespace sixfold::topology
