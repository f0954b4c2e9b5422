#include "core/control/host/access/admin_audit_log.h"

#include <absl/strings/ascii.h>
#include <fcntl.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <cstring>
#include <nlohmann/json.hpp>

#include "core/base/json_text.h"
#include "core/base/log.h"
#include "core/base/random.h"
#include "core/base/unique_fd.h"
#include "core/base/utc_time.h"
#include "core/base/uuid.h"

namespace sixfold::control {
namespace {

using AuditEntry = nlohmann::ordered_json;

constexpr off_t kAuditFileBytes = 16 << 20;  // A larger file is rotated.
constexpr int kRotatedAuditFiles = 9;
constexpr size_t kMaxAuditedTextBytes = 1024;
constexpr size_t kMaxAuditedParameterBytes = 16 << 10;
constexpr int kMaxAuditedDepth = 16;

/// Returns true for a member that can hold a secret. "yaml" is a whole configuration file.
bool IsSecretMember(const std::string& name) {
  const std::string lower = absl::AsciiStrToLower(name);
  if (lower.ends_with("id") || lower.ends_with("arn")) return false;
  for (const char* word : {"password", "secret", "token"})
    if (lower.contains(word)) return true;
  return lower == "text" || lower == "yaml" || lower == "sql";
}

void RedactSecrets(AuditEntry& value) {
  if (value.is_string() && value.get_ref<std::string&>().size() > kMaxAuditedTextBytes)
    value = value.get_ref<std::string&>().substr(0, kMaxAuditedTextBytes) + "...";
  if (!value.is_structured()) return;
  for (auto& [name, member] : value.items()) {
    if (value.is_object() && IsSecretMember(name)) {
      member = "(redacted)";
    } else {
      RedactSecrets(member);
    }
  }
}

AuditEntry AuditedParameters(const std::string& text) {
  const auto is_shallow = [](int depth, AuditEntry::parse_event_t, AuditEntry&) {
    return depth < kMaxAuditedDepth;
  };
  AuditEntry parameters = TryParseJsonText<AuditEntry>(text, is_shallow);
  if (!parameters.is_object()) return AuditEntry::object();
  RedactSecrets(parameters);
  const std::string redacted = FormatJsonLossy(parameters);
  if (redacted.size() <= kMaxAuditedParameterBytes) return parameters;
  return {{"truncated", redacted.substr(0, kMaxAuditedParameterBytes)}};
}

/// Renames `path` to `path`.1, and so on, if the open file `fd` is full and still has that name.
void RotateAuditFile(int fd, const std::string& path) {
  struct stat opened {
  }, named{};
  if (::fstat(fd, &opened) != 0 || opened.st_size < kAuditFileBytes ||
      ::flock(fd, LOCK_EX | LOCK_NB) != 0 || ::stat(path.c_str(), &named) != 0 ||
      named.st_ino != opened.st_ino)
    return;
  for (int n = kRotatedAuditFiles; n > 0; --n)
    ::rename((n == 1 ? path : fmt::format("{}.{}", path, n - 1)).c_str(),
             fmt::format("{}.{}", path, n).c_str());
}

void AppendAuditLine(const std::string& path, const std::string& line) {
  const std::string text = line + "\n";
  const UniqueFd file(::open(path.c_str(), O_WRONLY | O_APPEND | O_CREAT | O_CLOEXEC, 0600));
  errno = file.valid() ? ENOSPC : errno;  // A short write sets no error.
  if (!file.valid() ||
      ::write(file.get(), text.data(), text.size()) != static_cast<ssize_t>(text.size()))
    return log::Warning("cannot write to {}: {}; the entry is {}", path, std::strerror(errno),
                        line);
  RotateAuditFile(file.get(), path);
}

}  // namespace

void AdminAuditLog::RecordRequest(const std::string& request_id,
                                  const AuditedRequest& request) const {
  AuditEntry entry{{"time", FormatUtcTime(clock_.WallMicros())},
                   {"request_id", request_id},
                   {"caller", request.caller}};
  if (!request.address.empty()) entry["address"] = request.address;
  entry["action"] = request.action.substr(0, kMaxAuditedTextBytes);
  if (!request.cluster.empty()) entry["cluster"] = request.cluster;
  entry["parameters"] = AuditedParameters(request.parameters);
  Append(FormatJsonLossy(entry));
}

void AdminAuditLog::RecordResult(const std::string& request_id, int http_status,
                                 std::string_view error) const {
  AuditEntry entry{{"time", FormatUtcTime(clock_.WallMicros())},
                   {"request_id", request_id},
                   {"status", http_status}};
  if (!error.empty()) entry["error"] = error.substr(0, kMaxAuditedTextBytes);
  Append(FormatJsonLossy(entry));
}

void AdminAuditLog::Append(const std::string& line) const {
  if (!writes_->Post(std::bind_front(AppendAuditLine, path_, line)) || !writes_->Flush())
    log::Info("the write to {} is delayed; the entry is {}", path_, line);
}

std::string NewRequestId() {
  SystemRandom random;
  return Uuid::Generate(random).ToString();
}

}  // namespace sixfold::control
