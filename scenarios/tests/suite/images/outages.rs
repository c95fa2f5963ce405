//! The default storm finds the outages among the examples, and their remedies pass.

mod life;
mod network;

use std::{env, fs};

use tempfile::{TempDir, tempdir};

use super::building::{Layer, layout};
use super::{run, write};

/// A copy of an example.
fn example(name: &str) -> TempDir {
    let (folder, outages) =
        (tempdir().unwrap(), concat!(env!("CARGO_MANIFEST_DIR"), "/../systems-under-test/outages"));
    for file in fs::read_dir(format!("{outages}/{name}")).unwrap().map(Result::unwrap) {
        fs::copy(file.path(), folder.path().join(file.file_name())).unwrap();
    }
    folder
}

fn add_image(folder: &TempDir, name: &str, config: &serde_json::Value, layer: Layer) {
    let accounts = layer
        .file("etc/passwd", "nobody:x:65534:65534::/:/bin/sh\nproxy:x:13:13::/:/bin/sh")
        .file("etc/group", "nogroup:x:65534:");
    layout(&folder.path().join("image"), name, config, &[accounts.bytes()]);
    run(folder, "unpack oci:image", 0);
}

fn server(path: &str) -> String {
    format!("{}/outages/usr/{path}", env::var("STORMGLASS_TOOLS").unwrap())
}

/// The default storm must violate this check in a seed with one of these faults, and pass with the remedy.
#[track_caller]
fn assert_found_and_fixed(folder: &TempDir, check: &str, causes: &[&str]) {
    let report = run(folder, "run compose.yaml --no-shrink", 1);
    let seed = report.split_once(&format!("{check} at seed ")).unwrap().1.split_whitespace().next().unwrap();
    let plan = run(folder, &format!("explain compose.yaml --seed {seed}"), 0);
    assert!(causes.iter().any(|cause| plan.contains(cause)), "{plan}");
    write(folder, ".env", "FIX=1");
    run(folder, "run compose.yaml --no-shrink", 0);
}
