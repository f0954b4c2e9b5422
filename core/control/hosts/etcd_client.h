// etcd's version 3 API over its JSON gateway: one request at a time, on the loop's thread. Of
// several endpoints the next one is asked after one failed.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/runtime/event_loop.h"
#include "core/base/status.h"

struct evhttp_connection;
struct evhttp_request;

namespace sixfold::control {

class EtcdClient {
 public:
  using Done = std::function<void(StatusOr<std::string> json)>;

  /// `endpoints` are "host:port".
  EtcdClient(EventLoop& loop, std::vector<std::string> endpoints);
  ~EtcdClient();

  bool busy() const { return done_ != nullptr; }
  /// POSTs to "/v3/…"; not while busy. `done` never runs before this returns.
  void Post(const std::string& path, const std::string& json, Done done);
  const std::string& endpoint() const { return endpoints_[current_]; }

 private:
  static void OnAnswer(evhttp_request* request, void* self);
  void Finish(StatusOr<std::string> answer);
  void Connect();
  void Disconnect();

  EventLoop& loop_;
  const std::vector<std::string> endpoints_;
  size_t current_ = 0;
  evhttp_connection* connection_ = nullptr;
  evhttp_request* request_ = nullptr;
  Done done_;
  EventLoop::Watch limit_;
  EventLoop::Watch finishing_;
};

/// etcd's JSON has keys and values in base64.
std::string EncodeBase64(std::string_view bytes);
StatusOr<std::string> DecodeBase64(std::string_view text);

}  // namespace sixfold::control
