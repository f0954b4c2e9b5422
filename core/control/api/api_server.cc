#include "core/control/api/api_server.h"

#include <event2/buffer.h>
#include <event2/bufferevent_ssl.h>
#include <event2/event.h>
#include <event2/http.h>
#include <event2/keyvalq_struct.h>
#include <openssl/ssl.h>
#include <sys/socket.h>

#include <set>

#include "core/base/unique_fd.h"
#include "core/control/api/api_clients.h"
#include "core/topology/unix_socket.h"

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
  const char* type = nullptr;  // The content type of a successful response.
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

void ForgetRequest(evhttp_connection*, void* argument) {
  static_cast<OpenRequest*>(argument)->request = nullptr;
}

void SendResponse(OpenRequest* open, int http_status, const std::string& text) {
  evhttp_request* const request = std::exchange(open->request, nullptr);
  if (request == nullptr) return;
  evhttp_connection_set_closecb(evhttp_request_get_connection(request), nullptr, nullptr);
  evkeyvalq* const headers = evhttp_request_get_output_headers(request);
  evhttp_add_header(headers, "Content-Type",
                    http_status == HTTP_OK ? open->type : "application/json");
  // These headers prevent caching, content sniffing and framing by other sites.
  evhttp_add_header(headers, "Cache-Control", "no-store");
  evhttp_add_header(headers, "X-Content-Type-Options", "nosniff");
  evhttp_add_header(headers, "Content-Security-Policy",
                    "default-src 'none'; script-src 'self'; style-src 'self'; connect-src 'self'; "
                    "frame-ancestors 'none'; base-uri 'none'; form-action 'none'");
  evbuffer* const body = evbuffer_new();
  evbuffer_add(body, text.data(), text.size());
  open->clients->OnResponseStarted(ClientOf(request));
  evhttp_request_set_on_complete_cb(
      request,
      [](evhttp_request* sent, void* clients) {
        static_cast<ApiClients*>(clients)->OnResponseSent(ClientOf(sent));
      },
      open->clients);
  evhttp_send_reply(request, http_status, nullptr, body);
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
  ApiHandler handler;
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
    auto open = std::make_shared<OpenRequest>(OpenRequest{raw, nullptr, state->clients.get()});
    state->open.insert(open);
    evhttp_connection_set_closecb(evhttp_request_get_connection(raw), ForgetRequest, open.get());
    ApiRequest request;
    request.method = MethodName(raw);
    const evhttp_uri* uri = evhttp_request_get_evhttp_uri(raw);
    const char* path = uri != nullptr ? evhttp_uri_get_path(uri) : nullptr;
    request.path = path != nullptr ? path : "/";
    request.query = QueryOf(uri);
    open->type = ContentTypeOf(request.path);
    const char* const header =
        evhttp_find_header(evhttp_request_get_input_headers(raw), "Authorization");
    if (header != nullptr && std::string_view(header).starts_with(kBearer))
      request.token = header + kBearer.size();
    char* address = nullptr;
    ev_uint16_t port = 0;
    evhttp_connection_get_peer(evhttp_request_get_connection(raw), &address, &port);
    if (address != nullptr) request.address = address;
    evbuffer* const input = evhttp_request_get_input_buffer(raw);
    request.body.resize(evbuffer_get_length(input));
    evbuffer_remove(input, request.body.data(), request.body.size());
    state->handler(request, [open](int http_status, const std::string& body) {
      SendResponse(open.get(), http_status, body);
    });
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
  auto state = std::make_unique<State>();
  state->handler = std::move(handler);
  state->tls = tls;
  state->http = evhttp_new(loop.base());
  evhttp_bound_socket* const bound =
      state->http == nullptr ? nullptr
                             : evhttp_accept_socket_with_handle(state->http, socket.get());
  if (bound == nullptr) return Internal("cannot start the HTTP server");
  int domain = AF_UNIX;
  socklen_t length = sizeof(domain);
  ::getsockopt(socket.get(), SOL_SOCKET, SO_DOMAIN, &domain, &length);
  socket.Release();  // evhttp owns the socket now.
  state->clients =
      std::make_unique<ApiClients>(loop, evhttp_bound_socket_get_listener(bound), settings);
  evhttp_set_bevcb(state->http, State::OnClient, state.get());
  evhttp_set_max_body_size(state->http, domain == AF_UNIX ? kMaxBodyBytes : kMaxTcpBodyBytes);
  evhttp_set_max_headers_size(state->http, kMaxHeaderBytes);
  evhttp_set_timeout(state->http, kIdleTimeoutS);
  evhttp_set_gencb(state->http, State::OnRequest, state.get());
  return std::unique_ptr<ApiServer>(new ApiServer(std::move(state)));
}

}  // namespace sixfold::control
