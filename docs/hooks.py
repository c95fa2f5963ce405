"""Adapts the pages, which are also read in the repository and run by tests, to MkDocs."""

import os
import posixpath
import re
import subprocess
from pathlib import Path

from mkdocs.exceptions import PluginError
from mkdocs.structure.files import File, InclusionLevel

ROOT = Path(__file__).resolve().parent.parent
COMMAND = os.environ.get("STORMGLASS", ROOT / "target/debug/stormglass")
ENVIRONMENT = os.environ | {"STORMGLASS_COMMAND": "stormglass"}
LINK = re.compile(r"\]\((?![a-z]+://|#)([^)#]+)")
# A command in reference/reports.md that writes a page, at the end of its block.
PAGE = re.compile(r"^stormglass (.*) --output (\S+\.html).*\n```$", re.M)


def place(file: Path) -> str:
    """The path of a file of the repository in the book."""
    if file.is_relative_to(ROOT / "docs") and file.suffix != ".rs":
        return file.relative_to(ROOT / "docs").as_posix()
    return f"repository/{file.relative_to(ROOT).as_posix()}{'.md' if file.suffix == '.rs' else ''}"


def links(file: Path) -> set[Path]:
    return {(file.parent / link).resolve() for link in LINK.findall(file.read_text("utf-8"))} if file.suffix == ".md" else set()


def relinked(text: str, file: Path) -> str:
    folder = posixpath.dirname(place(file)) or "."
    return LINK.sub(lambda link: "](" + posixpath.relpath(place((file.parent / link[1]).resolve()), folder), text)


def documentation(file: Path) -> str:
    """The documentation of a module as a page, without rustdoc's links. An example has none, and is shown whole."""
    source, title = file.read_text("utf-8"), f"# `{file.relative_to(ROOT).as_posix()}`"
    lines = [line[4:] for line in source.splitlines() if line.startswith("//!")]
    if not lines:
        return f"{title}\n\n```rust\n{source}```\n"
    page, in_code = [title, ""], False
    for line in lines:
        if line.startswith("```"):
            in_code = not in_code
            line = "```rust" if in_code and line in ("```", "```no_run") else line
        elif not in_code:
            line = re.sub(r"\[([^]]+)\]\((?!http)[\w:()]+\)|\[(`[^]]+`)\](?!\()", r"\1\2", re.sub("^#", "##", line))
        page.append(line)
    return "\n".join(page) + "\n"


def on_files(files, config):
    """Adds the linked files of the repository, and pages fresh from the command."""
    found = {*(ROOT / "docs").rglob("*.md"), ROOT / "ARCHITECTURE.md", ROOT / "CONTRIBUTING.md"}
    while more := {link for file in found for link in links(file)} - found:
        found |= more
    added = {}
    for file in (file for file in found if place(file).startswith("repository/")):
        if file.suffix == ".md":
            added[place(file)] = relinked(file.read_text("utf-8"), file)
        else:
            added[place(file)] = documentation(file) if file.suffix == ".rs" else file.read_bytes()
    for arguments, name in PAGE.findall((ROOT / "docs/reference/reports.md").read_text("utf-8")):
        run = subprocess.run([COMMAND, *arguments.split()], cwd=ROOT, env=ENVIRONMENT, capture_output=True)
        if not run.stdout.startswith(b"<!doctype"):
            raise PluginError(f"`{arguments}` wrote no page: {run.stderr.decode()}")
        added[f"reference/pages/{name}"] = run.stdout
    for path, content in added.items():
        files.append(File.generated(config, path, content=content, inclusion=InclusionLevel.NOT_IN_NAV))


def on_page_markdown(text, page, **_):
    if not page.file.src_uri.startswith("repository/"):
        text = relinked(text, ROOT / "docs" / page.file.src_uri)
    if page.file.src_uri == "reference/reports.md":
        page.meta["hide"] = ["toc"]
        frame = r'<iframe src="pages/\2" title="\2" style="width: 100%; height: 85vh; border: 1px solid gray"></iframe>'
        text = PAGE.sub(rf"\g<0>\n\n{frame}\n\n[Open this page alone](pages/\2)", text)
    text = re.sub(r"^```rust\S*\n(.*?)^```$", without_hidden_lines, text, flags=re.M | re.S)
    text = re.sub(r"^```yaml steps$", "```yaml", text, flags=re.M)
    return re.sub(r"^(```\w+) (?:file|in)=(\S+)$", r'\1 title="\2"', text, flags=re.M)


def without_hidden_lines(block):
    """Leaves out the lines that rustdoc hides."""
    return "```rust\n" + re.sub(r"^ *#( .*)?\n", "", block[1], flags=re.M) + "```"
