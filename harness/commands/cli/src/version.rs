//! What `--version` prints.
//!
//! A build in a clone does not contain its commit. Otherwise every commit would cause a rebuild, and fleets and hunts would take the result for
//! other code. Such a build asks git when it prints its version.

use std::path::Path;
use std::process::Command;
use std::time::UNIX_EPOCH;

/// The version, the commit if it is known, and the identity of the build: two builds of one commit can contain different systems.
pub(crate) fn line() -> String {
    let mut parts = vec![concat!("stormglass ", env!("CARGO_PKG_VERSION")).to_owned()];
    // `just dist` sets this, because its program runs on machines that do not have the source.
    parts.extend(match option_env!("STORMGLASS_DIST_COMMIT") {
        Some(commit) => Some(format!("commit {commit}")),
        None => source(Path::new(env!("CARGO_MANIFEST_DIR")), &std::env::current_exe().unwrap_or_default()),
    });
    #[cfg(feature = "fleet")]
    parts.push(match crate::fleet::build::identity() {
        Ok(build) => format!("build {build}"),
        Err(error) => format!("build unknown: {error}"),
    });
    parts.join(", ")
}

/// The commit of a program for which this crate was compiled in the folder `package`. A package from a registry has only its version.
fn source(package: &Path, program: &Path) -> Option<String> {
    let root = package.ancestors().nth(3).filter(|_| package.ends_with("harness/commands/cli"))?;
    // Cargo checks out a git URL into `git/checkouts/REPOSITORY/COMMIT`.
    if root.ancestors().nth(2).is_some_and(|folder| folder.ends_with("git/checkouts")) {
        return Some(format!("commit {}", root.file_name()?.display()));
    }
    // The working tree may have had changes, so the words differ.
    head_when_built(root, program).map(|commit| format!("working tree at commit {commit}"))
}

/// Looks up the time of the program's file in the reflog. A copy has another time, so the file must be where Cargo has built or installed it.
fn head_when_built(clone: &Path, program: &Path) -> Option<String> {
    [".cargo-lock", "../.crates.toml"].into_iter().find(|marker| program.with_file_name(marker).exists())?;
    let built = program.metadata().ok()?.modified().ok()?.duration_since(UNIX_EPOCH).ok()?.as_secs();
    let mut git = Command::new("git");
    git.arg("--git-dir").arg(clone.join(".git")).args(["rev-parse", "--short=8", "--verify"]);
    let output = git.arg(format!("HEAD@{{{built}}}")).output().ok()?;
    // If the reflog begins later, git warns and prints its oldest entry.
    let is_certain = output.status.success() && output.stderr.is_empty();
    is_certain.then(|| String::from_utf8_lossy(&output.stdout).trim().to_owned())
}

#[cfg(test)]
mod tests {
    use std::fs::File;
    use std::time::Duration;

    use super::*;

    #[test]
    fn an_installation_from_git_has_the_commit_in_its_path() {
        let of = |package| source(Path::new(package), Path::new("/moved/stormglass"));
        let checkout = "/cargo/git/checkouts/stormglass-0123456789abcdef/654261e/harness/commands/cli";
        assert_eq!(of(checkout).as_deref(), Some("commit 654261e"));
        assert_eq!(of("/cargo/registry/src/index/stormglass-cli-0.1.0"), None);
    }

    #[test]
    fn a_build_in_a_clone_names_the_commit_of_its_time() {
        const FIRST: u64 = 1_600_000_000;
        let clone = tempfile::tempdir().unwrap();
        let (package, program) = (clone.path().join("harness/commands/cli"), clone.path().join("stormglass"));
        let built_at = |time| {
            File::create(&program).unwrap().set_modified(UNIX_EPOCH + Duration::from_secs(time)).unwrap();
            source(&package, &program)
        };
        let git = |words: &str, time: u64| {
            let mut git = Command::new("git");
            git.env_clear().envs(std::env::var_os("PATH").map(|path| ("PATH", path)));
            git.env("GIT_COMMITTER_DATE", format!("{time} +0000")).current_dir(&clone);
            let output = git.args(words.split(' ')).output().unwrap();
            assert!(output.status.success(), "{output:?}");
            String::from_utf8(output.stdout).unwrap().trim().to_owned()
        };
        let lock = clone.path().join(".cargo-lock");
        File::create(&lock).unwrap();
        assert_eq!(built_at(FIRST), None, "there is no repository");

        git("init", FIRST);
        let [first, second] = [FIRST, FIRST + 100].map(|time| {
            git("-c user.name=test -c user.email=test@example.org commit --allow-empty -m change", time);
            format!("working tree at commit {}", git("rev-parse --short=8 HEAD", time))
        });
        assert_eq!([FIRST - 50, FIRST + 50, FIRST + 150].map(built_at), [None, Some(first), Some(second)]);

        std::fs::remove_file(lock).unwrap();
        assert_eq!(built_at(FIRST + 150), None, "the program is a copy");
    }
}
