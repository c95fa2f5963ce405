"""A client that is its own server, for every workload. Its argument names the mistake that it makes in the 20th operation and later."""
import json
import sys
import time

mistake = sys.argv[1]
elements, lists, total, token = [], {}, 0, 0
for line in sys.stdin:
    op = json.loads(line)
    number, wrong = op["id"], mistake if op["id"] >= 20 else ""
    op["type"], op["node"] = "ok", "n1" if number % (2 if wrong == "even" else 4) == 0 else "10.0.0.2"
    if op["f"] == "add":
        times = {"forgets": 0, "repeats": 2}.get(wrong, 1)
        elements += [op["value"]] * times
        total += op["value"] * times
        op["type"] = "fail" if wrong == "denies" and number % 2 else "ok"
    elif op["f"] == "read":
        op["value"] = total if sys.argv[2] == "counter" else elements[: -1 if wrong == "lags" and number < 40 else None]
        is_last = time.time() % 100 >= 5.5
        op["type"] = "fail" if wrong == "hides" or (wrong == "hides-last" and is_last) else "ok"
    elif op["f"] == "txn":
        before = {key: list(values) for key, values in lists.items()}
        for step in op["value"]:
            if step[0] == "append":
                lists.setdefault(step[1], []).append(step[2])
            else:
                step[2] = list(lists.get(step[1], []))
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
