"""A client of Redis for the workload set. Its argument lists the Sentinels.

The set is a list, so that a command which is applied twice shows.
"""

import json
import sys
from typing import Any

import redis
from redis.sentinel import MasterNotFoundError, Sentinel

Fields = dict[str, Any]

sentinels = Sentinel([(ip, 26379) for ip in sys.argv[1].split(",")], socket_timeout=0.2)
primary = sentinels.master_for("main", socket_timeout=0.5)


def execute(op: Fields) -> Fields:
    try:
        if op["f"] == "read":
            return {"type": "ok", "value": [int(element) for element in primary.lrange("set", 0, -1)]}
        primary.rpush("set", op["value"])
        return {"type": "ok"}
    except redis.RedisError as error:
        primary.connection_pool.disconnect()
        is_refused = isinstance(error, (MasterNotFoundError, redis.BusyLoadingError, redis.ResponseError))
        return {"type": "fail" if is_refused or op["f"] == "read" else "info", "error": str(error)}


for line in sys.stdin:
    request = json.loads(line)
    print(json.dumps({"id": request["id"]} | execute(request)), flush=True)
