"""A client of app.py for the workload set. It never repeats a request.

Its first argument is the balancer. With the second argument `close`, each request has its own connection.
"""

import json
import sys
from http.client import HTTPConnection, HTTPException
from typing import Any

Fields = dict[str, Any]

balancer = HTTPConnection(sys.argv[1], timeout=1.8)


def execute(op: Fields) -> Fields:
    may_have_added = False
    try:
        if balancer.sock is None:
            balancer.connect()
        may_have_added = op["f"] == "add"
        balancer.request("POST" if may_have_added else "GET", "/set", str(op["value"]) if may_have_added else None)
        response = balancer.getresponse()
        body = response.read()
        if sys.argv[2:] == ["close"]:
            balancer.close()
        if response.status == 200:
            fields: Fields = json.loads(body)
            return {"type": "ok"} | fields
        error = f"{response.status} {response.reason}"
    except (OSError, HTTPException) as exception:
        error = repr(exception)
    balancer.close()
    return {"type": "info" if may_have_added else "fail", "error": error}


for line in sys.stdin:
    request = json.loads(line)
    print(json.dumps({"id": request["id"]} | execute(request)), flush=True)
