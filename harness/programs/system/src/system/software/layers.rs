//! The files of packages, which programs see over those of the computer.

use std::path::{Component, Path, PathBuf};

const USUAL_PATH: &str = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";
const LOCAL_LAST_PATH: &str = "/usr/sbin:/usr/bin:/sbin:/bin:/usr/local/sbin:/usr/local/bin";
/// Linux follows this many links in one path.
const LINKS_MAX: usize = 40;

/// The folders of unpacked packages. A package that is used as it is installed has no folder.
#[derive(Clone, Default)]
pub(crate) struct Layers {
    /// `None` without packages.
    pub(super) folders: Option<Vec<PathBuf>>,
}

impl Layers {
    pub(crate) const fn has_packages(&self) -> bool {
        self.folders.is_some()
    }

    /// The first folder with a file decides what programs see.
    pub(crate) fn folders(&self) -> &[PathBuf] {
        self.folders.as_deref().unwrap_or_default()
    }

    /// The `PATH` of the operating system. What the user has in `/usr/local` must not replace the programs of packages.
    pub(crate) fn system_path(&self) -> &'static str {
        let are_local = self.folders().iter().any(|folder| folder.join("usr/local/bin").is_dir());
        if self.has_packages() && !are_local { LOCAL_LAST_PATH } else { USUAL_PATH }
    }

    /// The real path of what programs see at an absolute path. A link can lead from any layer into any other.
    pub(crate) fn real(&self, path: &Path) -> PathBuf {
        let followed = || self.follow(PathBuf::new(), path, &mut 0);
        let is_layered = !self.folders().is_empty() && stormglass_linux::is_visible(path);
        let found = is_layered.then(followed).flatten().and_then(|inside| self.first(&inside));
        found.unwrap_or_else(|| path.to_owned())
    }

    /// Follows a path from the folder `at`. Both `at` and the result are relative to the root, and have no links.
    fn follow(&self, mut at: PathBuf, path: &Path, links: &mut usize) -> Option<PathBuf> {
        for part in path.components() {
            match part {
                Component::RootDir => at.clear(),
                Component::ParentDir => _ = at.pop(),
                Component::Normal(name) => match self.first(&at.join(name))?.read_link() {
                    Ok(_) if *links == LINKS_MAX => return None,
                    Ok(target) => {
                        *links += 1;
                        at = self.follow(at, &target, links)?;
                    }
                    Err(_) => at.push(name),
                },
                Component::CurDir | Component::Prefix(_) => {}
            }
        }
        Some(at)
    }

    fn first(&self, inside: &Path) -> Option<PathBuf> {
        let roots = self.folders().iter().map(PathBuf::as_path).chain([Path::new("/")]);
        roots.map(|root| root.join(inside)).find(|real| real.symlink_metadata().is_ok())
    }
}
