import json
import sys
import urllib.request

base = f"http://{sys.argv[1]}:7243/api/v1/namespaces/default/workflows"
for line in sys.stdin:
    op, out = json.loads(line), {"type": "ok"}
    try:
        if op["f"] == "add":
            body = {"workflowType": {"name": "w"}, "taskQueue": {"name": "q"}, "requestId": str(op["value"])}
            urllib.request.urlopen(f"{base}/{op['value']}", json.dumps(body).encode(), timeout=2).read()
        else:
            found = json.load(urllib.request.urlopen(base, timeout=2)).get("executions", [])
            out["value"] = [int(it["execution"]["workflowId"]) for it in found]
    except (OSError, ValueError) as error:
        print(getattr(error, "read", str)(), file=sys.stderr)
        out = {"type": "info" if op["f"] == "add" else "fail", "error": str(error)}
    print(json.dumps({"id": op["id"], **out}), flush=True)
