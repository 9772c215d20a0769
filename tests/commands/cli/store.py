"""store.py -port N ...: an HTTP store for the script of simrun init. Port 7001 leads, and the others redirect to it."""

import sys
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

port = int(sys.argv[2])
values = {}


class Handler(BaseHTTPRequestHandler):
    def do_GET(self):
        body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        if port == 7001 and self.command == "PUT":
            values[self.path] = body
        value = values.get(self.path, b"")
        self.send_response(307 if port != 7001 else 200 if value else 404)
        self.send_header("Location", f"http://127.0.0.1:7001{self.path}")
        self.send_header("Content-Length", str(len(value)))
        self.end_headers()
        self.wfile.write(value)

    def do_PUT(self):
        self.do_GET()


ThreadingHTTPServer(("127.0.0.1", port), Handler).serve_forever()
