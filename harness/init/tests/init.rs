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
        ("short", "git@localhost:owner/repo.git", "git = \"ssh://git@localhost/owner/repo.git\""),
    ] {
        let manifest =
            init(&root.path().join(name), &["--flavour", "tokio", "--stormglass", source]).unwrap();
        assert_eq!(manifest.matches(expected).count(), 2, "{manifest}");
        assert!(!manifest.contains("{{"), "{manifest}");
    }
}

#[test]
fn the_scenarios_of_a_program_name_the_binary_of_its_crate() {
    let root = tempfile::tempdir().unwrap();
    let folder = root.path().join("my-store");
    let manifest = init(&folder, &["--flavour", "program"]).unwrap();
    assert!(manifest.contains("[dev-dependencies]\nstormglass") && !manifest.contains("[dependencies]"));
    let storm = fs::read_to_string(folder.join("scenarios/shop/storm.toml")).unwrap();
    assert!(storm.contains("command = [\"my-store\"]"), "{storm}");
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
        ("shop", &["--rev", "v1"], "needs a git repository"),
    ] {
        assert!(init(&root.path().join(name), options).unwrap_err().contains(expected), "{name}");
    }
    assert_eq!(fs::read_dir(root.path()).unwrap().count(), 0);
}

#[test]
fn a_given_password_gets_a_warning() {
    let root = tempfile::tempdir().unwrap();
    let (folder, url) = (root.path().join("shop"), "https://me:secret@localhost/storms.git");
    let printed =
        NewCrate::parse_from(["init", folder.to_str().unwrap(), "--stormglass", url]).write().unwrap();
    assert!(printed.contains("password or token"), "{printed}");
}

/// `just install-test` does the same with a real installation.
#[test]
fn an_installed_program_names_its_repository_and_commit_but_no_token() {
    let root = tempfile::tempdir_in(env!("CARGO_TARGET_TMPDIR")).unwrap();
    let name = format!("stormglass-init{}", std::env::consts::EXE_SUFFIX);
    let program = root.path().join("bin").join(&name);
    fs::create_dir(root.path().join("bin")).unwrap();
    fs::hard_link(env!("CARGO_BIN_EXE_stormglass-init"), &program).unwrap();
    let source = "git+https://me:token@localhost/storms.git?branch=main#0123abcd";
    let records = format!("[v1]\n\"stormglass-init 0.1.0 ({source})\" = [\"{name}\"]\n");
    fs::write(root.path().join(".crates.toml"), records).unwrap();
    for (arguments, expected) in [
        (&["plain"][..], r#"git = "https://localhost/storms.git", rev = "0123abcd","#),
        (&["mirror", "--stormglass", "file:///mirror"], r#"git = "file:///mirror", rev = "0123abcd","#),
        (&["tag", "--rev", "v1"], r#"git = "https://localhost/storms.git", rev = "v1","#),
    ] {
        let output =
            std::process::Command::new(&program).args(arguments).current_dir(&root).output().unwrap();
        assert!(output.status.success(), "{output:?}");
        let manifest = fs::read_to_string(root.path().join(arguments[0]).join("Cargo.toml")).unwrap();
        assert!(manifest.contains(expected), "{manifest}");
    }
}
