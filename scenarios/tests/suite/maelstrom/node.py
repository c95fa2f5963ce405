#!/usr/bin/python3 -BS
"""A node for every workload of Maelstrom. With the argument `wrong`, it has one mistake in each. With `forgets`, it drops transactions and commits."""

import json
import os
import select
import sys
import time
from collections.abc import Callable
from typing import Any

Json = dict[str, Any]

WRONG = "wrong" in sys.argv
STORE = "seq-kv" if WRONG else "lin-kv"
FORGETS = "forgets" in sys.argv
GOSSIP_EVERY = 0.5


def transact(data: Json, steps: list[list[Any]]) -> Json:
    for step in steps:
        kind, key, value = step
        if kind == "r":
            step[2] = data.get(str(key))
        else:
            data[str(key)] = value if kind == "w" else [*data.get(str(key), []), value]
    return {"txn": steps}


def append(logs: Json, key: str, message: int) -> Json:
    logs[key] = [*logs.get(key, []), message]
    return {"offset": len(logs[key]) - 1}


def poll(logs: Json, offsets: dict[str, int]) -> Json:
    skipped = 1 if WRONG else 0
    return {"msgs": {key: list(enumerate(logs.get(key, [])))[at + skipped :] for key, at in offsets.items()}}


def commit(logs: Json, offsets: dict[str, int]) -> Json:
    old = logs.get("committed", {})
    logs["committed"] = old | {key: max(at, old.get(key, 0)) for key, at in offsets.items()}
    return {}


class Node:
    def __init__(self) -> None:
        self.id = ""
        self.neighbors: list[str] = []
        self.count = 0
        # Elements and amounts, each by a name that no other add has.
        self.adds: dict[str, int] = {}
        self.callbacks: dict[int, Callable[[Json], None]] = {}

    def send(self, dest: str, body: Json) -> None:
        print(json.dumps({"src": self.id, "dest": dest, "body": body}), flush=True)

    def unique(self) -> str:
        self.count += 1
        return f"{self.id} {self.count} {time.time_ns()}"

    def ask(self, body: Json, then: Callable[[Json], None]) -> None:
        self.count += 1
        self.callbacks[self.count] = then
        self.send(STORE, {**body, "msg_id": self.count})

    def gossip(self) -> None:
        for neighbor in self.neighbors if self.adds else []:
            self.send(neighbor, {"type": "gossip", "adds": self.adds})

    def handle(self, src: str, body: Json) -> None:
        def reply(answer: Json) -> None:
            self.send(src, {"type": f"{body['type']}_ok", **answer, "in_reply_to": body["msg_id"]})

        match body:
            case {"in_reply_to": number}:
                self.callbacks.pop(number)(body)
            case {"type": "init"}:
                self.id = body["node_id"]
                self.neighbors = [other for other in body["node_ids"] if other != self.id]
                print("started as", self.id, "of", *body["node_ids"], file=sys.stderr, flush=True)
                reply({})
            case {"type": "topology"}:
                self.neighbors = body["topology"][self.id]
                print("next to", *self.neighbors, file=sys.stderr, flush=True)
                reply({})
            case {"type": "echo"}:
                reply({"echo": body["echo"].upper() if WRONG else body["echo"]})
            case {"type": "generate"}:
                name = self.unique()
                reply({"id": self.count if WRONG else name})
            case {"message": value} | {"element": value} | {"delta": value}:
                self.adds[self.unique()] = value
                if WRONG:
                    self.gossip()
                reply({})
            case {"type": "gossip"}:
                self.adds.update(body["adds"])
            case {"type": "send"}:
                self.update(lambda logs: append(logs, body["key"], body["msg"]), reply)
            case {"type": "poll"}:
                self.update(lambda logs: poll(logs, body["offsets"]), reply)
            case {"type": "commit_offsets"}:
                self.update(lambda logs: commit({} if FORGETS else logs, body["offsets"]), reply)
            case {"type": "list_committed_offsets"}:
                self.update(lambda logs: {"offsets": logs.get("committed", {})}, reply)
            case {"key": _}:
                self.ask(body, reply)
            case {"type": "read"}:
                values = list(self.adds.values())
                reply({"messages": values, "value": sum(values) if "sums" in sys.argv else values})
            case {"type": "txn"}:
                self.update(lambda data: transact({} if FORGETS else data, body["txn"]), reply)

    def update(self, change: Callable[[Json], Json], reply: Callable[[Json], None]) -> None:
        def swap(read: Json) -> None:
            old = read.get("value", {})
            new = dict(old)
            answer, conflict = change(new), {"type": "error", "code": 30}
            request = {"type": "cas", "key": "all", "from": old, "to": new, "create_if_not_exists": True}
            self.ask(request, lambda swapped: reply(answer if swapped["type"] == "cas_ok" else conflict))

        self.ask({"type": "read", "key": "all"}, swap)

    def run(self) -> None:
        unfinished, due = b"", 0.0
        while True:
            if select.select([0], [], [], GOSSIP_EVERY)[0]:
                *lines, unfinished = (unfinished + os.read(0, 1 << 16)).split(b"\n")
                for message in map(json.loads, lines):
                    self.handle(message["src"], message["body"])
            # The wrong node gossips only after an add, so it never repeats what a partition has lost.
            if not WRONG and time.monotonic() >= due:
                due = time.monotonic() + GOSSIP_EVERY
                self.gossip()


Node().run()
