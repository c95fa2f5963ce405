"""A client of NATS JetStream for the workload queue. It speaks the text protocol itself.

Usage: client.py HOSTS INDEX    begins with the server at INDEX
       client.py HOSTS create   creates the stream and its consumer
"""

import itertools
import json
import socket
import sys
import time
from collections.abc import Iterator
from typing import Any, BinaryIO

# In seconds. An operation ends before the `timeout` of the scenario, which would restart this program.
TIMEOUT = 1.0
ACK_WAIT = 2
BATCH = 500
# In nanoseconds.
EXPIRES = 20 * 10**6
NO_RESPONDERS = "503"
NO_MESSAGES = ("404", "408")

Fields = dict[str, Any]
# The status, the subject for a reply, and the body.
Message = tuple[str, str, bytes]


class Client:
    def __init__(self, hosts: list[str], first: int) -> None:
        self.hosts = itertools.islice(itertools.cycle(hosts), first, None)
        self.stream: BinaryIO | Any = None
        self.requests = 0
        self.name = f"{socket.gethostname()}-{time.monotonic_ns()}"
        # The subject that acknowledges each message of the last receive.
        self.held: dict[int, str] = {}

    def connect(self) -> None:
        if self.stream is None:
            connection = socket.create_connection((next(self.hosts), 4222), TIMEOUT)
            connection.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            self.stream = connection.makefile("rwb")
            self.stream.write(b'CONNECT {"verbose":false,"headers":true,"no_responders":true}\r\n')

    def ask(self, subjects: list[str], body: str) -> Iterator[Message]:
        """Sends a request to each subject, and yields the answers. Late answers to earlier requests are dropped."""
        self.requests += 1
        inbox = f"_INBOX.{self.name}.{self.requests}"
        lines = [f"UNSUB {self.requests - 1}", f"SUB {inbox} {self.requests}"]
        lines += [*(f"PUB {subject} {inbox} {len(body)}\r\n{body}" for subject in subjects), ""]
        self.stream.write("\r\n".join(lines).encode())
        while True:
            self.stream.flush()
            line = self.stream.readline()
            words = line.decode().split() if line.endswith(b"\n") else []
            if not words or words[0] == "-ERR":
                raise ConnectionError(" ".join(words) or "the server has closed the connection")
            if words[0] == "PING":
                self.stream.write(b"PONG\r\n")
            elif words[0] in ("MSG", "HMSG"):
                data = self.stream.read(int(words[-1]) + 2)
                if len(data) < int(words[-1]) + 2:
                    raise ConnectionError("the server has closed the connection")
                header = int(words[-2]) if words[0] == "HMSG" else 0
                if int(words[2]) == self.requests:
                    yield data[:header][9:12].decode().strip(), words[3], data[header:-2]

    def call(self, subject: str, body: str) -> Fields:
        status, _, answer = next(self.ask([subject], body))
        error = f"status {status}" if status else json.loads(answer or "{}").get("error", {}).get("description")
        if error:
            return {"type": "fail" if status == NO_RESPONDERS else "info", "error": error}
        return {"type": "ok"}

    def receive(self) -> Fields:
        self.held = {}
        values: list[int] = []
        # In spite of `no_wait`, a consumer that expects a message waits for it.
        request = {"batch": BATCH, "no_wait": True, "expires": EXPIRES}
        for status, reply, body in self.ask(["$JS.API.CONSUMER.MSG.NEXT.jobs.workers"], json.dumps(request)):
            if status and status not in NO_MESSAGES and not values:
                return {"type": "fail", "error": f"status {status}"}
            if not status:
                values.append(int(body))
                self.held[int(body)] = reply
            if status or len(values) == BATCH:
                break
        return {"type": "ok", "value": values}

    def execute(self, op: Fields) -> Fields:
        try:
            self.connect()
        except OSError as error:
            return {"type": "fail", "error": str(error)}
        try:
            if op["f"] == "enqueue":
                return self.call("jobs", str(op["value"]))
            if op["f"] == "receive":
                return self.receive()
            answers = itertools.islice(self.ask([self.held[value] for value in op["value"]], "+ACK"), len(op["value"]))
            errors = [status for status, _, _ in answers if status]
            return {"type": "info", "error": f"status {errors[0]}"} if errors else {"type": "ok"}
        except OSError as error:
            self.stream = None
            return {"type": "fail" if op["f"] == "receive" else "info", "error": str(error)}

    def create(self) -> None:
        """JetStream answers only after it has elected a leader."""
        stream = {"name": "jobs", "subjects": ["jobs"], "storage": "file", "num_replicas": 3}
        consumer = {"stream_name": "jobs", "config": {"durable_name": "workers", "ack_policy": "explicit", "ack_wait": ACK_WAIT * 10**9}}
        for subject, body in [("STREAM.CREATE.jobs", stream), ("CONSUMER.DURABLE.CREATE.jobs.workers", consumer)]:
            while True:
                try:
                    self.connect()
                    if self.call(f"$JS.API.{subject}", json.dumps(body))["type"] == "ok":
                        break
                except OSError:
                    self.stream = None
                time.sleep(0.1)


def main() -> None:
    hosts, index = sys.argv[1].split(","), sys.argv[2]
    if index == "create":
        return Client(hosts, 0).create()
    client = Client(hosts, int(index))
    for line in sys.stdin:
        op = json.loads(line)
        print(json.dumps({"id": op["id"]} | client.execute(op)), flush=True)


main()
