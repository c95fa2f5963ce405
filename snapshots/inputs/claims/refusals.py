"""A bank and a lock service inside their only client. From the third second on, they refuse what REFUSES matches."""

import json
import os
import re
import sys
import time

began, balances, token = time.monotonic(), [], 0
for line in sys.stdin:
    op, answer = json.loads(line), {}
    balances = balances or [op.get("balance")] * op.get("accounts", 0)
    time.sleep(0.001)
    if time.monotonic() > began + 3 and re.match(os.environ["REFUSES"], f"{op['f']} {op['key']}"):
        answer["refused"] = True
    elif op["f"] == "transfer":
        source, target, amount = op["value"]
        answer["refused"] = balances[source] < amount
        if not answer["refused"]:
            balances[source] -= amount
            balances[target] += amount
    else:
        token += op["f"] == "acquire"
        answer = {"value": balances, "token": token}
    print(json.dumps({"id": op["id"], "type": "ok"} | answer), flush=True)
