//! Where a new crate gets Stormglass.

use std::iter;
use std::path::{Component, Path, PathBuf};

use crate::origin::{Commit, Origin};

pub(crate) enum Source {
    Checkout(PathBuf),
    Git { url: String, rev: Option<String> },
    Registry,
}

impl Source {
    /// The given source, or else the one from which this program came.
    pub(crate) fn find(given: Option<&str>, rev: Option<&str>) -> Result<Source, String> {
        let source = match (given, Origin::of_program()) {
            (Some(given), origin) => match git_url(given) {
                Some(url) => Source::Git { url, rev: origin.rev() },
                None => Source::checkout(Path::new(given))?,
            },
            (None, Origin::Git(Commit { url, rev })) => {
                Source::Git { url: without_credentials(&git_url(&url).unwrap_or(url)), rev: Some(rev) }
            }
            (None, Origin::Checkout(root)) => Source::checkout(&root)?,
            (None, Origin::Registry) => Source::Registry,
            (None, Origin::Unknown) => {
                return Err("there is no record of the git repository from which this program was built; \
                            specify its URL with --stormglass"
                    .to_owned());
            }
        };
        match (source, rev) {
            (source, None) => Ok(source),
            (Source::Git { url, .. }, Some(rev)) => Ok(Source::Git { url, rev: Some(rev.to_owned()) }),
            (_, Some(_)) => Err("--rev needs a git repository; specify its URL with --stormglass".to_owned()),
        }
    }

    /// Why another machine may not get the same Stormglass.
    pub(crate) fn warning(&self) -> Option<&'static str> {
        const LOCAL: &str = "Cargo.toml names Stormglass by a path on this machine. For colleagues and CI, \
                             --stormglass takes the URL of a git repository.";
        match self {
            Source::Checkout(_) => Some(LOCAL),
            Source::Git { url, .. } if url.starts_with("file:") => Some(LOCAL),
            Source::Git { url, .. } if without_credentials(url) != *url => Some(
                "Cargo.toml contains the user and password or token of the URL. Remove them before you commit it.",
            ),
            Source::Git { rev: None, .. } => {
                Some("Cargo.toml names no commit of Stormglass. Commit Cargo.lock, or use --rev.")
            }
            Source::Git { .. } | Source::Registry => None,
        }
    }

    fn checkout(folder: &Path) -> Result<Source, String> {
        match folder.canonicalize() {
            Ok(root) if root.join("harness/stormglass/Cargo.toml").is_file() => Ok(Source::Checkout(root)),
            _ => Err(format!(
                "`{}` is not a checkout of Stormglass; specify one with --stormglass",
                folder.display()
            )),
        }
    }

    /// How a manifest in the folder `from` finds the crate at this path of the repository.
    pub(crate) fn dependency(&self, path: &str, from: &Path) -> String {
        let pair = |key: &str, value: &str| {
            format!("{key} = \"{}\"", value.replace('\\', "\\\\").replace('"', "\\\""))
        };
        match self {
            Source::Checkout(root) => pair("path", &relative(&root.join(path), from).to_string_lossy()),
            Source::Git { url, rev: None } => pair("git", url),
            Source::Git { url, rev: Some(rev) } => format!("{}, {}", pair("git", url), pair("rev", rev)),
            Source::Registry => pair("version", env!("CARGO_PKG_VERSION")),
        }
    }
}

/// The URL as cargo takes it, also for git's short form `user@host:path`. `None` for a folder.
fn git_url(text: &str) -> Option<String> {
    if text.contains("://") {
        return Some(text.to_owned());
    }
    let (host, path) = text.split_once(':')?;
    // One letter is a drive on Windows.
    let is_host = host.len() > 1 && !host.contains(['/', '\\']) && !Path::new(text).exists();
    is_host.then(|| format!("ssh://{host}/{}", path.trim_start_matches('/')))
}

/// The manifest will be shared, so it must not contain the token with which this program was installed.
fn without_credentials(url: &str) -> String {
    let Some((scheme @ ("http" | "https"), rest)) = url.split_once("://") else { return url.to_owned() };
    let host = rest.split('/').next().and_then(|authority| authority.rfind('@')).map_or(0, |at| at + 1);
    format!("{scheme}://{}", &rest[host..])
}

/// A relative path also works in another clone. Folders that share only the root do not move together.
fn relative(target: &Path, from: &Path) -> PathBuf {
    let shared = target.components().zip(from.components()).take_while(|(a, b)| a == b).count();
    if shared <= 1 {
        return target.to_owned();
    }
    let up = iter::repeat_n(Component::ParentDir, from.components().count() - shared);
    up.chain(target.components().skip(shared)).collect()
}
