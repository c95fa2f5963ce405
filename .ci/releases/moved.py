"""Lets the tools follow an item that has moved into a new crate, and that its old crate exports again.

Rustdoc describes such an item only in the JSON of the new crate, so that description is added to the JSON of the old one.
"""

import json
from pathlib import Path
from typing import Any

from signatures import Json

IDS = ("id", "items", "fields", "tuple", "variants", "impls", "implementations")


def shifted(value: Any, offset: int, is_id: bool = False) -> Any:
    """Adds the offset to all ids."""
    if isinstance(value, list):
        return [shifted(item, offset, is_id) for item in value]
    if isinstance(value, dict):
        return {key: shifted(item, offset, key in IDS) for key, item in value.items()}
    return value + offset if is_id and isinstance(value, int) else value


def include(rustdoc: Path, new_crates: list[Path]) -> None:
    crate: Json = json.loads(rustdoc.read_text("utf-8"))
    numbers = {external["name"]: int(number) for number, external in crate["external_crates"].items()}
    moved: dict[tuple[str, ...], int] = {}
    for file in (file for file in new_crates if file.stem in numbers):
        other: Json = json.loads(file.read_text("utf-8"))
        offset = max(map(int, [*crate["index"], *crate["paths"]])) + 1
        renumbered = {0: 0} | {int(n): numbers.get(it["name"], 1) for n, it in other["external_crates"].items()}
        for table in ("index", "paths"):
            for number, item in other[table].items():
                crate[table][str(int(number) + offset)] = shifted(item, offset) | {"crate_id": renumbered[item["crate_id"]]}
        own = ((number, item) for number, item in other["paths"].items() if item["crate_id"] == 0)
        moved |= {(item["kind"], *item["path"]): int(number) + offset for number, item in own}
    for item in crate["index"].values():
        alias = item["inner"].get("type_alias", {}).get("type", {}).get("resolved_path")
        if (link := item["inner"].get("use") or alias) and (target := crate["paths"].get(str(link["id"]))):
            link["id"] = moved.get((target["kind"], *target["path"]), link["id"])
    rustdoc.write_text(json.dumps(crate), "utf-8")
