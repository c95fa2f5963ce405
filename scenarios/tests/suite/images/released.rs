//! The Compose files of a release still give their containers the same commands, variables, users and files, in the same order.

use std::process::Command;

use serde_json::json;
use tempfile::tempdir;

use super::{layout, printed, run, shell};
use crate::installed::read;

const STACK: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../snapshots/releases/654261e6/compose/stack");

#[test]
fn released_containers_print_what_they_did() {
    let folder = tempdir().unwrap();
    let copied = Command::new("cp").args(["-R", &format!("{STACK}/.")]).arg(folder.path()).status();
    assert!(copied.unwrap().success());
    layout(&folder.path().join("layout"), "stormglass.invalid/shell:1", &json!({}), &[shell()]);
    run(&folder, "unpack oci:layout", 0);
    assert_eq!(printed(&folder), Vec::from_iter(read(STACK, "printed.txt").lines()));
}
