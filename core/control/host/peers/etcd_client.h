// A client for etcd's version 3 API over its JSON gateway. It sends one request at a time, on a
// thread of its own. Its methods and callbacks run on the event loop's thread. After a request
// fails, the next one goes to the next endpoint.
//
// Over HTTPS, the client presents this host's certificate. The certificate of etcd must be signed
// by the cluster's CA and must name the address of the endpoint.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "core/aws/cloud/http_client.h"
#include "core/base/net/tls_identity.h"
#include "core/base/runtime/event_loop.h"
#include "core/base/runtime/worker_thread.h"
#include "core/base/status.h"
#include "core/cluster/messages/json_struct.h"
#include "core/control/host/supervisor/callbacks.h"

namespace sixfold {
struct ClusterConfig;
}  // namespace sixfold

namespace sixfold::control {

/// Carries requests to etcd. The simulator has its own implementation.
class EtcdApi {
 public:
  using Done = std::function<void(StatusOr<std::string> json)>;

  virtual ~EtcdApi() = default;
  virtual bool busy() const = 0;
  /// Sends a POST request to `path`, which starts with "/v3/". Must not be called while busy().
  /// `done` receives the response body, or Unavailable after at most a few seconds. It never
  /// runs before this function returns.
  virtual void Post(const std::string& path, const std::string& json, Done done) = 0;
};

class EtcdClient final : public EtcdApi {
 public:
  /// Creates a client. `endpoints` must not be empty, and each has the form "host:port" or
  /// "https://host:port".
  EtcdClient(EventLoop& loop, std::vector<std::string> endpoints, const TlsFiles& tls = {});
  /// Creates a client for the cluster's endpoints. It begins with the member on this host, if there
  /// is one.
  EtcdClient(EventLoop& loop, const ClusterConfig& cluster);
  ~EtcdClient() override;

  bool busy() const override { return done_ != nullptr; }
  void Post(const std::string& path, const std::string& json, Done done) override;
  const std::string& endpoint() const { return endpoints_[current_]; }

 private:
  /// Runs on the worker's thread.
  StatusOr<std::string> Exchange(const cloud::HttpRequest& request);
  void Finish(StatusOr<std::string> answer);

  const std::vector<std::string> endpoints_;
  size_t current_ = 0;
  bool connected_ = false;                            // True if the last request has succeeded.
  const StatusOr<std::unique_ptr<TlsIdentity>> tls_;  // Null if no endpoint uses HTTPS.
  cloud::HttpClient http_;
  Done done_;
  /// The worker stores the answer here. Its callback does nothing if this has been destroyed.
  const std::shared_ptr<StatusOr<std::string>> answer_ = std::make_shared<StatusOr<std::string>>();
  WorkerThread worker_;
};

/// Returns how often a host reads a key that other hosts change. The interval grows with the number
/// of hosts, so that the load on etcd does not.
uint64_t EtcdReadIntervalMs(const ClusterConfig& cluster);

/// Encodes bytes in base64, which etcd's JSON uses for keys and values.
std::string EncodeBase64(std::string_view bytes);
/// Decodes base64. Returns InvalidArgument if the text is malformed.
StatusOr<std::string> DecodeBase64(std::string_view text);

/// In `deletes` and `otherwise_read`, a key that ends with a slash selects all keys below it.
struct EtcdTransaction {
  /// The conditions. An empty value requires that the key does not exist.
  std::map<std::string, std::string> expected = {};
  std::map<std::string, std::string> puts = {};
  std::vector<std::string> deletes = {};
  std::vector<std::string> otherwise_read = {};  // The keys to return if a condition fails.
  std::string lease = {};                        // The lease to which `puts` are attached, if any.
};

struct EtcdResult {
  bool succeeded = false;
  std::map<std::string, std::string> values;
};

/// Returns the request for the method KV.Txn.
nlohmann::json EtcdRequest(const EtcdTransaction& transaction);
/// Returns the request for the method KV.Range.
nlohmann::json EtcdRange(std::string key);

/// Sends a transaction. `client` must not be busy. The only error is Unavailable.
void RunEtcdTransaction(EtcdApi& client, const EtcdTransaction& transaction,
                        ResultCallback<EtcdResult> done);

}  // namespace sixfold::control
