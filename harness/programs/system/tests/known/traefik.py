import json
import sys
import urllib.parse
import urllib.request
from http.client import HTTPException

for line in sys.stdin:
    op = json.loads(line)
    try:
        body = urllib.request.urlopen(f"http://{sys.argv[1]}/{urllib.parse.quote(op['value'])}", timeout=1).read().decode()
        out = {"type": "ok", "value": urllib.parse.unquote(body)}
    except (OSError, HTTPException) as error:
        out = {"type": "fail", "error": str(error)}
    print(json.dumps({"id": op["id"], **out}), flush=True)
