import shutil
import subprocess
import time
import uuid
from concurrent.futures import ThreadPoolExecutor

import requests

API, PROVIDER = "http://127.0.0.1:8000", "http://127.0.0.1:9000"


def attempts():
    """Yields for 40 s under faults, and then for two minutes without any. Only after that is a delay a bug."""
    pause = 0.2
    for seconds in (40, 120):
        deadline = time.monotonic() + seconds
        while time.monotonic() < deadline:
            yield
            time.sleep(pause)
            pause = min(2 * pause, 5)
        if shutil.which("simrun"):
            subprocess.run(["simrun", "quiet", "120s"], check=False)


def call(method, url, **kw):
    for _ in attempts():
        try:
            r = requests.request(method, url, timeout=5, **kw)
            if r.status_code < 500:
                return r
        except requests.RequestException:
            pass
    raise AssertionError("no answer")


def order(sku, card="visa", key=None):
    return call(
        "POST",
        f"{API}/orders",
        json={"sku": sku, "qty": 1, "card": card},
        headers={"Idempotency-Key": key or str(uuid.uuid4())},
    )


def settled(id):
    for _ in attempts():
        status = call("GET", f"{API}/orders/{id}").json()["status"]
        if status not in ("pending", "refunding"):
            return status
    raise AssertionError("order never settled")


def charged(id):
    return sum(c["amount"] for c in call("GET", f"{PROVIDER}/charges").json() if c["order"] == id and not c["refunded"])


def stock(sku):
    return call("GET", f"{API}/products/{sku}").json()["stock"]


def test_order_is_paid_once():
    id = order("book", key="k1").json()["id"]
    assert order("book", key="k1").json()["id"] == id
    assert (settled(id), charged(id), stock("book")) in [("paid", 1500, 99), ("failed", 0, 100)]


def test_declined_card_releases_stock():
    id = order("pen", card="declined").json()["id"]
    assert settled(id) == "failed"
    assert charged(id) == 0
    assert stock("pen") == 100


def test_cancel_costs_nothing():
    for wait in (0, 1):
        id = order("mug").json()["id"]
        time.sleep(wait)
        call("POST", f"{API}/orders/{id}/cancel").raise_for_status()
        assert settled(id) in ("cancelled", "refunded", "failed")
        assert charged(id) == 0
    assert stock("mug") == 100


def test_no_overselling():
    with ThreadPoolExecutor(5) as ex:
        replies = list(ex.map(order, ["ticket"] * 5))
    ids = [r.json()["id"] for r in replies if r.ok]
    assert len(ids) >= 3
    paid = [id for id in ids if settled(id) == "paid"]
    assert [id for id in ids if charged(id)] == paid
    assert stock("ticket") == 3 - len(paid)
