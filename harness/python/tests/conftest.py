"""Gives each test a project with a small stack, in which it runs pytest as a user does."""

from pathlib import Path

import pytest
from project import Project


@pytest.fixture
def project(tmp_path: Path) -> Project:
    return Project(tmp_path)
