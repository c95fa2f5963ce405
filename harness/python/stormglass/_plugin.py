"""The plugin. Outside of the simulation, it replaces each test that uses the fixture with one that runs it inside."""

from __future__ import annotations

from collections.abc import Generator

import pytest

from ._inside import SCRIPT
from ._items import Failure, SimulatedTest, Simulation
from ._script import Script

FILE_HELP = "the Compose file or scenario in which the tests that use the fixture `stormglass` run"
SEEDS_HELP = (
    "the number of seeds for each test, or a range such as 3..4 (default: 1 for a Compose file, or those of the scenario)"
)


def pytest_addoption(parser: pytest.Parser, pluginmanager: pytest.PytestPluginManager) -> None:
    group = parser.getgroup("stormglass")
    group.addoption("--stormglass", metavar="FILE", help=FILE_HELP)
    group.addoption("--stormglass-seeds", metavar="N|A..B", help=SEEDS_HELP)
    parser.addini("stormglass", FILE_HELP)
    parser.addini("stormglass_seeds", SEEDS_HELP)
    pluginmanager.register(Outside(parser))


@pytest.fixture
def stormglass(request: pytest.FixtureRequest) -> Script:
    """Runs the test inside the simulation, and lets it begin and end faults."""
    if SCRIPT not in request.config.stash:
        pytest.fail("the fixture `stormglass` must be an argument of the test or of one of its fixtures", pytrace=False)
    return request.config.stash[SCRIPT]


class Outside:
    """The hooks of the pytest that the user has started."""

    def __init__(self, parser: pytest.Parser) -> None:
        self._simulation = Simulation(parser)

    @pytest.hookimpl(wrapper=True, tryfirst=True)
    def pytest_collection_modifyitems(self, config: pytest.Config, items: list[pytest.Item]) -> Generator[None, object, object]:
        result = yield
        if SCRIPT not in config.stash:
            # They come last, because other tests could change the files that the simulation reads.
            items.sort(key=is_simulated)
            items[:] = [self._replace(item) if is_simulated(item) else item for item in items]
        return result

    @pytest.hookimpl(wrapper=True, tryfirst=True)
    def pytest_runtest_makereport(
        self, item: pytest.Item, call: pytest.CallInfo[None]
    ) -> Generator[None, pytest.TestReport, pytest.TestReport]:
        report = yield
        error = call.excinfo.value if call.excinfo else None
        if isinstance(error, Failure) and error.result.outcome == "undecided" and hasattr(report, "wasxfail"):
            del report.wasxfail
            report.outcome = "failed"
        if isinstance(item, SimulatedTest) and isinstance(report.longrepr, tuple):
            # A skip names the test, and not the line of this package that has raised it.
            file, line, _ = item.reportinfo()
            report.longrepr = (str(file), (line or 0) + 1, report.longrepr[2])
        return report

    @pytest.hookimpl(tryfirst=True)
    def pytest_sessionfinish(self) -> None:
        self._simulation.close()

    def pytest_terminal_summary(self, terminalreporter: pytest.TerminalReporter) -> None:
        if lines := self._simulation.summary():
            terminalreporter.section("stormglass")
            terminalreporter.line("\n".join(lines))

    def _replace(self, item: pytest.Item) -> pytest.Item:
        assert item.parent
        return SimulatedTest.from_parent(
            item.parent, name=item.name, nodeid=item.nodeid, path=item.path, original=item, simulation=self._simulation
        )


def is_simulated(item: pytest.Item) -> bool:
    return "stormglass" in getattr(item, "fixturenames", ())
