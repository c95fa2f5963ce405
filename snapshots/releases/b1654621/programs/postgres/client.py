"""A client of PostgreSQL for the workloads `list-append` and `set`. Each operation is one transaction.

Its arguments are a list of hosts with commas between them, and the position of the one with which it begins. It moves to
the next host if one is a standby, or does not answer within a second. The variable `ISOLATION` is the level of transactions.
"""

import json
import os
import select
import sys
import time
from typing import Any

import psycopg2
from psycopg2 import extensions

ISOLATION = os.environ.get("ISOLATION", "SERIALIZABLE")
TIMEOUT = 1.0
SETTINGS = "user=postgres sslmode=disable gssencmode=disable target_session_attrs=read-write"

APPEND = """INSERT INTO lists VALUES (%s, ARRAY[%s])
            ON CONFLICT (key) DO UPDATE SET elements = lists.elements || excluded.elements"""


def step(cursor: Any, f: str, key: int, element: int | None) -> list[Any]:
    """Executes one read or append of a transaction."""
    if f == "append":
        cursor.execute(APPEND, (key, element))
        return [f, key, element]
    cursor.execute("SELECT elements FROM lists WHERE key = %s", (key,))
    row = cursor.fetchone()
    return [f, key, row[0] if row else []]


def execute(cursor: Any, f: str, value: Any) -> Any:
    """Executes the statements of an operation, and returns its value."""
    if f == "txn":
        return [step(cursor, *each) for each in value]
    if f == "add":
        cursor.execute("INSERT INTO elements VALUES (%s)", (value,))
        return value
    cursor.execute("SELECT element FROM elements")
    return [element for (element,) in cursor]


class Client:
    def __init__(self, hosts: list[str]) -> None:
        self.hosts = hosts
        self.connection: Any = None
        self.deadline = 0.0
        extensions.set_wait_callback(self.wait)

    def wait(self, connection: Any) -> None:
        """Waits for the server until the deadline. After an exception, the driver closes the connection."""
        while (state := connection.poll()) != extensions.POLL_OK:
            sockets = ([connection], []) if state == extensions.POLL_READ else ([], [connection])
            if not any(select.select(*sockets, [], max(0, self.deadline - time.monotonic()))):
                raise psycopg2.OperationalError("timeout")

    def invoke(self, f: str, value: Any) -> dict[str, Any]:
        self.deadline = time.monotonic() + TIMEOUT
        return self.attempt(f, value)

    def attempt(self, f: str, value: Any) -> dict[str, Any]:
        may_commit, is_reused = False, self.connection is not None
        try:
            if self.connection is None:
                self.connection = psycopg2.connect(f"host={self.hosts[0]} {SETTINGS}")
                self.connection.isolation_level = ISOLATION
            value = execute(self.connection.cursor(), f, value)
            may_commit = f != "read"
            self.connection.commit()
            return {"type": "ok", "value": value}
        except psycopg2.Error as error:
            # A connection from before a restart of its server is broken. As a pool would, the client then opens a new one.
            if is_reused and not may_commit and self.connection.closed and time.monotonic() < self.deadline:
                self.connection = None
                return self.attempt(f, value)
            # Class 40 is a serialization failure or a deadlock. After any other error, a commit may have happened.
            is_rolled_back = (error.pgcode or "").startswith("40")
            self.recover(keep_connection=is_rolled_back)
            return {"type": "info" if may_commit and not is_rolled_back else "fail", "error": str(error).split("\n")[0]}

    def recover(self, keep_connection: bool) -> None:
        """Ends the transaction after an error."""
        if keep_connection:
            try:
                self.connection.rollback()
                return
            except psycopg2.Error:
                pass
        if self.connection is not None:
            self.connection.close()
        self.connection = None
        self.hosts.append(self.hosts.pop(0))


def main() -> None:
    hosts = sys.argv[1].split(",")
    first = int(sys.argv[2]) % len(hosts)
    client = Client(hosts[first:] + hosts[:first])
    for line in sys.stdin:
        request = json.loads(line)
        print(json.dumps({"id": request["id"], **client.invoke(request["f"], request.get("value"))}), flush=True)


if __name__ == "__main__":
    main()
