"""The results of steps, in a file with one line of JSON for each. All clones append to it."""

import json
from contextlib import suppress
from dataclasses import asdict, dataclass
from pathlib import Path


@dataclass(frozen=True)
class Record:
    step: str
    arguments: str
    commit: str
    date: str
    passed: bool
    seconds: int
    cpu_seconds: int
    # In CPU seconds. Exceeding it is no failure, because machines differ.
    budget: int | None
    unchecked: list[str]

    def __str__(self) -> str:
        is_over = self.budget is not None and self.cpu_seconds > self.budget
        columns = [
            f"{'ok' if self.passed else 'FAILED':6}  {self.step:26}  {self.seconds:5} s  {self.cpu_seconds:5} CPU s",
            self.date,
            self.commit,
            self.arguments,
            f"OVER BUDGET of {self.budget} CPU s" if is_over else "",
            *self.unchecked,
        ]
        return "  ".join(filter(None, columns))


@dataclass(frozen=True)
class Records:
    file: Path

    def add(self, record: Record) -> None:
        with self.file.open("a", encoding="utf-8") as file:
            file.write(json.dumps(asdict(record)) + "\n")

    def table(self, steps: list[str]) -> str:
        """The last record of each step."""
        last = {}
        for line in self.file.read_bytes().splitlines() if self.file.exists() else []:
            # A line may be cut short, or come from a clone with other fields.
            with suppress(ValueError, TypeError):
                record = Record(**json.loads(line))
                last[record.step] = str(record)
        return "\n".join(last.get(step, f"{'-':6}  {step:26}  has no record") for step in steps)
