"""Imports a module of the checkout and one of the library with a shared object, and talks to itself."""

import hashlib
import os
import socket
import sys
import threading

import helper

server = socket.create_server(("localhost", 0))
thread = threading.Thread(target=lambda: server.accept()[0].sendall(helper.greeting()))
thread.start()
print(hashlib.sha256(socket.create_connection(server.getsockname()).recv(100)).hexdigest(), os.stat(__file__))
thread.join()
sys.exit(1)
