// MemoryStore stands in for the store on a host's disk.
#pragma once

#include <optional>
#include <string>

#include "core/control/host/supervisor/callbacks.h"
#include "core/control/store/store.h"

namespace sixfold::control {

class MemoryStore final : public Store {
 public:
  void Read(const std::string& known_version,
            ResultCallback<std::optional<StoreContents>> done) override {
    done(known_version == contents.version ? std::nullopt : std::optional(contents));
  }
  void Write(const StoreWrite& write, StatusCallback done) override {
    if (full) return done(Unavailable("database space exceeded"));
    if (checks_version && write.expected_version != contents.version)
      return done(Aborted("changed"));
    contents.version = write.changes.version;
    for (const auto& [key, value] : write.changes.values) contents.values[key] = value;
    done(OkStatus());
  }

  StoreContents contents;
  bool full = false;
  bool checks_version = true;
};

}  // namespace sixfold::control
