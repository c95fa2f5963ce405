"""The comparison of interfaces ignores what is internal, and nothing else. It needs cargo-semver-checks."""

import subprocess
import tempfile
import unittest
from pathlib import Path

from interfaces import breaks
from rustdoc import RUSTDOC, Library

OLD = """
mod private { pub struct Detail; }
#[doc(hidden)]
pub mod internal {
    pub use crate::private::Detail;
    pub struct Shared;
    pub fn free(_: u8) {}
    pub fn exported(_: u16) {}
}
pub use internal::{Shared, exported};
pub mod nested { pub mod internal { pub fn gone() {} } }
pub mod internals { pub fn similar(_: u16) {} }
pub fn internal(_: u16) {}
#[doc(hidden)] pub fn hidden(_: Shared, _: u16) {}
pub fn visible(_: internal::Detail, _: u16) {}
pub trait System { #[doc(hidden)] fn detail(&self, _: u8) -> Option<internal::Detail> { None } }
#[non_exhaustive] pub struct Event { #[doc(hidden)] pub detail: (internal::Detail, u8), pub time: u16 }
"""


def described(source: str, folder: Path) -> dict[str, Library]:
    command = [str(RUSTDOC), "-", "--edition=2024", "--crate-name=toy", "--crate-type=lib", f"--out-dir={folder}"]
    subprocess.run(command, input=source, text=True, check=True)
    return {"toy": Library(folder / "toy.json", {}, Path("Cargo.toml"))}


def problems(new: str) -> list[str]:
    with tempfile.TemporaryDirectory() as work:
        return breaks(["toy"], described(OLD, Path(work, "old")), described(new, Path(work, "new")))


class Internal(unittest.TestCase):
    def test_internal_items_may_change(self) -> None:
        self.assertEqual(problems(OLD.replace("u8", "i8").replace("pub fn gone() {}", "")), [])

    def test_all_other_items_may_not(self) -> None:
        found = {problem.split()[0].removeprefix("toy::") for problem in problems(OLD.replace("u16", "i16"))}
        self.assertEqual(found, {"exported", "internals::similar", "internal", "hidden", "visible", "Event::time"})

    def test_a_released_item_may_not_become_internal(self) -> None:
        self.assertIn("toy::exported is missing", problems(OLD.replace("Shared, exported", "Shared")))
