"""The verbs of a script. docs/reference/scripts.md defines what each one does."""

from __future__ import annotations

import math
import reprlib
from collections.abc import Awaitable, Callable, Iterable
from time import monotonic, sleep
from types import TracebackType
from typing import TYPE_CHECKING, TypeVar

from ._steps import Steps, printable

if TYPE_CHECKING:
    Hosts = str | Iterable[str]
    LogLine = tuple[Hosts, str]
T = TypeVar("T")
AnyFault = TypeVar("AnyFault", bound="Fault")

PATIENCE = 30.0
POLLING = 0.1


class Fault:
    """A fault that lasts until `end` is called, its `with` block ends, or the script heals or returns."""

    def __init__(self, steps: Steps, number: str, waits: bool) -> None:
        self._steps, self._number, self._waits = steps, number, waits
        self._has_ended = False

    def end(self) -> None:
        """Ends it. Stopped nodes start again. The test fails if the fault still waits for its point or line."""
        if not self._has_ended:
            self._has_ended = True
            self._steps.take("end", self._number)

    def __enter__(self: AnyFault) -> AnyFault:  # noqa: PYI019 - Python 3.10 has no `Self`.
        return self

    def __exit__(self, kind: type[BaseException] | None, error: BaseException | None, trace: TracebackType | None) -> None:
        if error is not None and self._waits and not self._has_ended:
            # If the fault has not begun, its end fails the run. That must not hide the exception, which is the cause.
            self._has_ended = True
            self._steps.postpone("end", self._number)
        self.end()


class HeldMessage:
    """A packet that a `Hold` has stopped."""

    from_: str
    to: str
    message: str

    def __init__(self, steps: Steps, line: str) -> None:
        self._steps = steps
        self._number, self.from_, self.to, self.message = line.split(" ", 3)

    def release(self) -> None:
        """Delivers it without a delay."""
        self._steps.take("release", self._number)

    def discard(self) -> None:
        """Loses it. TCP sends it again."""
        self._steps.take("discard", self._number)

    def __repr__(self) -> str:
        return f"<HeldMessage from {self.from_} to {self.to}: {self.message}>"


class Hold(Fault):
    """A fault that holds messages. At its end, they continue."""

    def next(self, *, timeout: float | None = None) -> HeldMessage:
        """Waits for a held message that this method has not returned before."""
        return HeldMessage(self._steps, _line(self._steps.take("next", self._number, timeout=timeout)))

    def held(self) -> list[HeldMessage]:
        """The messages that are held now."""
        return [HeldMessage(self._steps, line) for line in self._steps.take("held", self._number).split("\n") if line]


class Script:
    """The value of the fixture `stormglass`.

    Hosts are a service or group, a host name, an id such as `n2`, `clients`, `script`, or a list of these. Times are virtual seconds.

    A fault is in effect when its method returns. With `after="unsynced-write"` or `after_log=(hosts, pattern)`, the method returns at
    once, and the fault begins just after that point or line.

    A wait that exceeds the patience fails the test, and never returns. With a shorter `timeout`, it raises `TimeoutError` instead.
    """

    def __init__(self, steps: Steps) -> None:
        self._steps = steps
        self._patience = PATIENCE

    def isolate(self, hosts: Hosts, *, after: str | None = None, after_log: LogLine | None = None) -> Fault:
        """Cuts each one off from all other nodes. Clients and the test still reach it."""
        return self._begin(Fault, ["isolate", _list(hosts)], after, after_log)

    def cut(self, one: Hosts, other: Hosts, *, after: str | None = None, after_log: LogLine | None = None) -> Fault:
        """Loses all messages between two sides."""
        return self._begin(Fault, ["cut", _list(one), _list(other)], after, after_log)

    def hold(self, from_: Hosts, to: Hosts, *, after: str | None = None, after_log: LogLine | None = None) -> Hold:
        """Holds the messages in one direction."""
        return self._begin(Hold, ["hold", _list(from_), _list(to)], after, after_log)

    def kill(self, hosts: Hosts, *, after: str | None = None, after_log: LogLine | None = None) -> Fault:
        """Kills their processes. Unsynced writes survive."""
        return self._begin(Fault, ["kill", _list(hosts)], after, after_log)

    def power_off(self, hosts: Hosts, *, after: str | None = None, after_log: LogLine | None = None) -> Fault:
        """Takes their power. The seed decides which unsynced writes survive."""
        return self._begin(Fault, ["power-off", _list(hosts)], after, after_log)

    def pause(self, hosts: Hosts, *, after: str | None = None, after_log: LogLine | None = None) -> Fault:
        """Freezes their processes."""
        return self._begin(Fault, ["pause", _list(hosts)], after, after_log)

    def inject(self, fault: str, *, after: str | None = None, after_log: LogLine | None = None) -> Fault:
        """Begins any fault, which is written in TOML: `delay = { from = "api", to = "db", add.constant = "1s" }`."""
        return self._begin(Fault, ["inject", fault], after, after_log)

    def heal(self) -> None:
        """Ends all faults and storms."""
        self._steps.take("heal")

    def storm(self, seconds: float) -> None:
        """Begins the drawn faults of the seed, and waits until all have ended."""
        self._steps.take("storm", _span(seconds))

    def each_fault(self) -> Fault:
        """Begins a block. The test then also runs once for each fault at each point in the block, with that one fault."""
        return self._begin(Fault, ["each-fault"], None, None)

    def change_disk(self, host: str, *command: str) -> str:
        """Runs a command among the files of a stopped node, and returns its output. Its changes are durable."""
        return self._steps.take("change-disk", host, *command)

    def role(self, role: str, *, timeout: float | None = None) -> str:
        """Waits until a node has the role, and is neither isolated nor paused. Returns its name."""
        return _line(self._steps.take("role", role, timeout=timeout))

    def role_among(self, role: str, hosts: Hosts, *, timeout: float | None = None) -> str:
        """Waits until one of these nodes has the role, and returns its name."""
        return _line(self._steps.take("role", role, _list(hosts), timeout=timeout))

    def role_of(self, host: str) -> str | None:
        """The present role of a node."""
        return _line(self._steps.take("role-of", host)) or None

    def log(self, hosts: Hosts, pattern: str, *, timeout: float | None = None) -> str:
        """Waits for a line that matches the regular expression, and returns it.

        Each line is returned once. Those from before the test last began or ended a fault do not count.
        """
        return _line(self._steps.take("log", _list(hosts), pattern, timeout=timeout))

    def ready(self, hosts: Hosts | None = None, *, timeout: float | None = None) -> None:
        """Waits until these nodes, or all, are ready or healthy again."""
        self._steps.take("ready", *([] if hosts is None else [_list(hosts)]), timeout=timeout)

    def after(self, kind: str, *, timeout: float | None = None) -> str:
        """Waits until a node reaches a point, such as `unsynced-write`. Returns its name."""
        return _line(self._steps.take("after", kind, timeout=timeout))

    def until(self, condition: Callable[[], T | None], *, timeout: float | None = None) -> T:
        """Calls the condition every 100 ms until its result is true, and returns that. Its exceptions are not caught."""
        self._steps.catch_up()
        start = monotonic()
        while not (result := condition()):
            waited = monotonic() - start
            if timeout is not None and timeout < self._patience and waited >= timeout:
                raise TimeoutError(f"the condition has not held within {timeout}s")
            if waited >= self._patience:
                self._steps.give_up(f"the script has waited {self._patience:g}s for its condition\nit was {reprlib.repr(result)}")
            sleep(POLLING)
        if isinstance(result, Awaitable):
            raise TypeError("the condition of `until` must be an ordinary function, and not an async one")
        return result

    def set_patience(self, seconds: float) -> None:
        """Sets the time after which each later wait fails. It is 30 seconds at first."""
        self._steps.take("patience", _span(seconds))
        self._patience = seconds

    def hosts(self) -> dict[str, list[str]]:
        """The names of the hosts of each service or group."""
        return {group: hosts for group, *hosts in map(str.split, self._steps.take("hosts").splitlines())}

    def note(self, text: str) -> None:
        """Adds a line to the story."""
        self._steps.take("note", printable(text))

    def _begin(self, kind: type[AnyFault], step: list[str], after: str | None, after_log: LogLine | None) -> AnyFault:
        if after is not None and after_log is not None:
            raise ValueError("a fault takes either `after` or `after_log`")
        options = [] if after is None else ["--after", after]
        if after_log is not None:
            hosts, pattern = after_log
            options = ["--after-log", _list(hosts), pattern]
        return kind(self._steps, _line(self._steps.take(*options, *step)), bool(options))


def _list(hosts: Hosts) -> str:
    if isinstance(hosts, str):
        return hosts
    # The order of a set differs between seeds.
    return ",".join(sorted(hosts) if isinstance(hosts, (set, frozenset)) else hosts)


def _span(seconds: float) -> str:
    return f"{math.ceil(round(seconds * 1000, 6))}ms"


def _line(output: str) -> str:
    return output.removesuffix("\n")
