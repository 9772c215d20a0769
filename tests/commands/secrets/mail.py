"""mail.py serve|send [tls]: logs in to SMTP, and then sends a passed value."""

import contextlib
import os
import smtplib
import socket
import ssl
import sys

REQUEST = "NOOP invoice " + os.environ["SEED"]
REPLIES = ["220 hi", "250-hi\r\n250 AUTH LOGIN", "334 UGFzc3dvcmQ6", "235 ok", "250 ok", "221 bye"]


def serve(tls: bool) -> None:
    server = socket.create_server(("127.0.0.1", 4650))
    if tls:
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        context.load_cert_chain("cert.pem", "key.pem")
        server = context.wrap_socket(server, server_side=True)
    with contextlib.suppress(OSError), server.accept()[0] as connection:
        for reply in REPLIES:
            connection.send(reply.encode() + b"\r\n")
            connection.recv(999)


def send(tls: bool) -> None:
    try:
        client = (smtplib.SMTP_SSL if tls else smtplib.SMTP)("127.0.0.1", 4650, "me", timeout=5)
        client.login("me", "madeup-unknown")
    except OSError:
        return
    try:
        client.docmd(REQUEST)
    except OSError:
        sys.exit("the invoice is lost")


{"serve": serve, "send": send}[sys.argv[1]](len(sys.argv) > 2)
