"""A folder with a stack of two services. The plugin comes from the installed wheel, or else from this checkout."""

import importlib.metadata
import os
import shlex
import shutil
import subprocess
import sys
import textwrap
from dataclasses import dataclass
from pathlib import Path
from xml.etree import ElementTree

STACK = """
name = "stack"
about = "A counter that logs each request, and an idle pair."
system = "programs"
seeds = 1

[program.counter]
nodes = 1
command = ["python3", "-S", "/project/counter.py"]
ready = "listening"
roles = { leader = "listening" }

[program.idle]
nodes = 2
command = ["sleep", "infinity"]
"""

COUNTER = """
import os, socket

server = socket.create_server(("", 80))
print("listening", flush=True)
while True:
    with server.accept()[0] as client, open("count", "ab", buffering=0) as file:
        file.write(b"x")
        os.fsync(file.fileno())
        print("counted", file.tell(), flush=True)
        client.sendall(b"%d" % file.tell())
"""

IMPORTS = """import os, socket, time, pytest
def count():
    with socket.create_connection(("counter", 80), timeout=1) as counter:
        return int(counter.recv(20))
"""


@dataclass
class Session:
    status: int
    output: str
    # For each test in the JUnit report: `passed`, `failure`, `error`, `skip` or `xfail`, and its text.
    outcomes: dict[str, str]
    texts: dict[str, str]


class Project:
    def __init__(self, folder: Path) -> None:
        self.folder = folder / "project"
        self._report = folder / "junit.xml"
        self.write("stack.toml", STACK)
        self.write("counter.py", COUNTER)
        self.environment = {name: value for name, value in os.environ.items() if not name.startswith(("PYTEST", "PYTHON"))}
        self.environment["PATH"] = f"{Path(sys.executable).parent}:{os.environ['PATH']}"
        if not any(importlib.metadata.distributions(name="stormglass")):
            shutil.copytree(Path(__file__).parent.parent / "stormglass", self.folder / ".packages/stormglass")
            self.environment |= {"PYTHONPATH": str(self.folder / ".packages"), "PYTEST_PLUGINS": "stormglass._entry"}

    def write(self, path: str, text: str) -> None:
        (self.folder / path).parent.mkdir(parents=True, exist_ok=True)
        (self.folder / path).write_text(textwrap.dedent(text))

    def write_tests(self, text: str) -> None:
        self.write("test_it.py", IMPORTS + textwrap.dedent(text))

    def line_of(self, text: str) -> str:
        """The place of the only line of the tests that has this text."""
        [number] = [index + 1 for index, line in enumerate((self.folder / "test_it.py").read_text().split("\n")) if text in line]
        return f"test_it.py:{number}"

    def run(self, line: str) -> tuple[int, str]:
        words = shlex.split(line, comments=True)
        done = subprocess.run(
            words, cwd=self.folder, env=self.environment, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, check=False
        )
        return done.returncode, done.stdout.decode()

    def pytest(self, options: str = "--stormglass stack.toml") -> Session:
        status, output = self.run(f"pytest {options} --junitxml={shlex.quote(str(self._report))}")
        print(output)
        session = Session(status, output, {}, {})
        for case in ElementTree.parse(self._report).iter("testcase"):
            name = case.attrib["name"]
            session.outcomes[name], session.texts[name] = "passed", ""
            for result in case:
                if result.tag in ("failure", "error", "skipped"):
                    session.outcomes[name] = result.get("type", result.tag).removeprefix("pytest.")
                    session.texts[name] = f"{result.get('message')}\n{result.text}"
        return session


def command(page: str, label: str) -> str:
    """The command in the line of a page that has this label."""
    return next(line for line in reversed(page.split("\n")) if line.startswith(f" {label} ")).split(maxsplit=1)[1]
