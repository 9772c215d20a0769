"""Charges and refunds the orders of the outbox."""

# The linter runs without the packages of requirements.txt.
# mypy: disable-error-code="import-not-found,import-untyped", allow-subclassing-any, allow-untyped-decorators
import logging
import os
import time
from typing import Any

import psycopg
import requests
from psycopg.rows import dict_row

PROVIDER = os.environ["PROVIDER_URL"]
# A charge without an answer may have succeeded, so giving up is a bug.
GIVES_UP = os.environ.get("BUG") == "1"
MAX_ATTEMPTS = 5
Order = dict[str, Any]
logging.basicConfig(level=logging.INFO)
log = logging.getLogger("worker")


def fail(db: psycopg.Connection, order: Order) -> None:
    db.execute("update orders set status = 'failed' where id = %s", [order["id"]])
    db.execute("update products set stock = stock + %s where sku = %s", [order["qty"], order["sku"]])


def post_charge(order: Order) -> requests.Response:
    return requests.post(
        f"{PROVIDER}/charges",
        timeout=2,
        headers={"Idempotency-Key": f"order-{order['id']}"},
        json={"order": order["id"], "amount": order["amount"], "card": order["card"]},
    )


def charge(db: psycopg.Connection, order: Order) -> None:
    if order["status"] != "pending":
        return
    r = post_charge(order)
    if r.status_code == 402:
        return fail(db, order)
    r.raise_for_status()
    db.execute("update orders set status = 'paid', charge_id = %s where id = %s", [r.json()["id"], order["id"]])


def refund(db: psycopg.Connection, order: Order) -> None:
    r = post_charge(order)  # uses up the key, so a charge that is still on its way has no effect
    if r.status_code != 402:
        r.raise_for_status()
        requests.post(f"{PROVIDER}/refunds", timeout=2, json={"charge": r.json()["id"]}).raise_for_status()
    db.execute("update orders set status = 'refunded' where id = %s", [order["id"]])


def step(db: psycopg.Connection) -> bool:
    with db.transaction():
        job = db.execute(
            "select * from outbox where run_at <= now() order by id limit 1 for update skip locked"
        ).fetchone()
        if not job:
            return False
        order = db.execute("select * from orders where id = %s for update", [job["order_id"]]).fetchone()
        try:
            {"charge": charge, "refund": refund}[job["kind"]](db, order)
        except requests.RequestException as e:
            log.warning("%s of order %s failed: %s", job["kind"], order["id"], e)
            if not GIVES_UP or job["kind"] == "refund" or job["attempts"] + 1 < MAX_ATTEMPTS:
                db.execute(
                    "update outbox set attempts = attempts + 1, "
                    "run_at = now() + %s * interval '1 second' where id = %s",
                    [min(2 ** job["attempts"], 10), job["id"]],
                )
                return True
            fail(db, order)
        db.execute("delete from outbox where id = %s", [job["id"]])
        log.info("%s of order %s done", job["kind"], order["id"])
    return True


while True:
    try:
        with psycopg.connect(os.environ["DATABASE_URL"], autocommit=True, row_factory=dict_row) as db:
            while True:
                if not step(db):
                    time.sleep(0.2)
    except psycopg.Error as e:
        log.warning("database: %s", e)
        time.sleep(1)
