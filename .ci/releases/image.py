"""Builds the image of the frozen stack from the Python of this machine, so that no test needs a registry."""

import hashlib
import io
import json
import subprocess
import tarfile
from pathlib import Path

NAME = "python:3-slim"
PYTHON = Path("/usr/bin/python3").resolve()


def layer() -> bytes:
    listed = subprocess.check_output(["ldd", PYTHON], text=True).split()
    buffer = io.BytesIO()
    with tarfile.open(fileobj=buffer, mode="w") as archive:
        archive.add(PYTHON, "bin/python3")
        archive.add(f"/usr/lib/{PYTHON.name}")
        for library in (Path(word) for word in listed if word.startswith("/")):
            archive.add(library.resolve(), f"lib/{library.name}")
        link = tarfile.TarInfo("lib64")
        link.type, link.linkname = tarfile.SYMTYPE, "lib"
        archive.addfile(link)
    return buffer.getvalue()


def write_layout(folder: Path) -> None:
    """Writes an OCI layout, which `stormglass unpack oci:FOLDER` reads."""
    blobs = folder / "blobs/sha256"
    blobs.mkdir(parents=True)

    def blob(kind: str, content: bytes) -> dict[str, object]:
        digest = hashlib.sha256(content).hexdigest()
        (blobs / digest).write_bytes(content)
        return {"mediaType": f"application/vnd.oci.image.{kind}", "digest": f"sha256:{digest}", "size": len(content)}

    files = blob("layer.v1.tar", layer())
    root = {"type": "layers", "diff_ids": [files["digest"]]}
    config = {"architecture": "amd64", "os": "linux", "config": {"Env": ["PYTHONHOME=/usr"]}, "rootfs": root}
    manifest = {"schemaVersion": 2, "config": blob("config.v1+json", json.dumps(config).encode()), "layers": [files]}
    image = blob("manifest.v1+json", json.dumps(manifest).encode()) | {"annotations": {"org.opencontainers.image.ref.name": NAME}}
    (folder / "index.json").write_text(json.dumps({"schemaVersion": 2, "manifests": [image]}), "utf-8")
    (folder / "oci-layout").write_text('{"imageLayoutVersion":"1.0.0"}', "utf-8")
