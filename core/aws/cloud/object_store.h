// Defines the interface to a store of named objects, such as a directory or an S3 bucket. The
// simulator replaces it with a store that loses replies and lists objects late.
//
// An object name is a relative path whose parts are separated by "/". Objects are written whole: a
// reader sees either a complete object or none. All functions block, and are thread-safe.
//
// Every function may fail with these codes, and its message names the object:
//
//   Unavailable        The store cannot be reached or is too slow. A write may have taken effect.
//   ResourceExhausted  The store is full.
//   PermissionDenied   The credentials are missing or wrong.
//   FailedPrecondition The bucket or the directory's parent does not exist.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/status.h"

namespace sixfold::cloud {

struct ObjectInfo {
  std::string name;
  uint64_t bytes = 0;
};

class ObjectStore {
 public:
  virtual ~ObjectStore() = default;

  /// Returns the location for messages, such as "s3://bucket/prefix". It contains no credentials.
  virtual std::string url() const = 0;

  /// Creates or replaces an object. It is durable when this returns OK.
  virtual Status Put(const std::string& name, std::string_view bytes) = 0;

  /// Creates an object as Put() does, but fails with AlreadyExists if the name is in use.
  virtual Status PutIfAbsent(const std::string& name, std::string_view bytes) = 0;

  /// Returns the contents of an object, or NotFound.
  virtual StatusOr<std::string> Get(const std::string& name) = 0;

  /// Returns the objects whose names start with `prefix`, which is empty or ends with "/", in
  /// ascending order of their names. Objects that were written recently may be missing.
  virtual StatusOr<std::vector<ObjectInfo>> List(const std::string& prefix) = 0;

  /// Deletes an object. An object that does not exist is not an error.
  virtual Status Delete(const std::string& name) = 0;

  /// Makes current and future calls fail promptly with Cancelled, so that a process can exit.
  virtual void Cancel() {}
};

}  // namespace sixfold::cloud
