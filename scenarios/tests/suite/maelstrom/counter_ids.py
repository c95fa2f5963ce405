#!/usr/bin/python3
"""A node whose ids come from a counter in memory."""

import json
import sys

for number, line in enumerate(sys.stdin):
    message = json.loads(line)
    body = {"type": message["body"]["type"] + "_ok", "in_reply_to": message["body"]["msg_id"], "id": number}
    print(json.dumps({"src": message["dest"], "dest": message["src"], "body": body}), flush=True)
