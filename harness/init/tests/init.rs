//! What `init` writes, and what it refuses. `just flavours` also builds the crates.
#![allow(clippy::unwrap_used, reason = "tests")]

use std::fs;
use std::path::Path;

use clap::Parser;
use stormglass_init::NewCrate;

/// Returns the manifest.
fn init(folder: &Path, options: &[&str]) -> Result<String, String> {
    NewCrate::parse_from([&["init", folder.to_str().unwrap()], options].concat()).write()?;
    Ok(fs::read_to_string(folder.join("Cargo.toml")).unwrap())
}

#[test]
fn the_manifest_names_the_source() {
    let root = tempfile::tempdir().unwrap();
    let checkout = root.path().join("vendor");
    fs::create_dir_all(checkout.join("harness/stormglass")).unwrap();
    fs::write(checkout.join("harness/stormglass/Cargo.toml"), "").unwrap();
    for (name, source, expected) in [
        ("near", checkout.to_str().unwrap(), "path = \"../vendor/harness/"),
        ("far", "file:///repository", "git = \"file:///repository\""),
    ] {
        let manifest =
            init(&root.path().join(name), &["--flavour", "tokio", "--stormglass", source]).unwrap();
        assert_eq!(manifest.matches(expected).count(), 2, "{manifest}");
        assert!(!manifest.contains("{{"), "{manifest}");
    }
}

#[test]
fn nothing_is_overwritten() {
    let root = tempfile::tempdir().unwrap();
    let folder = root.path().join("shop");
    init(&folder, &[]).unwrap();
    fs::write(folder.join("src/lib.rs"), "mine").unwrap();
    assert!(init(&folder, &[]).unwrap_err().contains("is not empty"));
    assert_eq!(fs::read_to_string(folder.join("src/lib.rs")).unwrap(), "mine");
}

#[test]
fn invalid_arguments_leave_nothing_behind() {
    let root = tempfile::tempdir().unwrap();
    for (name, options, expected) in [
        ("my shop", &[][..], "cannot name a crate"),
        ("2pc", &[], "cannot name a crate"),
        ("tokio", &[], "is reserved"),
        ("shop", &["--stormglass", "nowhere"], "not a checkout"),
    ] {
        assert!(init(&root.path().join(name), options).unwrap_err().contains(expected), "{name}");
    }
    assert_eq!(fs::read_dir(root.path()).unwrap().count(), 0);
}
