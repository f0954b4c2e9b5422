// DeploymentKeys holds the keys that encrypt the values in the store. They never enter the store:
// each host keeps them in a file, and the hosts exchange them over mutual TLS.
//
// The first host that writes creates a key of round 0. After a host has left, a key of the next
// round is used for all later writes. Older keys are kept, so that a store that was restored from a
// snapshot remains readable.
#pragma once

#include <functional>
#include <map>
#include <string>

#include "core/base/random.h"
#include "core/base/status.h"

namespace sixfold::control {

class DeploymentKeys {
 public:
  /// Stores the result of Encode() durably.
  using Save = std::function<Status(const std::string& text)>;

  /// `text` is what was last saved. `random` must outlive the object.
  DeploymentKeys(const std::string& text, Save save, Random& random);

  /// Returns the bytes of a key, or null if this host lacks it.
  const std::string* Find(const std::string& id) const;
  /// Returns the ID of the key for the next write, and creates one if there is none. It prefers
  /// `in_use`, the key of the last write, unless a later round has begun.
  StatusOr<std::string> ChooseForWriting(const std::string& in_use);

  /// Returns the round of a key, which this host must have.
  uint64_t RoundOf(const std::string& id) const { return keys_.at(id).round; }
  uint64_t latest_round() const;
  /// Creates a key durably.
  Status BeginRound(uint64_t round);

  /// Returns one line for each key, with its round and its bytes in base64.
  std::string Encode() const { return Format(keys_); }
  /// Adds the keys of another host durably. Ignores malformed lines.
  Status Merge(const std::string& text) { return Add(Parse(text)); }

 private:
  struct Key {
    uint64_t round = 0;
    std::string bytes;
  };
  using Keys = std::map<std::string, Key>;  // By ID.

  static Keys Parse(const std::string& text);
  static std::string Format(const Keys& keys);
  Status Add(Keys added);

  Keys keys_;
  const Save save_;
  Random& random_;
};

}  // namespace sixfold::control
