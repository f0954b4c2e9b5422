// Stores and loads backup objects. Every object has the same envelope, which compresses its body
// and protects it with a checksum (docs/internals/formats/backup.md):
//
//   offset  size  field
//        0     8  magic "SXFBACKP"
//        8     2  version: 1
//       10     2  codec: 1 = Zstandard
//       12     4  key ID: 0; an object with 1 belongs to encryption/encrypted_store.h
//       16     8  size of the body
//       24        compressed body
//     last     8  XXH3 of all preceding bytes, seeded with the XXH3 of the object's name
//
// The name is part of the checksum, so an intact object under the wrong name is also rejected. All
// functions block, and are thread-safe.
#pragma once

#include <string>
#include <string_view>

#include "core/aws/cloud/object_store.h"

namespace sixfold::storage::backup {

using cloud::ObjectStore;

/// Returns the bytes to store for an object with this name and body.
std::string SealObject(std::string_view name, std::string_view body);

/// Returns the body of a stored object. Fails with DataLoss if it is truncated or corrupt, and with
/// FailedPrecondition if it has a newer format than this program supports.
StatusOr<std::string> UnsealObject(std::string_view name, std::string_view stored);

/// Returns the DataLoss error for an object that the backup refers to, but that does not exist.
Status MissingObject(const ObjectStore& store, std::string_view name);

/// Returns the body of an object that must exist. Fails with DataLoss, naming the object, if it is
/// missing or damaged.
StatusOr<std::string> LoadBody(ObjectStore& store, const std::string& name);

/// Loads an object that must exist, and decodes it with T::Decode(). Fails as LoadBody() does.
template <typename T>
StatusOr<T> LoadObject(ObjectStore& store, const std::string& name) {
  ASSIGN_OR_RETURN(const std::string body, LoadBody(store, name));
  StatusOr<T> object = T::Decode(body);
  if (object.ok()) return object;
  return WithContext(object.status(), fmt::format("backup object {}/{}", store.url(), name));
}

/// Encodes an object with T::Encode() and stores it durably.
template <typename T>
Status StoreObject(ObjectStore& store, const std::string& name, const T& object) {
  return store.Put(name, SealObject(name, object.Encode()));
}

}  // namespace sixfold::storage::backup
