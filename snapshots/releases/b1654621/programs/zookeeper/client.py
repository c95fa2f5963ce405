"""A client of ZooKeeper with the driver kazoo, for the workloads kv, set and lock.

Usage: client.py HOSTS INDEX BARRIER

The client begins with the server at INDEX. A server answers reads from its own copy, and BARRIER says what the client sends before
each read, so that this copy is up to date: `write`, `sync` or `none`.
"""

import json
import sys
import threading
import time
from typing import Any

from kazoo.client import KazooClient, KazooState
from kazoo.exceptions import BadVersionError, KazooException, NodeExistsError, NoNodeError
from kazoo.handlers.threading import KazooTimeoutError, SequentialThreadingHandler
from kazoo.retry import KazooRetry

# In seconds. An operation ends before the `timeout` of the scenario, which would restart this program.
OPERATION_TIMEOUT = 2.0
SESSION_TIMEOUT = 2.0

Fields = dict[str, Any]


def driver(hosts: str) -> Any:
    """A driver that keeps connecting. When its session expires, it begins another one."""
    retry = KazooRetry(max_tries=-1, delay=0.1, max_delay=0.2)
    # Left to itself, it waits for one lost server until its session has expired. Each server gets a share, as with the driver for Java.
    handler = SequentialThreadingHandler()
    connect, share = handler.create_connection, SESSION_TIMEOUT / len(hosts.split(","))
    handler.create_connection = lambda **options: connect(**options | {"timeout": share})
    return KazooClient(hosts, timeout=SESSION_TIMEOUT, handler=handler, connection_retry=retry, randomize_hosts=False)


def close_later(zk: Any, is_done: threading.Event) -> None:
    """Ends the session of a lock, at the latest long after the time for which the client can rely on it."""
    is_done.wait(2 * SESSION_TIMEOUT)
    zk.stop()
    zk.close()


class Client:
    def __init__(self, hosts: str, index: str, barrier: str) -> None:
        names = hosts.split(",")
        first = int(index) % len(names)
        self.hosts = ",".join(names[first:] + names[:first])
        self.barrier = barrier
        self.deadline = 0.0
        # Whether the current operation has sent a change that may take effect.
        self.is_in_doubt = False
        # The node of each lock that this client believes it holds, and the event that ends its session.
        self.held: dict[int, tuple[str, threading.Event]] = {}
        self.is_connected = threading.Event()
        self.zk = driver(self.hosts)
        self.zk.add_listener(self.state_changed)
        self.zk.start_async()

    def state_changed(self, state: str) -> None:
        if state == KazooState.CONNECTED:
            self.is_connected.set()
        else:
            self.is_connected.clear()

    def execute(self, request: Fields) -> Fields:
        self.deadline, self.is_in_doubt = time.monotonic() + OPERATION_TIMEOUT, False
        if not self.is_connected.wait(OPERATION_TIMEOUT):
            return {"type": "fail", "error": "no server accepts the session"}
        try:
            return {"type": "ok", **self.dispatch(request["f"], request.get("key"), request.get("value"))}
        except (KazooException, KazooTimeoutError) as error:
            return {"type": "info" if self.is_in_doubt else "fail", "error": type(error).__name__}

    def dispatch(self, f: str, key: int | None, value: Any) -> Fields:
        if f == "add":
            self.change(self.zk.create_async(f"/element-{value}"))
            return {}
        if key is None:
            names = self.read(self.zk.get_children_async, "/")
            return {"value": [int(name.removeprefix("element-")) for name in names if name.startswith("element-")]}
        if f == "read":
            return {"value": self.get(f"/key-{key}")[0]}
        if f == "write":
            self.write(f"/key-{key}", value)
            return {}
        if f == "cas":
            return {"swapped": self.cas(f"/key-{key}", *value)}
        return {"acquire": self.acquire, "use": self.use, "release": self.release}[f](key)

    def wait(self, result: Any) -> Any:
        return result.get(timeout=max(self.deadline - time.monotonic(), 0.001))

    def change(self, result: Any) -> Any:
        """Waits for a change. Only a rejection proves that it has no effect."""
        self.is_in_doubt = True
        try:
            return self.wait(result)
        except (BadVersionError, NodeExistsError, NoNodeError):
            self.is_in_doubt = False
            raise

    def read(self, request: Any, path: str) -> Any:
        """Sends the barrier and the read together. A server executes the requests of a session in order."""
        barrier = None
        if self.barrier == "write":
            barrier = self.zk.set_async("/barrier", b"")
        elif self.barrier == "sync":
            barrier = self.zk.sync_async(path)
        result = request(path)
        try:
            if barrier:
                self.wait(barrier)
        except NoNodeError:
            self.zk.create_async("/barrier")
            return self.read(request, path)
        return self.wait(result)

    def get(self, path: str) -> tuple[int | None, int]:
        """Returns a number and its version."""
        try:
            data, stat = self.read(self.zk.get_async, path)
        except NoNodeError:
            return None, -1
        return int(data), stat.version

    def write(self, path: str, value: int) -> None:
        data = str(value).encode()
        try:
            self.change(self.zk.set_async(path, data))
        except NoNodeError:
            try:
                self.change(self.zk.create_async(path, data))
            except NodeExistsError:
                self.write(path, value)

    def cas(self, path: str, expected: int, value: int) -> bool:
        while True:
            found, version = self.get(path)
            if found != expected:
                return False
            try:
                self.change(self.zk.set_async(path, str(value).encode(), version))
            except BadVersionError:
                continue
            return True

    def acquire(self, lock: int) -> Fields:
        """The first ephemeral node in the folder of a lock holds it, and its sequence number is the fencing token.

        Each attempt has a new session, so the lock lasts at least for the session's timeout from the start of the attempt.
        """
        zk, is_done = driver(self.hosts), threading.Event()
        is_connected = zk.start_async()
        threading.Thread(target=close_later, args=(zk, is_done), daemon=True).start()
        try:
            if not is_connected.wait(max(self.deadline - time.monotonic(), 0)):
                raise KazooTimeoutError
            node = self.change(zk.create_async(f"/lock-{lock}/n-", ephemeral=True, sequence=True, makepath=True))
            first = min(self.wait(zk.get_children_async(f"/lock-{lock}")), default=None)
        except (KazooException, KazooTimeoutError):
            is_done.set()
            raise
        if node != f"/lock-{lock}/{first}":
            is_done.set()
            return {"refused": True}
        self.held[lock] = (node, is_done)
        return {"token": token_of(node)}

    def use(self, lock: int) -> Fields:
        """The resource is a node with the greatest token that it has accepted. It knows nothing of the lock."""
        path = f"/resource-{lock}"
        while lock in self.held:
            token = token_of(self.held[lock][0])
            greatest, version = self.get(path)
            if (greatest or 0) > token:
                break
            data = str(token).encode()
            try:
                self.change(self.zk.create_async(path, data) if greatest is None else self.zk.set_async(path, data, version))
            except (BadVersionError, NodeExistsError):
                continue
            return {"token": token}
        return {"refused": True}

    def release(self, lock: int) -> Fields:
        if lock not in self.held:
            return {"refused": True}
        node, is_done = self.held.pop(lock)
        try:
            self.change(self.zk.delete_async(node))
        except NoNodeError:
            return {"refused": True}
        finally:
            is_done.set()
        return {}


def token_of(node: str) -> int:
    return int(node.rpartition("-")[2])


def main() -> None:
    client = Client(*sys.argv[1:])
    for line in sys.stdin:
        request = json.loads(line)
        print(json.dumps({"id": request["id"], **client.execute(request)}), flush=True)


if __name__ == "__main__":
    main()
