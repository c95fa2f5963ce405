#!/usr/bin/python3
import json
import sys

seen, neighbors = set(), []


def send(src, dest, **body):
    print(json.dumps({"src": src, "dest": dest, "body": body}), flush=True)


for line in sys.stdin:
    message = json.loads(line)
    me, body, answer = message["dest"], message["body"], {}
    if body["type"] == "topology":
        neighbors = body["topology"][me]
    elif body["type"] == "read":
        answer = {"messages": sorted(seen)}
    elif body["type"] == "broadcast" and body["message"] not in seen:
        seen.add(body["message"])
        for neighbor in neighbors:
            send(me, neighbor, type="broadcast", message=body["message"])
    if "msg_id" in body:
        send(me, message["src"], type=body["type"] + "_ok", in_reply_to=body["msg_id"], **answer)
