"""Takes what is not promised out of rustdoc's JSON: modules named `internal`, and hidden items whose signatures name their types.

An item that is also exported outside such a module is promised, and is still compared there.
"""

import json
from collections.abc import Iterator
from pathlib import Path
from typing import Any

from signatures import Json

SIGNATURES = ("function", "struct_field", "constant", "static", "assoc_const", "assoc_type", "type_alias")


def remove(rustdocs: list[Path]) -> None:
    """Changes the files of all crates of one commit."""
    crates: dict[Path, Json] = {file: json.loads(file.read_text("utf-8")) for file in rustdocs}
    internal: set[str] = set()
    promised: set[str] = set()
    for crate in crates.values():
        internal.update(exported(crate, crate["root"], set()))
        unlink(crate, {item["id"] for item in crate["index"].values() if is_internal_module(crate, item)})
        promised.update(exported(crate, crate["root"], set()))
    internal -= promised
    for file, crate in crates.items():
        hidden = (item for item in crate["index"].values() if {"other": "#[doc(hidden)]"} in item["attrs"])
        signatures = {item["id"]: [item["inner"].get(kind) for kind in SIGNATURES] for item in hidden}
        unlink(crate, {number for number, signature in signatures.items() if internal.intersection(named(crate, signature))})
        file.write_text(json.dumps(crate), "utf-8")


def is_internal_module(crate: Json, item: Json) -> bool:
    if use := item["inner"].get("use"):
        kind = crate["paths"].get(str(use["id"]), {}).get("kind")
        return (use["name"], kind, use["is_glob"]) == ("internal", "module", False)
    return item["name"] == "internal" and "module" in item["inner"]


def definition(crate: Json, number: int | None) -> Iterator[str]:
    """The path at which an item is defined, which is the same in the JSON of every crate."""
    if known := crate["paths"].get(str(number)):
        yield "::".join(known["path"])


def exported(crate: Json, number: int | None, seen: set[int | None]) -> Iterator[str]:
    """The definitions that users can reach through an item."""
    if number in seen:
        return
    seen.add(number)
    yield from definition(crate, number)
    inner = crate["index"].get(str(number), {}).get("inner", {})
    if "use" in inner:
        yield from exported(crate, inner["use"]["id"], seen)
    for member in inner.get("module", {}).get("items", []):
        if crate["index"].get(str(member), {}).get("visibility") == "public":
            yield from exported(crate, member, seen)


def named(crate: Json, signature: Any) -> Iterator[str]:
    if isinstance(signature, dict):
        yield from definition(crate, signature.get("id"))
        signature = list(signature.values())
    if isinstance(signature, list):
        for part in signature:
            yield from named(crate, part)


def unlink(crate: Json, numbers: set[int]) -> None:
    """Removes items from their modules, traits, `impl` blocks and structs."""
    for item in crate["index"].values():
        for kind in item["inner"].keys() & {"module", "trait", "impl"}:
            item["inner"][kind]["items"] = [it for it in item["inner"][kind]["items"] if it not in numbers]
        shape = item["inner"].get("struct", {}).get("kind")
        if isinstance(shape, dict) and numbers.intersection(fields := shape.get("plain", {}).get("fields", [])):
            shape["plain"] = {"fields": [it for it in fields if it not in numbers], "has_stripped_fields": True}
