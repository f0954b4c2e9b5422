#include "core/control/api/api_server.h"

#include <absl/strings/ascii.h>
#include <event2/buffer.h>
#include <event2/bufferevent.h>
#include <event2/bufferevent_ssl.h>
#include <event2/event.h>
#include <event2/http.h>
#include <event2/keyvalq_struct.h>
#include <openssl/ssl.h>
#include <sys/socket.h>

#include <set>

#include "core/cluster/config/cluster_config.h"
#include "core/cluster/topology/unix_socket.h"
#include "core/control/api/api_clients.h"

namespace sixfold::control {
namespace {

constexpr size_t kMaxBodyBytes = 1 << 20;
constexpr size_t kMaxTcpBodyBytes = 64 << 10;  // Hundreds of them may be buffered.
constexpr size_t kMaxHeaderBytes = 16 << 10;
constexpr int kIdleTimeoutS = 30;
constexpr std::string_view kBearer = "Bearer ";

const char* ContentTypeOf(std::string_view path) {
  if (path == kMetricsPath) return "text/plain; version=0.0.4; charset=utf-8";
  if (path == kOpenApiPath) return "application/yaml";
  if (path == "/" || path.ends_with(".html")) return "text/html; charset=utf-8";
  if (path.ends_with(".js")) return "text/javascript; charset=utf-8";
  if (path.starts_with(kLogPath)) return "text/plain; charset=utf-8";
  return path.ends_with(".css") ? "text/css; charset=utf-8" : "application/json";
}

std::string MethodName(evhttp_request* request) {
  switch (evhttp_request_get_command(request)) {
    case EVHTTP_REQ_GET:
      return "GET";
    case EVHTTP_REQ_POST:
      return "POST";
    case EVHTTP_REQ_PUT:
      return "PUT";
    case EVHTTP_REQ_DELETE:
      return "DELETE";
    default:
      return "OTHER";
  }
}

/// A request in progress. `request` is null once the response is sent or the client has
/// disconnected.
struct OpenRequest {
  evhttp_request* request = nullptr;
  ApiClients* clients = nullptr;
};

bufferevent* ClientOf(evhttp_request* request) {
  return evhttp_connection_get_bufferevent(evhttp_request_get_connection(request));
}

std::map<std::string, std::string> QueryOf(const evhttp_uri* uri) {
  std::map<std::string, std::string> query;
  const char* const text = uri == nullptr ? nullptr : evhttp_uri_get_query(uri);
  evkeyvalq pairs{};
  if (text == nullptr || evhttp_parse_query_str(text, &pairs) != 0) return query;
  for (const evkeyval* pair = pairs.tqh_first; pair != nullptr; pair = pair->next.tqe_next)
    query[pair->key] = pair->value;
  evhttp_clear_headers(&pairs);
  return query;
}

/// Returns the headers by lowercase name. The values of a repeated header are joined by commas.
std::map<std::string, std::string> HeadersOf(evhttp_request* request) {
  std::map<std::string, std::string> headers;
  for (const evkeyval* header = evhttp_request_get_input_headers(request)->tqh_first;
       header != nullptr; header = header->next.tqe_next) {
    const auto [entry, added] = headers.emplace(absl::AsciiStrToLower(header->key), header->value);
    if (!added) entry->second += fmt::format(",{}", header->value);
  }
  return headers;
}

/// Names the operating system user at the other end of a Unix socket. The numeric ID is used,
/// because looking up a name could block on a directory service.
std::string UnixCaller(int socket, const ApiRequest& request) {
  ucred peer{};
  socklen_t length = sizeof(peer);
  if (::getsockopt(socket, SOL_SOCKET, SO_PEERCRED, &peer, &length) != 0) return "unknown";
  std::string process = fmt::format("uid {} (pid {})", peer.uid, peer.pid);
  const auto claimed = request.headers.find(kCallerHeader);
  if (claimed == request.headers.end()) return process;
  return fmt::format("{} for {}", process, claimed->second);
}

bool IsUnixSocket(int socket) {
  int domain = AF_UNIX;
  socklen_t length = sizeof(domain);
  ::getsockopt(socket, SOL_SOCKET, SO_DOMAIN, &domain, &length);
  return domain == AF_UNIX;
}

ApiRequest ReadRequest(evhttp_request* raw, bool unix_socket) {
  ApiRequest request{.method = MethodName(raw), .headers = HeadersOf(raw)};
  const evhttp_uri* const uri = evhttp_request_get_evhttp_uri(raw);
  const char* const path = uri != nullptr ? evhttp_uri_get_path(uri) : nullptr;
  const char* const query = uri != nullptr ? evhttp_uri_get_query(uri) : nullptr;
  request.path = path != nullptr ? path : "/";
  request.query_text = query != nullptr ? query : "";
  request.query = QueryOf(uri);
  if (const auto header = request.headers.find("authorization");
      header != request.headers.end() && header->second.starts_with(kBearer))
    request.token = header->second.substr(kBearer.size());
  if (unix_socket) {
    request.caller = UnixCaller(bufferevent_getfd(ClientOf(raw)), request);
  } else {
    char* address = nullptr;
    ev_uint16_t port = 0;
    evhttp_connection_get_peer(evhttp_request_get_connection(raw), &address, &port);
    if (address != nullptr) request.address = address;
  }
  evbuffer* const input = evhttp_request_get_input_buffer(raw);
  request.body.resize(evbuffer_get_length(input));
  evbuffer_remove(input, request.body.data(), request.body.size());
  return request;
}

void ForgetRequest(evhttp_connection*, void* argument) {
  static_cast<OpenRequest*>(argument)->request = nullptr;
}

void SendResponse(OpenRequest* open, const HttpResponse& response) {
  evhttp_request* const request = std::exchange(open->request, nullptr);
  if (request == nullptr) return;
  evhttp_connection_set_closecb(evhttp_request_get_connection(request), nullptr, nullptr);
  evkeyvalq* const headers = evhttp_request_get_output_headers(request);
  for (const auto& [name, value] : response.headers)
    evhttp_add_header(headers, name.c_str(), value.c_str());
  // These headers prevent caching, content sniffing and framing by other sites.
  evhttp_add_header(headers, "Cache-Control", "no-store");
  evhttp_add_header(headers, "X-Content-Type-Options", "nosniff");
  evhttp_add_header(headers, "Content-Security-Policy",
                    "default-src 'none'; script-src 'self'; style-src 'self'; connect-src 'self'; "
                    "frame-ancestors 'none'; base-uri 'none'; form-action 'none'");
  evbuffer* const body = evbuffer_new();
  evbuffer_add(body, response.body.data(), response.body.size());
  open->clients->OnResponseStarted(ClientOf(request));
  evhttp_request_set_on_complete_cb(
      request,
      [](evhttp_request* sent, void* clients) {
        static_cast<ApiClients*>(clients)->OnResponseSent(ClientOf(sent));
      },
      open->clients);
  evhttp_send_reply(request, response.http_status, nullptr, body);
  evbuffer_free(body);
}

bufferevent* TlsClient(event_base* base, SSL_CTX* context) {
  bufferevent* const client = bufferevent_openssl_socket_new(
      base, -1, SSL_new(context), BUFFEREVENT_SSL_ACCEPTING, BEV_OPT_CLOSE_ON_FREE);
  if (client != nullptr) bufferevent_openssl_set_allow_dirty_shutdown(client, 1);
  return client;
}

}  // namespace

int HttpStatusOf(const Status& status) {
  switch (status.code()) {
    case StatusCode::kInvalidArgument:
    case StatusCode::kOutOfRange:
      return 400;
    case StatusCode::kNotFound:
      return 404;
    case StatusCode::kAborted:
    case StatusCode::kAlreadyExists:
    case StatusCode::kFailedPrecondition:
      return 409;
    case StatusCode::kDeadlineExceeded:
    case StatusCode::kResourceExhausted:
    case StatusCode::kUnavailable:
      return 503;
    default:  // Includes kPermissionDenied, which is about sixfoldd's own access to a file.
      return 500;
  }
}

struct ApiServer::State {
  HttpHandler handler;
  bool unix_socket = false;
  SSL_CTX* tls = nullptr;
  evhttp* http = nullptr;
  std::unique_ptr<ApiClients> clients;
  std::set<std::shared_ptr<OpenRequest>> open;

  ~State() {
    // Detach the requests first, so that late replies do nothing.
    for (const auto& request : open) {
      if (request->request != nullptr)
        evhttp_connection_set_closecb(evhttp_request_get_connection(request->request), nullptr,
                                      nullptr);
      request->request = nullptr;
    }
    if (http != nullptr) evhttp_free(http);
  }

  static bufferevent* OnClient(event_base* base, void* argument) {
    auto* state = static_cast<State*>(argument);
    bufferevent* const client = state->tls != nullptr
                                    ? TlsClient(base, state->tls)
                                    : bufferevent_socket_new(base, -1, BEV_OPT_CLOSE_ON_FREE);
    if (client != nullptr) state->clients->Add(client);
    return client;
  }

  static void OnRequest(evhttp_request* raw, void* argument) {
    auto* state = static_cast<State*>(argument);
    std::erase_if(state->open, [](const auto& request) { return request->request == nullptr; });
    state->clients->OnRequest(ClientOf(raw));
    auto open = std::make_shared<OpenRequest>(OpenRequest{raw, state->clients.get()});
    state->open.insert(open);
    evhttp_connection_set_closecb(evhttp_request_get_connection(raw), ForgetRequest, open.get());
    state->handler(ReadRequest(raw, state->unix_socket),
                   [open](const HttpResponse& response) { SendResponse(open.get(), response); });
  }
};

ApiServer::ApiServer(std::unique_ptr<State> state) : state_(std::move(state)) {}
ApiServer::~ApiServer() = default;

StatusOr<std::unique_ptr<ApiServer>> ApiServer::Open(EventLoop& loop,
                                                     const ClusterSettings& settings,
                                                     const std::string& path, ApiHandler handler) {
  ASSIGN_OR_RETURN(UniqueFd socket, topology::ListenUnix(path, SOCK_STREAM));
  return Open(loop, settings, std::move(socket), std::move(handler));
}

StatusOr<std::unique_ptr<ApiServer>> ApiServer::Open(EventLoop& loop,
                                                     const ClusterSettings& settings,
                                                     UniqueFd socket, ApiHandler handler,
                                                     ssl_ctx_st* tls) {
  const size_t max_body_bytes = IsUnixSocket(socket.get()) ? kMaxBodyBytes : kMaxTcpBodyBytes;
  const auto with_content_type = [handler = std::move(handler)](const ApiRequest& request,
                                                                HttpReply reply) {
    handler(request, [type = ContentTypeOf(request.path), reply = std::move(reply)](
                         int http_status, const std::string& body) {
      reply({http_status,
             body,
             {{"Content-Type", http_status == HTTP_OK ? type : "application/json"}}});
    });
  };
  return OpenHttp(loop, settings, std::move(socket), with_content_type, tls, max_body_bytes);
}

StatusOr<std::unique_ptr<ApiServer>> ApiServer::OpenHttp(EventLoop& loop,
                                                         const ClusterSettings& settings,
                                                         UniqueFd socket, HttpHandler handler,
                                                         ssl_ctx_st* tls, size_t max_body_bytes) {
  auto state = std::make_unique<State>();
  state->unix_socket = IsUnixSocket(socket.get());
  state->handler = std::move(handler);
  state->tls = tls;
  state->http = evhttp_new(loop.base());
  evhttp_bound_socket* const bound =
      state->http == nullptr ? nullptr
                             : evhttp_accept_socket_with_handle(state->http, socket.get());
  if (bound == nullptr) return Internal("cannot start the HTTP server");
  socket.Release();  // evhttp owns the socket now.
  state->clients =
      std::make_unique<ApiClients>(loop, evhttp_bound_socket_get_listener(bound), settings);
  evhttp_set_bevcb(state->http, State::OnClient, state.get());
  evhttp_set_max_body_size(state->http, static_cast<ev_ssize_t>(max_body_bytes));
  evhttp_set_max_headers_size(state->http, kMaxHeaderBytes);
  evhttp_set_timeout(state->http, kIdleTimeoutS);
  evhttp_set_gencb(state->http, State::OnRequest, state.get());
  return std::unique_ptr<ApiServer>(new ApiServer(std::move(state)));
}

}  // namespace sixfold::control
