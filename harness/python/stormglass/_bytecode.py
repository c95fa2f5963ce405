"""Lets Python use the cached byte code of installed packages inside the simulation.

Files in the project have a made-up time there, so Python would compile all of a virtual environment again for each run.
"""

from collections.abc import Mapping
from importlib.machinery import SourceFileLoader
from importlib.util import cache_from_source
from typing import Any

REAL_STATS = SourceFileLoader.path_stats


def trust_installed_packages() -> None:
    """Python still compares the size of each source. The user's own modules are always compiled again."""
    SourceFileLoader.path_stats = path_stats  # type: ignore[method-assign]


def path_stats(self: SourceFileLoader, path: str) -> Mapping[str, Any]:
    stats = REAL_STATS(self, path)
    if not path.startswith(("/project/", "/programs/")) or "/site-packages/" not in path:
        return stats
    try:
        with open(cache_from_source(path), "rb", buffering=0) as cached:
            return {**stats, "mtime": int.from_bytes(cached.read(12)[8:], "little")}
    except OSError:
        return stats
