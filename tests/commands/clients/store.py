"""store.py PORT: a durable HTTP store with a password. It leads on port 7001, and otherwise redirects there."""

import base64
import json
import os
import sys
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

port = int(sys.argv[1])


class Handler(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    wbufsize = -1

    def do_POST(self):
        body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        if self.headers.get("Authorization") != "Basic " + base64.b64encode(b"app:s3cr,et9").decode():
            status, text = 401, "who?"
        else:
            status, text = self.perform(body) if port == 7001 else (307, "")
        self.send_response(status)
        self.send_header("Location", f"http://web1:7001{self.path}")
        self.send_header("Content-Length", str(len(text)))
        self.end_headers()
        self.wfile.write(text.encode())

    def do_GET(self):
        self.do_POST()

    def perform(self, body):
        key = "key" + self.path.removeprefix("/kv/")
        if not body:
            return (200, json.dumps({"rows": [{"v": os.readlink(key)}]})) if os.path.islink(key) else (404, "")
        value = str(json.loads(body)["v"])
        if value == os.environ.get("DROP"):
            return 200, "error"
        if os.path.exists(value):
            os.system("simrun fail a write came twice")
        os.mkdir(value)
        os.symlink(value, f"new{value}")
        os.rename(f"new{value}", key)
        return 200, "stored"


ThreadingHTTPServer(("127.0.0.1", port), Handler).serve_forever()
