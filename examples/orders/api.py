"""Takes orders. The transaction that stores one also leaves a job for the worker in the outbox."""

# The linter runs without the packages of requirements.txt.
# mypy: disable-error-code="import-not-found,import-untyped", allow-subclassing-any, allow-untyped-decorators
import os
from typing import Any

from fastapi import FastAPI, Header, HTTPException
from psycopg.rows import dict_row
from psycopg_pool import ConnectionPool
from pydantic import BaseModel

pool = ConnectionPool(
    os.environ["DATABASE_URL"],
    min_size=2,
    max_size=8,
    open=True,
    check=ConnectionPool.check_connection,
    kwargs={"row_factory": dict_row},
)
app = FastAPI()


class NewOrder(BaseModel):
    sku: str
    qty: int
    card: str


@app.get("/health")
def health() -> Any:
    with pool.connection() as db:
        db.execute("select 1")
    return {}


@app.get("/products/{sku}")
def product(sku: str) -> Any:
    with pool.connection() as db:
        return db.execute("select * from products where sku = %s", [sku]).fetchone()


@app.post("/orders")
def create(o: NewOrder, idempotency_key: str = Header()) -> Any:
    with pool.connection() as db:
        old = db.execute("select * from orders where idempotency_key = %s", [idempotency_key]).fetchone()
        if old:
            return old
        p = db.execute(
            "update products set stock = stock - %s where sku = %s and stock >= %s returning price",
            [o.qty, o.sku, o.qty],
        ).fetchone()
        if not p:
            raise HTTPException(409, "out of stock")
        order = db.execute(
            "insert into orders (idempotency_key, sku, qty, amount, card) values (%s, %s, %s, %s, %s) returning *",
            [idempotency_key, o.sku, o.qty, o.qty * p["price"], o.card],
        ).fetchone()
        db.execute("insert into outbox (order_id, kind) values (%s, 'charge')", [order["id"]])
        return order


@app.get("/orders/{id}")
def get(id: int) -> Any:
    with pool.connection() as db:
        order = db.execute("select * from orders where id = %s", [id]).fetchone()
    if not order:
        raise HTTPException(404)
    return order


@app.post("/orders/{id}/cancel")
def cancel(id: int) -> Any:
    with pool.connection() as db:
        order = db.execute("select * from orders where id = %s for update", [id]).fetchone()
        if not order:
            raise HTTPException(404)
        if order["status"] not in ("pending", "paid"):
            return order
        # A pending order may have been charged already.
        db.execute("insert into outbox (order_id, kind) values (%s, 'refund')", [id])
        db.execute("update products set stock = stock + %s where sku = %s", [order["qty"], order["sku"]])
        return db.execute("update orders set status = 'refunding' where id = %s returning *", [id]).fetchone()
