"""A client that is its own server, for every workload. Its argument names the mistake that it makes in the 20th operation and later."""
import json
import sys
import time

mistake = sys.argv[1]
elements, lists, total, token = [], {}, 0, 0
queue, logs, offsets, balances = [], {}, {}, {}
for line in sys.stdin:
    op = json.loads(line)
    number, wrong = op["id"], mistake if op["id"] >= 20 else ""
    op["type"], op["node"] = "ok", "n1" if number % (2 if wrong == "even" else 4) == 0 else "10.0.0.2"
    if op["f"] == "add":
        times = {"forgets": 0, "repeats": 2}.get(wrong, 1)
        elements += [op["value"]] * times
        total += op["value"] * times
        op["type"] = "fail" if wrong == "denies" and number % 2 else "ok"
    elif op["f"] == "transfer":
        source, target, amount = op["value"]
        op["refused"] = balances.get(source, op["balance"]) < amount
        if not op["refused"] and wrong != "forgets":
            balances[source] = balances.get(source, op["balance"]) - amount
            balances[target] = balances.get(target, op["balance"]) + amount * (2 if wrong == "repeats" else 1)
    elif sys.argv[2] == "bank":
        op["value"] = [balances.get(account, op["balance"]) for account in range(op["accounts"])]
    elif op["f"] == "enqueue":
        if wrong != "forgets" or number > 40:
            queue.insert(0 if wrong == "reorders" else len(queue), op["value"])
        op["type"] = "fail" if wrong == "denies" and number < 40 else "ok"
    elif op["f"] == "receive":
        op["value"], queue = queue, [] if wrong == "drops" else list(queue)
    elif op["f"] == "ack":
        queue = [it for it in queue if it not in op["value"] or wrong == "repeats" and number < 40]
    elif op["f"] == "send":
        log = logs.setdefault(op["key"], [])
        op["offset"] = len(log)
        log += {"forgets": [], "drops": [None]}.get(wrong, [op["value"]])
    elif op["f"] == "poll":
        found = ([key, at, it] for key, start in op["value"] for at, it in enumerate(logs.get(key, [])) if at >= start)
        op["value"] = [it for it in found if it[2] is not None]
    elif op["f"] == "commit":
        offsets |= dict(op["value"])
    elif op["f"] == "committed":
        op["value"] = [[key, at] for key, at in offsets.items()]
    elif op["f"] == "read":
        op["value"] = total if sys.argv[2] == "counter" else elements[: -1 if wrong == "lags" and number < 40 else None]
        is_last = time.time() % 100 >= 5.5
        op["type"] = "fail" if wrong == "hides" or (wrong == "hides-last" and is_last) else "ok"
    elif op["f"] == "txn":
        before = {key: list(values) for key, values in lists.items()}
        for step in op["value"]:
            if step[0] in ("append", "w"):
                lists.setdefault(step[1], []).append(step[2])
            else:
                found = list(lists.get(step[1], []))
                step[2] = [None, *found][-1] if sys.argv[2] == "rw-register" else found
        lists = before if wrong == "forgets" and number < 40 else lists
    elif op["f"] == "acquire":
        token += wrong != "repeats"
        op["token"], op["refused"] = token, wrong == "refuses"
    elif op["f"] in ("use", "release"):
        op["token"], op["refused"] = 1 if wrong == "lags" else token, wrong == "refuses"
    elif op["f"] == "generate":
        op["value"] = ["id", 0 if wrong == "repeats" else number]
    elif wrong == "repeats":
        op["value"] *= 2
    print(json.dumps(op), flush=True)
