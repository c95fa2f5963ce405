"""`run --script-test`, on which the plugin is built, with a script in another language."""

import json
import resource
import shlex

from project import STACK, Project, command

SCRIPT = """
[script]
command = ["sh", "-c", 'case $STORMGLASS_TEST in pass*) ;; *) stormglass-script fail "<$STORMGLASS_TEST>";; esac']
"""

# Its start takes about a second of real computing.
SLOW = """
name = "slow"
about = "A service with a costly boot."
system = "programs"
seeds = 1
phases.warm-up = "2s"
program.slow = { nodes = 1, command = ["python3", "-Sc", "import time; sum(range(30_000_000)); time.sleep(1e6)"] }
"""


def test_each_test_has_its_own_result_and_plan(project: Project) -> None:
    project.write("shell.toml", STACK + SCRIPT)
    names = ["pass", "true", ' it\'s "1" {name} ${HOME} ', "x" * 300]
    tests = shlex.join(f"--script-test={name}" for name in names)
    status, output = project.run(f"stormglass run shell.toml --seeds 15..17 --format json --html pages {tests}")
    lines = [json.loads(line) for line in output.split("\n") if line.startswith("{")]
    assert status == 1
    assert [(line["test"], line["ok"], line["violated"]) for line in lines] == [("pass", 2, 0), *((it, 0, 2) for it in names[1:])]
    for line in lines[1:]:
        [failure] = line["failures"]
        assert failure["verdict"]["violated"]["summary"].startswith(f"<{line['test']}"[:100])
        saved = command(failure["page"], "replay")
        assert "target/stormglass" in saved
        for replay in saved, failure["replay"].removesuffix(" --shrink"):
            status, output = project.run(replay)
            assert status == 1 and f"<{line['test']}"[:100] in output
    assert len(list((project.folder / "target/stormglass").glob("*.toml"))) == 3


def test_a_scenario_without_a_script_has_no_tests(project: Project) -> None:
    status, output = project.run("stormglass run stack.toml --script-test one")
    assert status == 2 and "has no table `[script]`" in output


def test_tests_share_one_boot(project: Project) -> None:
    project.write("slow.toml", SLOW + SCRIPT)

    def seconds_of_cpu(tests: int) -> float:
        before = resource.getrusage(resource.RUSAGE_CHILDREN).ru_utime
        status, output = project.run("stormglass run slow.toml --jobs 1 --seeds 1..2" + " --script-test pass" * tests)
        assert status == 0 and f"{tests} run" in output, output
        return resource.getrusage(resource.RUSAGE_CHILDREN).ru_utime - before

    # With a boot for each test, the factor would be 12.
    one, twelve = seconds_of_cpu(1), seconds_of_cpu(12)
    print(one, twelve)
    assert twelve < 3 * one
