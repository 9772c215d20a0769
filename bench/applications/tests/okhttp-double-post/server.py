"""Answers each order with the number of times that it has arrived."""

from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

orders = []


class Orders(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"

    def do_POST(self):
        order = self.rfile.read(int(self.headers["Content-Length"]))
        orders.append(order)
        self.send_response(201)
        self.send_header("Copies", str(orders.count(order)))
        self.send_header("Content-Length", "0")
        self.end_headers()


ThreadingHTTPServer(("127.0.0.1", 8000), Orders).serve_forever()
