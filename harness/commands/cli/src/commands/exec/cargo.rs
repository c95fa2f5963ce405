//! What a program needs when `exec` is the runner of Cargo or nextest: their variables, and the real paths that it was compiled with.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::{env, fs};

const PACKAGE: &str = "CARGO_MANIFEST_DIR";
/// The variables that are passed on. Others can have credentials, or differ from run to run.
const NAMES: [&str; 12] = [
    "CARGO",
    "CARGO_TARGET_TMPDIR",
    "INSTA_WORKSPACE_ROOT",
    "LD_LIBRARY_PATH",
    "NEXTEST",
    "NEXTEST_EXECUTION_MODE",
    "NEXTEST_PROFILE",
    "NEXTEST_WORKSPACE_ROOT",
    "OUT_DIR",
    "RUST_BACKTRACE",
    "RUST_LOG",
    "RUST_MIN_STACK",
];
const PREFIXES: [&str; 5] =
    ["CARGO_BIN_EXE_", "CARGO_MANIFEST_", "CARGO_PKG_", "NEXTEST_BIN_EXE_", "RUST_TEST_"];
/// What rustdoc calls the program of an example.
const DOCTEST: &str = "rust_out";

/// A program that Cargo has built and started.
pub(super) struct CargoRun {
    pub(super) program: PathBuf,
    /// The workspace, the package and the folder of the build.
    pub(super) folders: Vec<PathBuf>,
    /// Those of Cargo that `--env` does not set.
    pub(super) variables: BTreeMap<String, String>,
}

impl CargoRun {
    /// `given` are the variables of `--env`. If they name the package, as in a line that repeats a seed, no others are added.
    pub(super) fn recognize(program: &str, given: &BTreeMap<String, String>) -> Option<CargoRun> {
        let package = PathBuf::from(given.get(PACKAGE).cloned().or_else(|| env::var(PACKAGE).ok())?);
        let program = program.contains('/').then(|| std::path::absolute(program).ok())??;
        // Cargo marks the folder of a build, and that of each of its platforms.
        let is_build = |folder: &&Path| {
            folder.join(".rustc_info.json").exists()
                || fs::read_to_string(folder.join("CACHEDIR.TAG")).is_ok_and(|text| text.contains("cargo"))
        };
        let build = program.ancestors().filter(is_build).last();
        let build = build.or_else(|| program.parent().filter(|_| program.ends_with(DOCTEST)))?;
        let workspace = package.ancestors().find(|folder| is_workspace(folder));
        let folders = workspace.into_iter().chain([&*package, build]).filter(|folder| folder.is_dir());
        let is_passed = |name: &String| {
            (NAMES.contains(&&**name) || PREFIXES.iter().any(|prefix| name.starts_with(prefix)))
                && !given.contains_key(PACKAGE)
                && !given.contains_key(name)
        };
        let variables = env::vars_os()
            .filter_map(|(name, value)| Some((name.into_string().ok()?, value.into_string().ok()?)))
            .filter(|(name, _)| is_passed(name));
        Some(CargoRun {
            folders: folders.map(Path::to_owned).collect(),
            variables: variables.collect(),
            program,
        })
    }
}

fn is_workspace(folder: &Path) -> bool {
    let manifest = fs::read_to_string(folder.join("Cargo.toml")).unwrap_or_default();
    manifest.parse::<toml::Table>().is_ok_and(|manifest| manifest.contains_key("workspace"))
}
