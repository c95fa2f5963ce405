"""The command line of `stormglass run` that runs tests of this pytest session."""

from __future__ import annotations

import json
import os
import platform
import re
import shlex
import shutil
import sys
import sysconfig
from pathlib import Path

import pytest

# The options in these groups select tests and shape reports, which happens outside.
OUTER_GROUPS = ["general", "terminal reporting", "collect", "debugconfig", "logging", "pytest-warnings", "reporting"]
OUTER_GROUPS += ["stormglass", "xdist", "cov"]
# These among them change what a test does.
INNER_OPTIONS = [
    "-p",
    "-o",
    "--override-ini",
    "-W",
    "--pythonwarnings",
    "--import-mode",
    "--assert",
    "--runxfail",
    "--noconftest",
]
INNER_OPTIONS += ["--confcutdir", "--log-level", "--showlocals", "--disable-plugin-autoload"]
VARIABLES = ["PYTHONPATH", "PYTEST_PLUGINS", "PYTEST_DISABLE_PLUGIN_AUTOLOAD"]
PLACEHOLDER = re.compile(r"\{[0-9._-]*[a-z][a-z0-9._-]*\}")


class CannotRun(Exception):
    """Why no test can run inside the simulation."""


def setting(config: pytest.Config, name: str) -> str:
    return str(config.getoption(name) or config.getini(name))


def scenario(config: pytest.Config) -> str:
    """The Compose file or scenario, from the root folder of pytest."""
    word = setting(config, "stormglass")
    if not word:
        raise CannotRun(
            "this test runs inside the simulation: add `--stormglass compose.yaml`, or set the ini option `stormglass`"
        )
    is_option = config.getoption("stormglass") or config.inipath is None
    folder = config.inipath.parent if config.inipath and not is_option else config.invocation_params.dir
    if not (folder / word).is_file():
        raise CannotRun(f"there is no Compose file or scenario `{folder / word}`")
    path = os.path.relpath(folder / word, config.rootpath)
    return f"./{path}" if path.startswith("-") else path


def command(config: pytest.Config, parser: pytest.Parser) -> list[str]:
    """The words before the names of the tests. The command starts in the root folder of pytest."""
    file = scenario(config)
    if (sys.platform, platform.machine()) != ("linux", "x86_64"):
        raise CannotRun("the simulation runs real programs only on Linux on x86-64")
    options = inner_options(config, parser)
    script = [interpreter(config.rootpath), "-m", "stormglass", *options]
    # Minimizing takes a dozen further runs, and removes only the faults of storms.
    words = [program(), "run", file, "--format=json", "--no-shrink", f"--set=script.command={toml(script)}"]
    words += [f"--set=script.env.{name}={toml(variable(name, config))}" for name in VARIABLES if os.environ.get(name)]
    is_compose = file.lower().endswith((".yaml", ".yml"))
    if seeds := setting(config, "stormglass_seeds") or ("1" if is_compose else ""):
        words.append(f"--seeds={seeds}")
    return words


def program() -> str:
    """The command that was installed with this package, or else the one in the PATH."""
    folders = [sysconfig.get_path("scripts"), sysconfig.get_path("scripts", "posix_user")]
    own, found = shutil.which("stormglass", path=os.pathsep.join(folders)), shutil.which("stormglass")
    if found and (not own or os.path.samefile(own, found)):
        # Reports print this word.
        return "stormglass" if os.path.isabs(found) else os.path.abspath(found)
    if not own:
        raise CannotRun(f"the command `stormglass` is neither in {folders[0]} nor in the PATH")
    return own


def interpreter(root: Path) -> str:
    """This Python. One in the project has a relative path, which also holds in other clones."""
    # A link with the name of its target would lead the simulation out of the virtual environment.
    plain = Path(sys.executable).with_name("python")
    path = plain if plain.exists() and plain.samefile(sys.executable) else Path(sys.executable)
    return f"./{path.relative_to(root)}" if path.is_relative_to(root) else str(path)


def variable(name: str, config: pytest.Config) -> str:
    if name != "PYTHONPATH":
        return os.environ[name]
    folders = [os.path.normpath(config.invocation_params.dir / folder) for folder in os.environ[name].split(os.pathsep)]
    return os.pathsep.join(inside(Path(folder), config.rootpath) for folder in folders)


def inside(path: Path, root: Path) -> str:
    """Where the script sees this path."""
    return str("/project" / path.relative_to(root) if path.is_relative_to(root) else path)


def inner_options(config: pytest.Config, parser: pytest.Parser) -> list[str]:
    """The options for the pytest inside. They do not depend on the selection of tests or on the report, so neither does a run."""
    outer = {name for group in OUTER_GROUPS for option in parser.getgroup(group).options for name in option.names()}
    words = [
        *config.getini("addopts"),
        *shlex.split(os.environ.get("PYTEST_ADDOPTS", "")),
        *map(str, config.invocation_params.args),
    ]
    words = words[: words.index("--")] if "--" in words else words
    for path in config.getoption("file_or_dir") or []:
        # A value can equal a path, and then usually comes first.
        if path in words:
            del words[len(words) - 1 - words[::-1].index(path)]
    options, is_inner = [], False
    for word in words:
        if word.startswith("-") and not word[1:2].isdigit() and " " not in word.partition("=")[0]:
            name = word.partition("=")[0] if word.startswith("--") else word[:2]
            is_inner = name in INNER_OPTIONS or name not in outer
        if is_inner:
            options.append(word)
    # Without a file of its own, the pytest inside would look for one near the test.
    if config.inipath and (config.inipath.parent != config.rootpath or config.getoption("inifilename")):
        options += ["-c", inside(config.inipath, config.rootpath)]
    return options


def toml(value: str | list[str]) -> str:
    """A value of a scenario in which braces are no placeholders."""
    if isinstance(value, list):
        return f"[{','.join(map(toml, value))}]"
    return json.dumps(PLACEHOLDER.sub(r"{\g<0>}", value), ensure_ascii=False).replace("\x7f", "\\u007f")
