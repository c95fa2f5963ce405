"""A client of Consul with the driver python-consul2, for the workloads kv, set and lock.

Usage: client.py HOSTS INDEX CONSISTENCY

The client begins with the server at INDEX, and moves to the next one after an error. CONSISTENCY is the mode of reads: `consistent`,
`default` or `stale`.
"""

import json
import sys
import time
from typing import Any

from consul import Consul, ConsulException
from consul.base import CB, ClientError
from requests import ConnectTimeout, RequestException

# In seconds. An operation ends before the `timeout` of the scenario, which would restart this program.
OPERATION_TIMEOUT = 2.0
CONNECT_TIMEOUT = 0.5
# A server may have lost power while its connection was idle. Only the next request would show that, and fail.
IDLE_TIMEOUT = 1.0
# Consul promises that a session lives at least this long.
SESSION = {"TTL": "2s", "LockDelay": "0s", "Checks": []}
# A server answers this if its connection to the leader had broken, so that it could not send the request. It then makes a new one.
NOT_FORWARDED = "500 rpc error making call: stream closed"

Fields = dict[str, Any]


class Client:
    def __init__(self, hosts: str, index: str, consistency: str) -> None:
        self.servers = [Consul(host, consistency=consistency) for host in hosts.split(",")]
        self.index = int(index)
        self.deadline = 0.0
        # Whether the current operation has sent a change that may take effect.
        self.is_in_doubt = False
        # The session and the fencing token of each lock that this client believes it holds.
        self.held: dict[int, tuple[str, int]] = {}

    def execute(self, request: Fields) -> Fields:
        if time.monotonic() > self.deadline - OPERATION_TIMEOUT + IDLE_TIMEOUT:
            self.disconnect()
        self.deadline = time.monotonic() + OPERATION_TIMEOUT
        try:
            return {"type": "ok", **self.persist(request)}
        except (ConsulException, RequestException) as error:
            self.disconnect()
            self.index += 1
            is_in_doubt = self.is_in_doubt and not isinstance(error, ConnectTimeout)
            why = str(error) if isinstance(error, ConsulException) else type(error).__name__
            return {"type": "info" if is_in_doubt else "fail", "error": why}

    def persist(self, request: Fields) -> Fields:
        """Begins an operation again while the server says that it has not sent it to the leader."""
        while True:
            self.is_in_doubt = False
            try:
                return self.dispatch(request["f"], request.get("key"), request.get("value"))
            except ConsulException as error:
                if str(error) != NOT_FORWARDED:
                    raise

    def dispatch(self, f: str, key: int | None, value: Any) -> Fields:
        if f == "add":
            self.put(f"elements/{value}", value)
            return {}
        if key is None:
            _, names = self.server().kv.get("elements/", keys=True)
            return {"value": [int(name.removeprefix("elements/")) for name in names or []]}
        if f == "read":
            return {"value": self.get(f"keys/{key}")[0]}
        if f == "write":
            self.put(f"keys/{key}", value)
            return {}
        if f == "cas":
            return {"swapped": self.cas(f"keys/{key}", *value)}
        return {"acquire": self.acquire, "use": self.use, "release": self.release}[f](key)

    def server(self) -> Any:
        """The driver for the next request, with the time that the operation has left."""
        server = self.servers[self.index % len(self.servers)]
        server.http.timeout = (CONNECT_TIMEOUT, max(self.deadline - time.monotonic(), 0.001))
        return server

    def disconnect(self) -> None:
        self.server().http.session.close()

    def get(self, key: str) -> tuple[int | None, int]:
        """Returns a number and the index of its last change."""
        _, entry = self.server().kv.get(key)
        return (int(entry["Value"]), entry["ModifyIndex"]) if entry else (None, 0)

    def put(self, key: str, value: int, index: int | None = None) -> bool:
        """With `index`, the key changes only if that is still the index of its last change."""
        self.is_in_doubt = True
        self.is_in_doubt = bool(self.server().kv.put(key, str(value), cas=index))
        return self.is_in_doubt

    def cas(self, key: str, expected: int, value: int) -> bool:
        while True:
            found, index = self.get(key)
            if found != expected:
                return False
            if self.put(key, value, index):
                return True

    def acquire(self, lock: int) -> Fields:
        """Each attempt has a session of its own, which is never renewed. The token counts the acquisitions of the lock."""
        # The driver's own call rejects a time to live below 10 s.
        session = self.server().http.put(CB.json(is_id=True), "/v1/session/create", data=json.dumps(SESSION))
        self.is_in_doubt = True
        try:
            answer = self.server().txn.put([{"KV": {"Verb": "lock", "Key": f"locks/{lock}", "Session": session}}])
        except ClientError as error:
            if str(error).startswith("409"):
                return {"refused": True}
            raise
        token = answer["Results"][0]["KV"]["LockIndex"]
        self.held[lock] = (session, token)
        return {"token": token}

    def use(self, lock: int) -> Fields:
        """The resource is a key with the greatest token that it has accepted. It knows nothing of the lock."""
        while lock in self.held:
            token = self.held[lock][1]
            greatest, index = self.get(f"resources/{lock}")
            if (greatest or 0) > token:
                break
            if self.put(f"resources/{lock}", token, index):
                return {"token": token}
        return {"refused": True}

    def release(self, lock: int) -> Fields:
        if lock not in self.held:
            return {"refused": True}
        self.is_in_doubt = True
        session, token = self.held.pop(lock)
        try:
            self.server().session.destroy(session)
        except ConsulException as error:
            if str(error) == NOT_FORWARDED:
                self.held[lock] = (session, token)
            raise
        return {}


def main() -> None:
    client = Client(*sys.argv[1:])
    for line in sys.stdin:
        request = json.loads(line)
        print(json.dumps({"id": request["id"], **client.execute(request)}), flush=True)


if __name__ == "__main__":
    main()
