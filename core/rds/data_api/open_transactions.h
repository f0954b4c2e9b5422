// OpenTransactions keeps the connections of the transactions that span several requests.
//
// Invariants
// 1. A transaction has one connection for its whole life. If that connection fails, as it does in a
//    failover, the transaction ends, so none of its statements can run outside of it.
// 2. At most one request uses a transaction at a time, by holding its Lease.
// 3. A transaction that ends without a commit is rolled back, because its connection is closed.
//
// The class is thread-safe. A thread of its own closes the transactions that have expired.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <string>

#include "core/base/clock.h"
#include "core/base/mutex.h"

namespace sixfold::rds {

class DatabaseConnection;

class OpenTransactions {
 public:
  static constexpr size_t kMaxTransactions = 500;
  static constexpr uint64_t kIdleTimeoutMs = 3 * 60'000;
  static constexpr uint64_t kMaxAgeMs = 24 * 3'600'000;

  /// Grants the use of a transaction. Its destruction starts the idle timeout again.
  class Lease {
   public:
    Lease(OpenTransactions& transactions, std::string id,
          std::shared_ptr<DatabaseConnection> connection)
        : transactions_(transactions), id_(std::move(id)), connection_(std::move(connection)) {}
    Lease(const Lease&) = delete;
    ~Lease() { transactions_.Release(id_); }

    const std::shared_ptr<DatabaseConnection>& connection() const { return connection_; }
    /// Makes the transaction's ID invalid. The connection closes when its last user releases it.
    void End() { transactions_.Remove(id_); }

   private:
    OpenTransactions& transactions_;
    const std::string id_;
    const std::shared_ptr<DatabaseConnection> connection_;
  };

  /// `clock` must be thread-safe and outlive the object, which must outlive its leases.
  explicit OpenTransactions(const Clock& clock);
  ~OpenTransactions();

  /// Registers a connection that has begun a transaction, and returns a new ID. `owner` identifies
  /// the cluster and the secret. Throws BadRequestException if there are too many transactions.
  std::string Add(std::string owner, std::shared_ptr<DatabaseConnection> connection);
  /// Throws TransactionNotFoundException unless the transaction is open and belongs to `owner`, and
  /// DatabaseErrorException if another request is using it.
  std::shared_ptr<Lease> Acquire(const std::string& id, const std::string& owner);

 private:
  struct Entry {
    std::string owner;
    std::shared_ptr<DatabaseConnection> connection;
    uint64_t begun_ms = 0;
    uint64_t used_ms = 0;
    bool leased = false;
  };
  struct ExpiryThread;

  void Release(const std::string& id);
  void Remove(const std::string& id);
  bool HasExpired(const Entry& entry) const;
  void CloseExpired() ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);
  void RunExpiry();

  const Clock& clock_;
  Mutex mutex_;
  ConditionVariable changed_;
  std::map<std::string, Entry> entries_ ABSL_GUARDED_BY(mutex_);
  bool stopping_ ABSL_GUARDED_BY(mutex_) = false;
  std::unique_ptr<ExpiryThread> expiry_;
};

}  // namespace sixfold::rds
