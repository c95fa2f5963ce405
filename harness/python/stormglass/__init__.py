"""Tests that run inside the simulation of Stormglass, and begin and end its faults.

A test that uses the fixture `stormglass` gets a `Script`, and runs with `pytest --stormglass compose.yaml`.
Only the names in this module are promised to keep working.

PYTEST_DONT_REWRITE, because the script imports this package before it starts pytest.
"""

from ._script import Fault, HeldMessage, Hold, Script

__all__ = ["Fault", "HeldMessage", "Hold", "Script"]
