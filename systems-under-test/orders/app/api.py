import contextlib
import json
import time
import uuid

import psycopg
import redis
from common import BUG, SingleConnection, cache, log, make_pool, queue
from flask import Flask, abort, request

app = Flask(__name__)
pool = SingleConnection() if "no-reconnect" in BUG else make_pool()
ORDERS = "SELECT id::text, sku, quantity, status FROM orders"


@app.errorhandler(psycopg.Error)
def database_error(error):
    log.error("database: %s", error)
    return {"error": "try again later"}, 503


@app.get("/health")
def health():
    return {"status": "ok"}


@app.post("/orders")
def place():
    sku, quantity, id = request.json.get("sku"), request.json.get("quantity"), str(uuid.uuid4())
    if not isinstance(sku, str) or type(quantity) is not int or not 1 <= quantity <= 10:
        abort(400)
    time.sleep(0.1)  # stands for pricing and a fraud check
    with pool.connection() as db:
        if not db.execute("UPDATE stock SET remaining = remaining - %s WHERE sku = %s", (quantity, sku)).rowcount:
            abort(404)
        db.execute("INSERT INTO orders (id, sku, quantity) VALUES (%s, %s, %s)", (id, sku, quantity))
        if "dual-write" not in BUG:
            db.execute("INSERT INTO outbox (id) VALUES (%s)", (id,))
    if "dual-write" in BUG:
        try:
            queue.enqueue("jobs.charge", id)
        except redis.RedisError as error:
            log.warning("could not enqueue %s: %s", id, error)
    log.info("placed %s", id)
    return {"id": id, "sku": sku, "quantity": quantity, "status": "pending"}, 201


@app.get("/orders")
def orders():
    with pool.connection() as db:
        return db.execute(ORDERS).fetchall()


@app.get("/orders/<uuid:id>")
def order(id):
    with contextlib.suppress(redis.RedisError):
        if cached := cache.get(f"order:{id}"):
            return json.loads(cached)
    with pool.connection() as db:
        found = db.execute(ORDERS + " WHERE id = %s", (id,)).fetchone() or abort(404)
    if found["status"] == "paid" or "stale-cache" in BUG:
        with contextlib.suppress(redis.RedisError):
            cache.set(f"order:{id}", json.dumps(found), ex=3600)
    return found


@app.get("/stock/<sku>")
def stock(sku):
    with pool.connection() as db:
        return db.execute("SELECT sku, remaining FROM stock WHERE sku = %s", (sku,)).fetchone() or abort(404)
