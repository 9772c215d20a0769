"""Sends queries to the simulated name server over UDP and TCP, and checks each reply. Prints "done" at the end."""

import ipaddress
import os
import random
import socket
import struct

assert "SIMRUN_NODE" in os.environ, "only for a node of a simulation"
SERVER = ("127.0.0.11", 53)
A, PTR, MX, AAAA, AXFR, ANY = 1, 12, 15, 28, 252, 255


def wire(name):
    return b"".join(bytes([len(x)]) + x.encode() for x in name.split(".") if x) + b"\0"


def header(flags=0x100, questions=1, additional=0):
    return struct.pack(">6H", 0xBEEF, flags, questions, 0, 0, additional)


def query(name, qtype, qclass=1, flags=0x100, extra=()):
    return header(flags, 1, len(extra)) + wire(name) + struct.pack(">HH", qtype, qclass) + b"".join(extra)


def opt(version=0, flags=0, data=b""):
    return b"\0" + struct.pack(">HHBBHH", 41, 4096, 0, version, flags, len(data)) + data


def reverse(ip):
    return query(ipaddress.ip_address(ip).reverse_pointer, PTR)


def parse(asked, reply):
    ident, flags, questions, answers, authority, additional = struct.unpack_from(">6H", reply)
    assert ident == 0xBEEF and flags & 0x8080 == 0x8080 and not authority
    at, found, rcode = reply.index(0, 12) + 5 if questions else 12, [], flags & 15
    assert reply[12:at] == asked[12:at]
    for _ in range(answers):
        name, _, qclass, _, n = struct.unpack_from(">HHHIH", reply, at)
        assert (name, qclass) == (0xC00C, 1)
        found.append(reply[at + 12 : at + 12 + n])
        at += 12 + n
    assert len(reply) == at + 11 * additional
    if additional:
        assert reply[at : at + 3] == b"\0\0\x29"
        rcode |= reply[at + 5] << 4
    return rcode, found, bool(additional)


V4, V6 = ipaddress.ip_address("10.0.0.2").packed, ipaddress.ip_address("fd00::2").packed
CASES = [
    (query("db", A), 0, [V4], False),
    (query("dB", AAAA), 0, [V6], False),
    (query("db", ANY), 0, [V4, V6], False),
    (query("db", MX), 0, [], False),
    (query("old.example", A), 0, [bytes([10, 0, 0, 3])], False),
    (query("old.example", AAAA), 0, [], False),
    (query("localhost", A), 0, [bytes([127, 0, 0, 1])], False),
    (query("d", A), 3, [], False),
    (query("db.example", A), 3, [], False),
    (query(".".join(["x" * 63] * 3 + ["x" * 61]), A), 3, [], False),
    (header() + b"\x0bold.example\0\0\1\0\1", 3, [], False),
    (reverse("10.0.0.2"), 0, [wire("db")], False),
    (reverse("fd00::2"), 0, [wire("db")], False),
    (reverse("127.0.0.1"), 0, [wire("localhost")], False),
    (reverse("10.0.0.99"), 3, [], False),
    (query("db", A, extra=[opt(0, 0x8000, b"\0\x0a\0\x08cookie!!")]), 0, [V4], True),
    (query("db", A, extra=[opt(1)]), 16, [], True),
    (query("db", A, extra=[opt(), opt()]), 1, [], True),
    (query("db", A, extra=[opt()[:-3]]), 1, [], False),
    (query("db", A, qclass=3), 5, [], False),
    (query("db", AXFR), 5, [], False),
    (query("db", A, flags=5 << 11), 4, [], False),
    (header(questions=0), 1, [], False),
    (header() + b"\xc0\x0c\0\1\0\1", 1, [], False),
    (query(".".join(["x" * 63] * 4), A), 1, [], False),
    *((query("db", A)[:n], 1, [], False) for n in range(12, 20)),
]


def framed(message):
    return struct.pack(">H", len(message)) + message


def check(send, receive):
    for asked, *_ in CASES:
        send(asked)
    for asked, *expected in CASES:
        got = parse(asked, receive())
        assert got == tuple(expected), (asked, got, expected)


udp = socket.socket(type=socket.SOCK_DGRAM)
udp.settimeout(2)
udp.connect(SERVER)
for unanswered in (b"", header()[:11], query("db", A, flags=0x8000)):
    udp.send(unanswered)
check(udp.send, lambda: udp.recv(4096))

for _ in range(300):
    damaged = bytearray(query("db", A, extra=[opt()]))
    damaged[random.randrange(3, len(damaged))] = random.randrange(256)
    udp.send(damaged)
    assert udp.recv(4096)[:2] == b"\xbe\xef"

for piece in (1, 4096):
    with socket.create_connection(SERVER, 2) as tcp, tcp.makefile("rb") as stream:
        tcp.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)

        def send(message, tcp=tcp, piece=piece):
            for at in range(0, len(message) + 2, piece):
                tcp.sendall(framed(message)[at : at + piece])

        check(send, lambda stream=stream: stream.read(int.from_bytes(stream.read(2), "big")))
        tcp.sendall(framed(b"short"))
        assert stream.read() == b""

# Port 53 stays free. A socket at exactly the server's address gets the queries; one at any address does not.
if os.geteuid() == 0:  # only root may bind it
    for address in ("0.0.0.0", SERVER[0]):
        with socket.socket(type=socket.SOCK_DGRAM) as own, socket.create_server((address, 53)):
            own.bind((address, 53))
            own.settimeout(2)
            udp.send(query("db", A))
            assert (own if address == SERVER[0] else udp).recv(4096)[:2] == b"\xbe\xef"
    with open("/etc/resolv.conf") as f:
        assert f.read().split()[1::2] == ["127.0.0.1", "127.0.0.11"]
print("done")
