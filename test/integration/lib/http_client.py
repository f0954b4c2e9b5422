"""An HTTP client for the console, the API and the metrics of sixfoldd over TCP."""
import json
import urllib.error
import urllib.request


def http_request(address, path, token=None, method="GET", body=None, context=None):
    """Returns the status, headers and text of the response. `body` is sent as JSON unless it is bytes or None."""
    data = body if body is None or isinstance(body, bytes) else json.dumps(body).encode()
    request = urllib.request.Request(address + path, method=method, data=data)
    if token:
        request.add_header("Authorization", f"Bearer {token}")
    try:
        with urllib.request.urlopen(request, timeout=30, context=context) as response:
            return response.status, response.headers, response.read().decode()
    except urllib.error.HTTPError as error:
        return error.code, error.headers, error.read().decode()
