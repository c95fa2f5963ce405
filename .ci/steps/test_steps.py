"""Tests the runner of steps, the list of the nightly run, and the cache of tools."""

import contextlib
import io
import os
import re
import shutil
import subprocess
import sys
import tempfile
import unittest
from dataclasses import replace
from datetime import date
from pathlib import Path

import nightly
from records import Records
from runner import ROOT, Runner, Step, commit, select

RELEASED_STEPS = """installed engines drills servers known-programs copies dist services published repeats races manual flavours
kept-plans pairs bugs slurm small dependencies"""

# It stands for `cargo install --quiet --locked --root FOLDER`, and refuses the remains of an earlier call.
CARGO = """#!/bin/sh -e
echo >>"$HOME/installs"
mkdir "$5" "$5/bin"
test -z "$FAIL"
cp /bin/true "$5/bin/cargo-deny"
"""


class InFolder(unittest.TestCase):
    def setUp(self) -> None:
        self.folder = Path(tempfile.mkdtemp(prefix="with space")).resolve()
        self.addCleanup(shutil.rmtree, self.folder)


class Steps(InFolder):
    def test_a_failure_is_recorded_and_fails_the_run_after_the_other_steps(self) -> None:
        records, output = Records(self.folder / "records"), io.StringIO()
        runner = Runner(self.folder, records, budget=60)
        steps = [Step("a/1", "echo why; false | true; true"), Step("killed", "kill $$"), Step("b", "echo NOT CHECKED: this")]
        with contextlib.redirect_stdout(output), self.assertRaises(SystemExit) as ended:
            runner.run(iter([]), iter(steps))
            runner.conclude("again", 3)
        self.assertEqual(ended.exception.code, 1)
        self.assertRegex(output.getvalue(), "(?s)why\n.*`again a/1 killed`")
        self.assertRegex(records.table(["a/1", "b", "c"]), "^FAILED .*\nok .*NOT CHECKED: this\n- .*no record$")
        self.assertIn(commit(), records.table(["b"]))
        self.assertNotIn("OVER BUDGET", records.table(["b"]))
        records.add(replace(runner.results[2], cpu_seconds=61))
        self.assertIn("OVER BUDGET", records.table(["b"]))

    def test_the_released_names_select_steps(self) -> None:
        for name in RELEASED_STEPS.split():
            self.assertTrue(select(nightly.steps("1", range(2)), [name]))

    def test_a_week_has_every_drill_once(self) -> None:
        drills: list[int] = []
        for day in range(1, 8):
            for step in select(nightly.steps("1", nightly.drills_of(date(2030, 1, day))), ["drills"]):
                count, first = map(int, step.script.split()[-2:])
                drills += range(first, first + count)
        self.assertEqual(sorted(drills), list(range(2100)))

    def test_the_parts_leave_nothing_out(self) -> None:
        for parts, file, line, word in [
            (nightly.SERVERS, "justfile", r'servers := "(.*)"', r"\S+"),
            (nightly.REPEATS, "harness/programs/system/tests/repeat.sh", r"for case in (.*);", r"(\S+):"),
            (nightly.FLAVOURS, ".ci/flavours", r"CHAPTERS = (.*)", r'"(\S+)":'),
        ]:
            (listed,) = re.findall(line, (ROOT / file).read_text("utf-8"))
            self.assertEqual(set(" ".join(parts).split()) - {"tutorial"}, set(re.findall(word, listed)))


class Tools(InFolder):
    def setUp(self) -> None:
        super().setUp()
        for name, script in [("cargo", CARGO), ("cargo-deny", "#!/bin/sh\necho another version")]:
            (self.folder / name).write_text(script, "utf-8")
            (self.folder / name).chmod(0o755)
        (self.folder / "python3").symlink_to(sys.executable)
        for clone in "ab":
            shutil.copytree(ROOT / ".ci", self.folder / clone / ".ci")

    def install(self, clone: str, **variables: str) -> "subprocess.Popen[bytes]":
        variables |= {"HOME": str(self.folder), "PATH": f"{self.folder}:{os.environ['PATH']}"}
        return subprocess.Popen([self.folder / clone / ".ci/tools", "cargo-deny"], env=variables, stderr=subprocess.DEVNULL)

    def assert_installed(self, clone: str, cache: str = ".cache/stormglass/ci") -> None:
        self.assertIn(self.folder / cache, (self.folder / clone / "target/tools/bin/cargo-deny").resolve(strict=True).parents)

    def test_two_clones_share_one_installation(self) -> None:
        self.assertEqual([it.wait() for it in [self.install("a"), self.install("b")]], [0, 0])
        self.assertEqual((self.folder / "installs").read_bytes(), b"\n")
        self.assert_installed("a")
        self.assert_installed("b")

    def test_an_unfinished_or_removed_installation_is_repeated(self) -> None:
        self.assertEqual([self.install("a", FAIL="1").wait(), self.install("a").wait()], [1, 0])
        self.assert_installed("a")
        shutil.rmtree(self.folder / ".cache")
        self.assertEqual(self.install("a").wait(), 0)
        self.assert_installed("a")

    def test_the_clone_replaces_a_cache_that_cannot_be_written(self) -> None:
        self.assertEqual(self.install("a", STORMGLASS_CI_CACHE=str(self.folder / "cargo/below-a-file")).wait(), 0)
        self.assert_installed("a", "a/target/cache")
