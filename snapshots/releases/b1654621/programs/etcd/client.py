"""A client of etcd for the workloads kv, list-append, set and lock.

Its argument lists the members. READS=serializable and FENCING=off in the environment select what etcd does not promise to be safe.
"""

import json
import os
import subprocess
import sys
import threading
import time
from dataclasses import dataclass
from typing import Any

import etcd3
import grpc
from etcd3 import etcdrpc as rpc

Fields = dict[str, Any]

MEMBERS = sys.argv[1].split(",")
IS_SERIALIZABLE = os.environ.get("READS") == "serializable"
HAS_FENCING = os.environ.get("FENCING") != "off"
# Both are in seconds.
TIMEOUT = 0.8
LEASE = 2


@dataclass
class Hold:
    lock: int
    lease: int
    token: int


def put(key: str, value: object, lease: int = 0) -> Any:
    return rpc.RequestOp(request_put=rpc.PutRequest(key=key.encode(), value=json.dumps(value).encode(), lease=lease))


def equal(key: str, target: str, **expected: object) -> Any:
    return rpc.Compare(key=key.encode(), target=target, result="EQUAL", **expected)


class Client:
    def __init__(self, member: int) -> None:
        self.member = member
        self.etcd = etcd3.client(MEMBERS[member % len(MEMBERS)])
        self.deadline = 0.0
        self.may_have_written = False
        self.hold: Hold | None = None

    def execute(self, op: Fields) -> Fields:
        self.deadline, self.may_have_written = time.monotonic() + TIMEOUT, False
        try:
            fields: Fields = getattr(self, op["f"])(op["key"], op["value"])
            return {"type": "ok"} | fields
        except grpc.RpcError as error:
            self.etcd.close()
            self.member += 1
            self.etcd = etcd3.client(MEMBERS[self.member % len(MEMBERS)])
            return {"type": "info" if self.may_have_written else "fail", "error": error.details()}

    def time_left(self) -> float:
        return self.deadline - time.monotonic()

    def commit(self, compare: list[Any], writes: list[Any]) -> Any:
        self.may_have_written = True
        response = self.etcd.kvstub.Txn(rpc.TxnRequest(compare=compare, success=writes), self.time_left())
        self.may_have_written = False
        return response

    def range(self, key: str, end: str = "") -> list[Any]:
        request = rpc.RangeRequest(key=key.encode(), range_end=end.encode(), serializable=IS_SERIALIZABLE)
        return [json.loads(pair.value) for pair in self.etcd.kvstub.Range(request, self.time_left()).kvs]

    def read(self, key: int | None, _: None) -> Fields:
        if key is None:
            return {"value": self.range("set/", "set0")}
        return {"value": next(iter(self.range(f"kv/{key}")), None)}

    def write(self, key: int, value: int) -> Fields:
        self.may_have_written = True
        self.etcd.kvstub.Put(put(f"kv/{key}", value).request_put, self.time_left())
        return {}

    def cas(self, key: int, values: list[int]) -> Fields:
        is_expected = equal(f"kv/{key}", "VALUE", value=str(values[0]).encode())
        return {"swapped": self.commit([is_expected], [put(f"kv/{key}", values[1])]).succeeded}

    def add(self, _: None, element: int) -> Fields:
        self.commit([], [put(f"set/{element}", element)])
        return {}

    def txn(self, _: None, steps: list[list[Any]]) -> Fields:
        """Reads all lists at one revision, and writes the new ones if none has changed since."""
        keys = sorted({f"list/{key}" for _, key, _ in steps})
        reads = [rpc.RequestOp(request_range=rpc.RangeRequest(key=key.encode(), serializable=IS_SERIALIZABLE)) for key in keys]
        while True:
            responses = self.etcd.kvstub.Txn(rpc.TxnRequest(success=reads), self.time_left()).responses
            found = {pair.key.decode(): pair for response in responses for pair in response.response_range.kvs}
            lists: dict[str, list[int]] = {key: json.loads(found[key].value) if key in found else [] for key in keys}
            written = {}
            for step in steps:
                key = f"list/{step[1]}"
                if step[0] == "append":
                    lists[key] = written[key] = [*lists[key], step[2]]
                else:
                    step[2] = lists[key]
            unchanged = [equal(key, "MOD", mod_revision=found[key].mod_revision if key in found else 0) for key in keys]
            if not written or self.commit(unchanged, [put(*pair) for pair in written.items()]).succeeded:
                return {"value": steps}

    def acquire(self, lock: int, _: None) -> Fields:
        """A lock is a key with a lease. Its fencing token is the revision that has created it."""
        self.hold = None
        lease = self.etcd.leasestub.LeaseGrant(rpc.LeaseGrantRequest(TTL=LEASE), self.time_left()).ID
        response = self.commit([equal(f"lock/{lock}", "CREATE", create_revision=0)], [put(f"lock/{lock}", None, lease)])
        if not response.succeeded:
            return {"refused": True}
        self.hold = Hold(lock, lease, response.header.revision)
        threading.Thread(target=self.keep_alive, args=[self.hold], daemon=True).start()
        return {"token": response.header.revision}

    def keep_alive(self, hold: Hold) -> None:
        time.sleep(LEASE / 3)
        while self.hold is hold:
            try:
                answers = self.etcd.leasestub.LeaseKeepAlive(iter([rpc.LeaseKeepAliveRequest(ID=hold.lease)]), TIMEOUT)
                if any(answer.TTL <= 0 for answer in answers) and self.hold is hold:
                    self.hold = None
            except (grpc.RpcError, ValueError) as error:
                print(f"the lease was not renewed: {type(error).__name__}", file=sys.stderr)
            time.sleep(LEASE / 3)

    def use(self, lock: int, _: None) -> Fields:
        hold = self.hold
        if hold is None or hold.lock != lock:
            return {"refused": True}
        fence = [equal(f"lock/{lock}", "CREATE", create_revision=hold.token)] if HAS_FENCING else []
        write = put(f"resource/{lock}", hold.token)
        write.request_put.prev_kv = True
        response = self.commit(fence, [write])
        # The history cannot show this if the use began before the client's pause, and so before the use with the later token.
        if any(int(it.response_put.prev_kv.value or 0) > hold.token for it in response.responses):
            subprocess.run(["stormglass-assert", "unreachable", "the resource has accepted an older token"], check=True)
        return {"token": hold.token, "refused": not response.succeeded}

    def release(self, lock: int, _: None) -> Fields:
        hold, self.hold = self.hold, None
        if hold is None or hold.lock != lock:
            return {"refused": True}
        delete = rpc.RequestOp(request_delete_range=rpc.DeleteRangeRequest(key=f"lock/{lock}".encode()))
        return {"refused": not self.commit([equal(f"lock/{lock}", "CREATE", create_revision=hold.token)], [delete]).succeeded}


client = Client(int(sys.argv[2]))
for line in sys.stdin:
    request = json.loads(line)
    print(json.dumps({"id": request["id"]} | client.execute(request)), flush=True)
