//! Packages of Debian and conda-forge, and the cache into which they are unpacked.
//!
//! | in the cache | has |
//! |---|---|
//! | `debian/NAME/files`, `conda/NAME/files` | the files of the package and its dependencies, at their paths for programs |
//! | `debian/NAME/configured`, `debian/NAME/accounts` | what their scripts have written, and their accounts with the owners of files |
//! | `…/versions` | a line with the name and version of each of these packages |
//! | `debian/NAME/installed` | the packages that the computer had, which were therefore not unpacked |

mod conda;
mod debian;
pub(crate) mod facts;
mod scripts;
mod servers;
pub(crate) mod tools;
pub(crate) mod unpacking;

use std::path::{Path, PathBuf};
use std::{fmt, fs, io};

use stormglass_plan::problem::Problem;

use super::cache;
use super::layers::Layers;

const FILES: &str = "files";
const CONFIGURED: &str = "configured";
const ACCOUNTS: &str = "accounts";

const FORMS: &str = "`debian:NAME` or `conda:NAME`, with `=VERSION` after it for a certain version, or `debian:NAME/RELEASE` for that of a release";

/// The layers for the list of packages at `path` in a scenario, and the lines of their accounts.
pub(crate) fn layers(written: &[String], path: &str) -> Result<(Layers, String), Problem> {
    let (mut folders, mut missing, mut accounts) = (Vec::new(), Vec::new(), String::new());

    for (index, text) in written.iter().enumerate() {
        let at = format!("{path}[{index}]");
        let package = Package::parse(text).map_err(|error| Problem::new(&at, error).expected(FORMS))?;
        let unpacked = cache::folder().ok().map(|cache| cache.join(package.folder()).join(FILES));
        match unpacked.and_then(|folder| folder.canonicalize().ok()) {
            Some(folder) => {
                cache::hold(folder.parent().unwrap_or(&folder));
                accounts += &fs::read_to_string(folder.with_file_name(ACCOUNTS)).unwrap_or_default();
                let own = Some(folder.with_file_name(CONFIGURED))
                    .filter(|it| it.is_dir())
                    .into_iter()
                    .chain([folder]);

                folders.extend(own);
            }
            None if package.installed_version().is_some() => {
                accounts += &(facts::of_installed(package.name).join("\n") + "\n");
            }
            None => missing.push((at, package.to_string())),
        }
    }
    let Some((at, first)) = missing.first() else {
        return Ok((Layers { folders: (!written.is_empty()).then_some(folders) }, accounts));
    };
    let all: Vec<&str> = missing.iter().map(|(_, name)| name.as_str()).collect();
    Err(Problem::new(at, format!("the package `{first}` is not unpacked")).help(format!(
        "run `stormglass unpack {}`, or `stormglass unpack` with the name of the scenario for all its packages; \
         with `packages = []`, your own programs from PATH are used",
        all.join(" ")
    )))
}

/// The packages in a cache.
pub(crate) fn items(cache: &Path) -> Vec<cache::Item> {
    let item = |origin: Origin, folder: PathBuf| {
        let name = format!("{}:{}", origin.name(), folder.file_name()?.to_str()?.replace('@', "/"));
        let version = unpacking::summary(&Package::parse(&name).ok()?, &folder);
        folder.join(FILES).is_dir().then(|| cache::Item { folder, names: vec![name], version })
    };
    let of_origin = |origin: Origin| {
        cache::sorted(&cache.join(origin.name())).into_iter().filter_map(move |it| item(origin, it))
    };
    [Origin::Conda, Origin::Debian].into_iter().flat_map(of_origin).collect()
}

/// The folder of the package with this name, if a cache has it.
pub(crate) fn entry(cache: &Path, name: &str) -> Option<PathBuf> {
    Some(cache.join(Package::parse(name).ok()?.folder())).filter(|folder| folder.join(FILES).is_dir())
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Origin {
    Debian,
    Conda,
}

impl Origin {
    const fn name(self) -> &'static str {
        match self {
            Origin::Debian => "debian",
            Origin::Conda => "conda",
        }
    }
}

/// A package whose name and version are neither an option, a pattern nor a path.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct Package<'t> {
    origin: Origin,
    name: &'t str,
    version: Option<&'t str>,
    /// The code name of a release of Debian, instead of a version.
    release: Option<&'t str>,
}

impl<'t> Package<'t> {
    fn parse(text: &'t str) -> Result<Package<'t>, String> {
        let (origin, request) = [Origin::Debian, Origin::Conda]
            .into_iter()
            .find_map(|origin| Some((origin, text.strip_prefix(origin.name())?.strip_prefix(':')?)))
            .ok_or_else(|| format!("`{text}` does not say where the package comes from"))?;
        let (name, version) = request.split_once('=').map_or((request, None), |(name, it)| (name, Some(it)));
        let is_release = |word: &str| !word.is_empty() && word.chars().all(|it| it.is_ascii_lowercase());
        let (name, release) = match name.split_once('/') {
            Some((name, release)) if origin == Origin::Debian && version.is_none() && is_release(release) => {
                (name, Some(release))
            }
            _ => (name, None),
        };
        // To apt-get, a final `-` means removal.
        let is_word = |word: &str, marks: &str| {
            word.starts_with(|first: char| first.is_ascii_alphanumeric())
                && !word.ends_with('-')
                && word.chars().all(|it| it.is_ascii_alphanumeric() || marks.contains(it))
        };
        match version {
            _ if !is_word(name, "+-._") => Err(format!("`{name}` is not the name of a package")),
            Some(version) if !is_word(version, "+-._~:=") => Err(format!("`{version}` is not a version")),
            _ => Ok(Package { origin, name, version, release }),
        }
    }

    /// The argument for the package manager: `etcd=3.4.16`.
    fn request(&self) -> String {
        match (self.version, self.release) {
            (Some(version), _) => format!("{}={version}", self.name),
            (_, Some(release)) => format!("{}/{release}", self.name),
            _ => self.name.to_owned(),
        }
    }

    /// The error for a package manager that has brought something else. Each of the `versions` is a name and a version.
    fn not_among(&self, versions: &[String], manager: &str) -> io::Error {
        let mut found = versions.to_vec();
        if found.iter().any(|line| line.split(' ').next() == Some(self.name)) {
            found.retain(|line| line.split(' ').next() == Some(self.name));
        }
        found.sort();
        io::Error::other(format!(
            "`{manager}` was asked for {}, but has brought {}; check the name, and the settings of `{manager}`",
            self.request(),
            found.join(", ")
        ))
    }

    /// Its folder inside the cache.
    fn folder(&self) -> PathBuf {
        [self.origin.name(), &self.request().replace('/', "@")].iter().collect()
    }

    /// `None` unless the computer has this package.
    fn installed_version(&self) -> Option<String> {
        let may_be_installed = self.origin == Origin::Debian && self.release.is_none();
        let installed = may_be_installed.then(debian::installed)?.remove(self.name)?;
        self.version.is_none_or(|version| version == installed).then_some(installed)
    }
}

impl fmt::Display for Package<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}:{}", self.origin.name(), self.request())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn names_and_versions_of_both_origins_are_accepted() {
        for text in [
            "debian:libstdc++6",
            "debian:redis=5:7.0.15-1~deb12u1",
            "debian:redis/trixie",
            "conda:etcd=3.4.16=h1_0",
        ] {
            assert_eq!(Package::parse(text).unwrap().to_string(), text);
        }
    }

    #[test]
    fn options_patterns_and_paths_are_no_packages() {
        let names =
            ["", "-y", "..", "a/b", "a b", "a*", "a-", "?installed", "other::a", "a=", "a=1/../b", "a=-1"];
        let others =
            ["etcd", "debian:a/", "debian:a/..", "debian:a/b/c", "debian:a/b=1", "debian:/a", "debian:a/b c"];
        for text in names.map(|name| format!("conda:{name}")).into_iter().chain(others.map(str::to_owned)) {
            assert!(Package::parse(&text).is_err(), "{text}");
        }
    }
}
