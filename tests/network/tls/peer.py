"""peer.py serve|call [1.2|1.3|chacha|no-tickets]: POST /charges over TLS. peer.py listen|talk [tls]: several logins."""

import http.client
import http.server
import socket
import ssl
import struct
import sys


def server_context(variant=""):
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain("cert.pem", "key.pem")
    if variant in ("1.2", "chacha"):
        context.maximum_version = ssl.TLSVersion.TLSv1_2
    if variant == "chacha":
        context.set_ciphers("CHACHA20")
    if variant == "no-tickets":
        context.num_tickets = 0
    return context


class Handler(http.server.BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"

    def do_POST(self):
        self.rfile.read(int(self.headers.get("Content-Length", 0)))
        print("charged", flush=True)
        self.wfile.write(b"HTTP/1.1 200 OK\r\nContent-Type: text/html\r\nContent-Length: 4\r\n\r\npaid")

    do_GET = do_POST


class Server(http.server.HTTPServer):
    def shutdown_request(self, request):
        try:
            request.unwrap()
        except OSError:
            pass
        request.close()


def serve(variant):
    server = Server(("127.0.0.1", 8443), Handler)
    server.socket = server_context(variant).wrap_socket(server.socket, server_side=True)
    server.serve_forever()


def call(_):
    connection = http.client.HTTPSConnection("127.0.0.1", 8443, context=ssl._create_unverified_context())
    for _ in range(2):
        connection.request("POST", "/charges", "amount=5")
        reply = connection.getresponse()
        print("status", reply.status, reply.read().decode().strip(), flush=True)


def mysql(number, body):
    return struct.pack("<I", len(body) | number << 24) + body


def postgres(kind, body):
    return kind + struct.pack(">I", len(body) + 4) + body


MYSQL_FLAGS = b"\0\x0a" + bytes(30)
PUBLISH = b"0\x10\0\x0bshop/orders\0\1x"
# The client writes first, and then the two alternate. The number is that of the writes before TLS.
SCRIPTS = [
    (0, [b"GET /a HTTP/1.1\r\nAuthorization: Basic hunter2\r\nCookie: hunter2\r\n\r\n", b"HTTP/1.1 204 No\r\n\r\n"]),
    (0, [b"*2\r\n$4\r\nAUTH\r\n$7\r\nhunter2\r\n", b"+OK\r\n"]),
    (
        0,
        [
            b"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\0\0\x10\1\5\0\0\0\1\x82\4\2/b\x0f\x08\7hunter2\x87",
            b"\0\0\1\1\5\0\0\0\1\x88",
        ],
    ),
    (
        2,
        [b"\0\0\0\x08\x04\xd2\x16\x2f", b"S", postgres(b"", b"\0\3\0\0user\0u\0\0"), postgres(b"R", b"\0\0\0\3")]
        + [postgres(b"p", b"hunter2\0"), postgres(b"Z", b"I")],
    ),
    (
        3,
        [b"", mysql(0, b"\n8.4.0\0" + bytes(13) + b"\xff\xff" + bytes(5)), mysql(1, MYSQL_FLAGS), b""]
        + [mysql(2, MYSQL_FLAGS + b"app\0\7hunter2"), mysql(3, bytes(7)), mysql(0, b"\3SET PASSWORD = 'hunter2'")],
    ),
    (0, [b"AMQP\0\0\x09\1", b"\1\0\0\0\5PLAIN", b"\1\0\0\5PLAIN\0\0\0\x0e\0guest\0hunter2\xce", b"\1\0\0"]),
    (0, [b"\x10\x1b\0\4MQTT\4\xc2\0\x3c\0\1c\0\1u\0\7hunter2", b"\x20\2\0\0"] + [PUBLISH, b"\x40\2\0\1"] * 4),
    (0, [b"\0\0\0\x0b\0\x11\0\0\0\5PLAIN", b"\0\0\0\0", b"\0\0\0\x0a\0u\0hunter2", b"\0\0\0\0"]),
]


def play(side, connect, wrap):
    for clear, writes in SCRIPTS:
        connection = connect()
        for number, data in enumerate(writes):
            if number == clear:
                connection = wrap(connection)
            if data and number % 2 == side:
                connection.sendall(data)
            elif data:
                connection.recv(len(data))
        connection.close()


def listen(variant):
    listener, context = socket.create_server(("127.0.0.1", 8443)), server_context()
    play(1, lambda: listener.accept()[0], lambda c: context.wrap_socket(c, server_side=True) if variant else c)


def talk(variant):
    context = ssl._create_unverified_context()
    play(0, lambda: socket.create_connection(("127.0.0.1", 8443)), lambda c: context.wrap_socket(c) if variant else c)


globals()[sys.argv[1]]("".join(sys.argv[2:]))
