"""Runs dnsmasq as the authority for one name, and gives that name the address of the next server when two checks in a row fail."""

import itertools
import os
import subprocess
import sys
import time
from http.client import HTTPConnection, HTTPException
from pathlib import Path

name, addresses = sys.argv[1], sys.argv[2].split(",")
records = Path("/run/records")
records.mkdir(exist_ok=True)


def is_healthy(address: str) -> bool:
    connection = HTTPConnection(address, 8080, timeout=0.25)
    try:
        connection.request("GET", "/health")
        return connection.getresponse().status == 200
    except (OSError, HTTPException):
        return False
    finally:
        connection.close()


options = ["--no-daemon", "--no-resolv", "--no-hosts", f"--local=/{name.partition('.')[2]}/"]
dnsmasq = subprocess.Popen(["dnsmasq", *options, f"--hostsdir={records}", f"--local-ttl={os.environ['TTL']}"])
for address in itertools.cycle(addresses):
    # dnsmasq watches this folder.
    (records / "hosts").write_text(f"{address} {name}\n")
    print(f"{name} now has the address {address}", flush=True)
    failures = 0
    while failures < 2:
        time.sleep(0.5)
        failures = 0 if is_healthy(address) else failures + 1
        if dnsmasq.poll() is not None:
            sys.exit("dnsmasq has ended")
