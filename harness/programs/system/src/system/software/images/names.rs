//! How a scenario names an image, and what the cache remembers of each name.

use std::os::unix::fs::{MetadataExt, PermissionsExt};
use std::path::{Path, PathBuf};
use std::{fmt, fs, io};

use super::{FILES, digits_of, folder_of};
use crate::system::software::cache::{Work, sorted};

/// The same prefixes as in Skopeo and Podman.
const OF_FILES: [&str; 3] = ["oci:", "oci-archive:", "docker-archive:"];
/// The end of a longer name is enough for a reader, and a checksum stands for the rest.
const LONGEST_KEY: usize = 160;
const NAMES: &str = "names";
/// The ending of the file with the whole name, as `unpack` accepts it.
const WHOLE: &str = "whole";

#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Name {
    /// With its registry, and with a tag or a digest: `docker.io/library/redis:7`.
    Reference(String),
    /// A folder or an archive, and which of its images is meant.
    File(PathBuf, Option<String>),
}

/// What a name meant when it was last unpacked.
#[derive(Clone, PartialEq, Eq)]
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
        let files = match path.is_dir() {
            true => vec![path.join("index.json"), path.join("manifest.json")],
            false => vec![path.clone()],
        };
        let abouts = files.iter().filter_map(|file| file.metadata().ok());
        Some(
            Vec::from_iter(abouts.map(|it| format!("{} {}.{}", it.len(), it.mtime(), it.mtime_nsec())))
                .join(" "),
        )
    }

    /// `None` unless the cache has its image.
    pub(super) fn entry(&self, cache: &Path) -> Option<Entry> {
        read_entry(&self.file(cache), cache)
    }

    pub(super) fn remember(&self, cache: &Path, entry: &Entry, work: &Work) -> io::Result<()> {
        let (file, new) = (self.file(cache), work.folder()?.join("name"));
        let prefix = match self {
            Name::Reference(_) => "image:",
            Name::File(path, _) if path.is_dir() => "oci:",
            Name::File(..) => "docker-archive:",
        };
        fs::create_dir_all(cache.join(NAMES))?;
        let texts = [format!("{prefix}{self}"), format!("{}\n{}", entry.digest, entry.stamp)];
        for (path, text) in [file.with_added_extension(WHOLE), file].into_iter().zip(texts) {
            fs::write(&new, text)?;
            fs::set_permissions(&new, fs::Permissions::from_mode(0o644))?;
            fs::rename(&new, path)?;
        }
        Ok(())
    }

    /// The references that a name in an archive stands for. Podman and Buildah put `localhost/` before the names of what they build, so the
    /// name without it counts too, unless that is among `all` names of the archive.
    pub(super) fn of_archive<'n>(own: &'n str, all: &[String]) -> Vec<(&'n str, Name)> {
        // In a layout, a name can be a mere tag.
        let is_whole = |name: &str| name.contains([':', '/']);
        let reference = |name: &str| Name::parse(name).ok().filter(|it| matches!(it, Name::Reference(_)));
        let is_free = |short: &&str| !all.iter().any(|it| is_whole(it) && reference(it) == reference(short));
        let names = [own].into_iter().chain(own.strip_prefix("localhost/").filter(is_free));
        names.filter(|_| is_whole(own)).filter_map(|it| Some((it, reference(it)?))).collect()
    }

    fn file(&self, cache: &Path) -> PathBuf {
        let whole = self.to_string();
        let plain = whole.replace(|it: char| !it.is_ascii_alphanumeric() && !".-".contains(it), "_");
        let end = &plain[plain.len().saturating_sub(LONGEST_KEY)..];
        cache.join(format!("{NAMES}/{end}-{:08x}", crc32fast::hash(whole.as_bytes())))
    }
}

fn read_entry(file: &Path, cache: &Path) -> Option<Entry> {
    let text = fs::read_to_string(file).ok()?;
    let (digest, stamp) = text.split_once('\n').filter(|(digest, _)| digits_of(digest).is_some())?;
    let entry = Entry { digest: digest.to_owned(), stamp: stamp.to_owned() };
    folder_of(cache, digest).join(FILES).is_dir().then_some(entry)
}

/// The name in a file of the cache, and its digest. `None` if its image or its archive is gone.
fn usable(file: &Path, cache: &Path) -> Option<(String, String)> {
    let digest = read_entry(file, cache)?.digest;
    let whole = fs::read_to_string(file.with_added_extension(WHOLE)).ok()?;
    let is_gone =
        matches!(Name::parse(&whole), Ok(Name::File(path, _)) if path.try_exists().is_ok_and(|it| !it));
    (!is_gone).then_some((whole, digest))
}

/// The names that lead to an image, each with its digest.
pub(super) fn all(cache: &Path) -> Vec<(String, String)> {
    sorted(&cache.join(NAMES)).iter().filter_map(|file| usable(file, cache)).collect()
}

/// Removes the other names.
pub(super) fn forget_unused(cache: &Path) -> io::Result<()> {
    let mut files = sorted(&cache.join(NAMES));
    files.retain(|file| {
        let is_whole = file.extension().is_some_and(|ending| ending == WHOLE);
        usable(&if is_whole { file.with_extension("") } else { file.clone() }, cache).is_none()
    });
    files.iter().try_for_each(fs::remove_file)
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
