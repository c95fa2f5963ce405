//! How a scenario names an image, and what the cache remembers of each name.

use std::fmt;
use std::io::{self, Write};
use std::os::unix::fs::MetadataExt;
use std::path::{Path, PathBuf};

use super::{FILES, digits_of, folder_of};

/// The same prefixes as in Skopeo and Podman.
const OF_FILES: [&str; 3] = ["oci:", "oci-archive:", "docker-archive:"];
/// The end of a longer name is enough for a reader, and a checksum stands for the rest.
const LONGEST_KEY: usize = 160;

#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Name {
    /// With its registry, and with a tag or a digest: `docker.io/library/redis:7`.
    Reference(String),
    /// A folder or an archive, and which of its images is meant.
    File(PathBuf, Option<String>),
}

/// What a name meant when it was last unpacked.
pub(super) struct Entry {
    pub(super) digest: String,
    /// The size and the time of a file, or the id that an engine has for the image.
    pub(super) stamp: String,
}

impl Name {
    pub(super) fn parse(text: &str) -> Result<Name, String> {
        if let Some(rest) = OF_FILES.iter().find_map(|prefix| text.strip_prefix(prefix)) {
            let (path, tag) =
                rest.split_once(':').map_or((rest, None), |(path, tag)| (path, Some(tag.to_owned())));
            return Ok(Name::File(
                std::path::absolute(path).map_err(|_| format!("`{text}` has no path"))?,
                tag,
            ));
        }
        let (named, digest) =
            text.split_once('@').map_or((text, None), |(named, digest)| (named, Some(digest)));
        let (path, tag) =
            named.rsplit_once(':').filter(|(_, tag)| !tag.contains('/')).unwrap_or((named, "latest"));
        let is_word = |word: &str| {
            word.starts_with(|first: char| first.is_ascii_alphanumeric() || first == '_')
                && word.chars().all(|it| it.is_ascii_alphanumeric() || "._-:".contains(it))
        };
        if !path.split('/').chain([tag]).all(is_word) || digest.is_some_and(|it| digits_of(it).is_none()) {
            return Err(format!(
                "`{text}` is not the name of an image, such as `redis:7`, `oci:FOLDER` or `docker-archive:FILE`"
            ));
        }
        let is_registry = |first: &str| first.contains(['.', ':']) || first == "localhost";
        let (registry, path) =
            path.split_once('/').filter(|(first, _)| is_registry(first)).unwrap_or(("docker.io", path));
        let registry = if registry == "index.docker.io" { "docker.io" } else { registry };
        let library = if registry == "docker.io" && !path.contains('/') { "library/" } else { "" };
        let version = digest.map_or_else(|| format!(":{tag}"), |digest| format!("@{digest}"));
        Ok(Name::Reference(format!("{registry}/{library}{path}{version}")))
    }

    /// What tells that a file has changed. It is empty if the file is missing.
    pub(super) fn stamp(&self) -> Option<String> {
        let Name::File(path, _) = self else { return None };
        let about = if path.is_dir() { path.join("index.json") } else { path.clone() }.metadata();
        Some(about.map(|it| format!("{} {}.{}", it.len(), it.mtime(), it.mtime_nsec())).unwrap_or_default())
    }

    /// `None` unless the cache has its image.
    pub(super) fn entry(&self, cache: &Path) -> Option<Entry> {
        let text = std::fs::read_to_string(self.file(cache)).ok()?;
        let (digest, stamp) = text.split_once('\n').filter(|(digest, _)| digits_of(digest).is_some())?;
        folder_of(cache, digest)
            .join(FILES)
            .is_dir()
            .then(|| Entry { digest: digest.to_owned(), stamp: stamp.to_owned() })
    }

    pub(super) fn remember(&self, cache: &Path, entry: &Entry) -> io::Result<()> {
        std::fs::create_dir_all(cache.join("names"))?;
        let mut file = tempfile::Builder::new()
            .permissions(std::os::unix::fs::PermissionsExt::from_mode(0o644))
            .tempfile_in(cache)?;
        write!(file, "{}\n{}", entry.digest, entry.stamp)?;
        file.persist(self.file(cache)).map(drop).map_err(|error| error.error)
    }

    fn file(&self, cache: &Path) -> PathBuf {
        let whole = self.to_string();
        let plain = whole.replace(|it: char| !it.is_ascii_alphanumeric() && !".-".contains(it), "_");
        let end = &plain[plain.len().saturating_sub(LONGEST_KEY)..];
        cache.join(format!("names/{end}-{:08x}", crc32fast::hash(whole.as_bytes())))
    }
}

impl fmt::Display for Name {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Name::Reference(reference) => f.write_str(reference),
            Name::File(path, None) => path.display().fmt(f),
            Name::File(path, Some(tag)) => write!(f, "{}:{tag}", path.display()),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn names_are_completed_as_in_docker() {
        let digest = format!("sha256:{}", "a".repeat(64));
        for (short, whole) in [
            ("redis", "docker.io/library/redis:latest"),
            ("bitnami/etcd:3.5", "docker.io/bitnami/etcd:3.5"),
            ("docker.io/nginx:1", "docker.io/library/nginx:1"),
            ("localhost:5000/a/b", "localhost:5000/a/b:latest"),
            (&format!("quay.io/a:1@{digest}"), &format!("quay.io/a@{digest}")),
        ] {
            assert_eq!(Name::parse(short).unwrap().to_string(), whole);
        }
        for wrong in ["", "-q", "a b", "a//b", "../a", "a:", "a@sha256:1", "a;b"] {
            assert!(Name::parse(wrong).is_err(), "{wrong}");
        }
    }
}
