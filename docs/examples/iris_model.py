#!/usr/bin/python3
"""Serves a small scikit-learn model with the interface of a SageMaker inference container.

The model is a logistic regression, which is trained at startup on the iris measurements that come with scikit-learn.

    GET  /ping          Returns 200 once the model is ready.
    POST /invocations   Takes CSV rows of four lengths in centimeters: sepal length, sepal width, petal length and petal
                        width. Returns the name of the species for each row, or an empty line if a length is missing.

The server does not authenticate its clients. See docs/reference/machine-learning.md.
"""
import argparse
import csv
import http.server
import io

from sklearn.datasets import load_iris
from sklearn.linear_model import LogisticRegression

MAX_REQUEST_BYTES = 6_000_000


class IrisModel:
    def __init__(self):
        iris = load_iris()
        self.classifier = LogisticRegression(max_iter=1000).fit(iris.data, iris.target_names[iris.target])

    def predict(self, rows):
        """Returns a species for each row of text fields, or "" if a field is empty. Raises ValueError for invalid rows."""
        complete = [[float(field) for field in row] for row in rows if all(row)]
        species = iter(self.classifier.predict(complete) if complete else ())
        return [next(species) if all(row) else "" for row in rows]


class Handler(http.server.BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True

    def do_GET(self):
        self.reply(200 if self.path == "/ping" else 404, "")

    def do_POST(self):
        length = self.headers.get("Content-Length", "")
        if not length.isdecimal() or int(length) > MAX_REQUEST_BYTES:
            self.close_connection = True
            return self.reply(413, f"the request must have a Content-Length of at most {MAX_REQUEST_BYTES}\n")
        body = self.rfile.read(int(length))
        if self.path != "/invocations":
            return self.reply(404, "")
        if self.headers.get_content_type() != "text/csv":
            return self.reply(415, "the request must be text/csv\n")
        try:
            species = self.server.model.predict(list(csv.reader(io.StringIO(body.decode(), newline=""))))
        except (ValueError, csv.Error) as error:
            return self.reply(400, f"{error}\n")
        return self.reply(200, "".join(f"{name}\n" for name in species), "text/csv")

    def reply(self, code, text, content_type="text/plain"):
        body = text.encode()
        self.send_response(code)
        self.send_header("Content-Type", content_type)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--host", default="127.0.0.1", help="the address to listen on (default: 127.0.0.1)")
    parser.add_argument("--port", type=int, default=8080, help="the port to listen on, or 0 for a free one (default: 8080)")
    options = parser.parse_args()
    server = http.server.ThreadingHTTPServer((options.host, options.port), Handler)
    server.model = IrisModel()
    print(f"listening on http://{options.host}:{server.server_port}", flush=True)
    server.serve_forever()


if __name__ == "__main__":
    main()
