"""The entry point, which pytest loads wherever the wheel is installed. It must not break an older Python or pytest."""

import sys

import pytest

# With those, `--stormglass` is an unknown option, and the fixture is not found.
if sys.version_info >= (3, 10) and int(pytest.__version__.split(".")[0]) >= 8:
    pytest_plugins = ["stormglass._plugin"]
