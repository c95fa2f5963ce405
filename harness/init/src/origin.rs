//! Where this program came from.
//!
//! `docs/reference/init.md` says how a new crate depends on it.

use std::path::{Path, PathBuf};
use std::process::Command;
use std::{env, fs};

/// A commit in a git repository.
pub(crate) struct Commit {
    pub(crate) url: String,
    pub(crate) rev: String,
}

/// The source code from which this program was built.
pub(crate) enum Origin {
    Registry,
    /// `cargo install --git`, `cargo install --path` in a clone, or a download.
    Git(Commit),
    /// A checkout, in which the program was built.
    Checkout(PathBuf),
    /// A folder in cargo's cache, or a download, without a record of its repository.
    Unknown,
}

impl Origin {
    pub(crate) fn of_program() -> Origin {
        // `just dist` sets this, because its program runs on machines that do not have the checkout.
        if let Some(source) = option_env!("STORMGLASS_DIST_SOURCE") {
            return git_source(source).map_or(Origin::Unknown, Origin::Git);
        }
        let built_in = Path::new(env!("CARGO_MANIFEST_DIR"));
        let root = built_in.ancestors().nth(2).filter(|_| built_in.ends_with("harness/init"));
        let Some(root) = root else { return Origin::Registry };
        let source = installed_from();
        if let Some(commit) = source.as_deref().and_then(git_source) {
            return Origin::Git(commit);
        }
        if root.ancestors().nth(2).is_some_and(|folder| folder.ends_with("git/checkouts")) {
            return Origin::Unknown;
        }
        source
            .and_then(|_| pushed_commit(root))
            .map_or_else(|| Origin::Checkout(root.to_owned()), Origin::Git)
    }

    /// The commit of this program that other machines can fetch.
    pub(crate) fn rev(self) -> Option<String> {
        match self {
            Origin::Git(commit) => Some(commit.rev),
            Origin::Checkout(root) => pushed_commit(&root).map(|commit| commit.rev),
            Origin::Registry | Origin::Unknown => None,
        }
    }
}

/// The source that `cargo install` recorded for this program, in a line such as
/// `"stormglass-init 0.1.0 (git+URL#COMMIT)" = ["stormglass-init"]`.
fn installed_from() -> Option<String> {
    let program = env::current_exe().ok()?.canonicalize().ok()?;
    let records = fs::read_to_string(program.parent()?.with_file_name(".crates.toml")).ok()?;
    let end = format!(")\" = [\"{}\"]", program.file_name()?.to_str()?);
    // The command of a user's crate has that crate's repository as its source.
    let is_ours =
        |line: &&str| line.starts_with("\"stormglass-scenarios ") || line.starts_with("\"stormglass-init ");
    let record = records.lines().filter(is_ours).find_map(|line| line.strip_suffix(&end))?;
    Some(record.split_once(" (")?.1.to_owned())
}

/// Reads `git+URL?branch=NAME#COMMIT`.
fn git_source(source: &str) -> Option<Commit> {
    let (url, rev) = source.strip_prefix("git+")?.rsplit_once('#')?;
    Some(Commit { url: url.split('?').next()?.to_owned(), rev: rev.to_owned() })
}

/// The newest commit of a clone that its remote `origin` also has.
fn pushed_commit(root: &Path) -> Option<Commit> {
    let git = |arguments: &[&str]| {
        let output =
            Command::new("git").arg("--git-dir").arg(root.join(".git")).args(arguments).output().ok()?;
        Some(String::from_utf8(output.stdout).ok().filter(|_| output.status.success())?.trim().to_owned())
    };
    let pushed = git(&["rev-parse", "--remotes=origin"])?;
    let rev = git(&["merge-base", "HEAD"].into_iter().chain(pushed.lines()).collect::<Vec<_>>())?;
    let url = git(&["config", "remote.origin.url"])?;
    Some(Commit { url: if url.starts_with('/') { format!("file://{url}") } else { url }, rev })
}
