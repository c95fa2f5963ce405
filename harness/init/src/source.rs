//! Where a new crate gets Stormglass.

use std::iter;
use std::path::{Component, Path, PathBuf};

pub(crate) enum Source {
    Checkout(PathBuf),
    Git(String),
    Registry,
}

impl Source {
    /// The given source. Without one: the checkout in which this program was built, or else the registry.
    pub(crate) fn find(given: Option<&str>) -> Result<Source, String> {
        let built_in = Path::new(env!("CARGO_MANIFEST_DIR"));
        match given {
            Some(url) if url.contains("://") => Ok(Source::Git(url.to_owned())),
            Some(folder) => Source::checkout(Path::new(folder)),
            None if built_in.ends_with("harness/init") => Source::checkout(&built_in.join("../..")),
            None => Ok(Source::Registry),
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
        let (key, value) = match self {
            Source::Checkout(root) => ("path", relative(&root.join(path), from).display().to_string()),
            Source::Git(url) => ("git", url.clone()),
            Source::Registry => ("version", env!("CARGO_PKG_VERSION").to_owned()),
        };
        format!("{key} = \"{}\"", value.replace('\\', "\\\\").replace('"', "\\\""))
    }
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
