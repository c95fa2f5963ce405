import threading
import time

import redis
import rq
from common import log, queue
from jobs import pool


def relay():
    """Enqueues each row of the outbox every five seconds, until its job has deleted it."""
    while True:
        try:
            with pool.connection() as db:
                rows = db.execute("UPDATE outbox SET due = now() + '5s' WHERE due <= now() RETURNING id::text").fetchall()
            for row in rows:
                queue.enqueue("jobs.charge", row["id"], result_ttl=0, job_timeout=3600)
        except Exception as error:  # noqa: BLE001
            log.warning("relay: %s", error)
        time.sleep(0.5)


threading.Thread(target=relay, daemon=True).start()
broker = redis.Redis("redis", socket_connect_timeout=1, retry=None)
rq.SimpleWorker(["default"], connection=broker, worker_ttl=17).work(logging_level="WARNING")
