"""Runs a command with a debuginfod server on loopback, which serves ./served and logs to ./requests.

The server does not answer while ./stall exists.
"""

import functools
import http.server
import os
import subprocess
import sys
import threading


class Handler(http.server.SimpleHTTPRequestHandler):
    def do_GET(self) -> None:
        with open("requests", "a", encoding="utf-8") as log:
            print(self.path, file=log)
        if os.path.exists("stall"):
            threading.Event().wait()
        super().do_GET()

    def log_message(self, *_: object) -> None:
        pass


server = http.server.ThreadingHTTPServer(("127.0.0.1", 0), functools.partial(Handler, directory="served"))
threading.Thread(target=server.serve_forever, daemon=True).start()
os.environ.update(DEBUGINFOD_URLS=f"http://127.0.0.1:{server.server_port}", no_proxy="*")
sys.exit(subprocess.call(sys.argv[1:]))
