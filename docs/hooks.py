"""Adapts the guides, which are also read in the repository and run by tests, to MkDocs."""

import os
import re
import subprocess
from pathlib import Path

from mkdocs.exceptions import PluginError
from mkdocs.structure.files import File, InclusionLevel

ROOT = Path(__file__).resolve().parent.parent
COMMAND = os.environ.get("STORMGLASS", ROOT / "target/debug/stormglass")
ENVIRONMENT = os.environ | {"STORMGLASS_COMMAND": "stormglass"}
# A link from a guide to a file outside docs/.
OUTSIDE = re.compile(r"\]\(\.\./([^)#]+)")
# A command in page.md that writes a page, at the end of its block.
PAGE = re.compile(r"^stormglass (.*) --output (\S+\.html).*\n```$", re.M)


def on_files(files, config):
    """Adds the linked files of the repository, and pages fresh from the command."""
    guides = (ROOT / "docs").glob("*.md")
    linked = {path for guide in guides for path in OUTSIDE.findall(guide.read_text("utf-8"))}
    added = {f"repository/{path}": (ROOT / path).read_bytes() for path in linked}
    for arguments, name in PAGE.findall((ROOT / "docs/page.md").read_text("utf-8")):
        run = subprocess.run([COMMAND, *arguments.split()], cwd=ROOT, env=ENVIRONMENT, capture_output=True)
        if not run.stdout.startswith(b"<!doctype"):
            raise PluginError(f"`{arguments}` wrote no page: {run.stderr.decode()}")
        added[f"pages/{name}"] = run.stdout
    for path, content in added.items():
        files.append(File.generated(config, path, content=content, inclusion=InclusionLevel.NOT_IN_NAV))


def on_page_markdown(text, page, **_):
    if "/" not in page.file.src_uri:
        text = OUTSIDE.sub(r"](repository/\1", text)
    if page.file.src_uri == "page.md":
        page.meta["hide"] = ["toc"]
        frame = r'<iframe src="pages/\2" title="\2" style="width: 100%; height: 85vh; border: 1px solid gray"></iframe>'
        text = PAGE.sub(rf"\g<0>\n\n{frame}\n\n[Open this page alone](pages/\2)", text)
    text = re.sub(r"^```rust\S*\n(.*?)^```$", without_hidden_lines, text, flags=re.M | re.S)
    return re.sub(r"^(```\w+) (?:file|in)=(\S+)$", r'\1 title="\2"', text, flags=re.M)


def without_hidden_lines(block):
    """Leaves out the lines that rustdoc hides."""
    return "```rust\n" + re.sub(r"^ *#( .*)?\n", "", block[1], flags=re.M) + "```"
