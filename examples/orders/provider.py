"""A fake payment provider with idempotency keys. Like a real one, it remembers its charges after a restart."""

import json
import sys
import threading
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path

ledger = Path(sys.argv[1])
charges = json.loads(ledger.read_text()) if ledger.exists() else {}
lock = threading.Lock()


def save() -> None:
    draft = ledger.with_suffix(".new")
    draft.write_text(json.dumps(charges))
    draft.replace(ledger)


class Handler(BaseHTTPRequestHandler):
    def reply(self, status: int, body: object) -> None:
        data = json.dumps(body).encode()
        self.send_response(status)
        self.send_header("Content-Length", str(len(data)))
        self.end_headers()
        self.wfile.write(data)

    def do_GET(self) -> None:
        self.reply(200, list(charges.values()))

    def do_POST(self) -> None:
        body = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
        with lock:
            if self.path == "/charges":
                if body["card"] == "declined":
                    return self.reply(402, {"error": "card declined"})
                new = {
                    "id": f"ch_{len(charges) + 1}",
                    "order": body["order"],
                    "amount": body["amount"],
                    "refunded": False,
                }
                charge = charges.setdefault(self.headers["Idempotency-Key"], new)
                save()
                return self.reply(200, charge)
            for c in charges.values():
                if c["id"] == body["charge"]:
                    c["refunded"] = True
                    save()
                    return self.reply(200, c)
            self.reply(404, {})


ThreadingHTTPServer(("127.0.0.1", 9000), Handler).serve_forever()
