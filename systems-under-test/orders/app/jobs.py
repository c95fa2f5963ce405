import contextlib
import time

import redis
import requests
from common import BUG, cache, log, make_pool

pool = make_pool()


def charge(id):
    with pool.connection() as db:
        order = db.execute("SELECT * FROM orders WHERE id = %s", (id,)).fetchone()
        if "early-ack" in BUG:
            db.execute("DELETE FROM outbox WHERE id = %s", (id,))
    if order["status"] == "paid":
        return
    headers = {} if "no-idempotency-key" in BUG else {"Idempotency-Key": id}
    timeout = None if "no-timeout" in BUG else 1
    for attempt in range(3):
        try:
            requests.post("http://payments:9000/charges", json={"order": id}, headers=headers, timeout=timeout).raise_for_status()
            break
        except requests.RequestException as error:
            log.warning("charging %s failed: %s", id, type(error).__name__)
            time.sleep(0.2)
    else:
        return
    with pool.connection() as db:
        db.execute("UPDATE orders SET status = 'paid' WHERE id = %s", (id,))
        db.execute("DELETE FROM outbox WHERE id = %s", (id,))
    log.info("paid %s", id)
    with contextlib.suppress(redis.RedisError):
        cache.delete(f"order:{id}")
