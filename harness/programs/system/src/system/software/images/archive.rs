//! An OCI layout or the result of `docker save`, as a folder or as one file. Every digest in it is checked.

use std::fs::File;
use std::io::{self, Read};
use std::path::{Path, PathBuf};

use serde_json::{Value, json};

use super::compression::{self, Blob};
use super::digits_of;
use super::entry::Entry;
use super::layer::{self, MOST_BYTES};
use super::tree::Tree;
use crate::system::software::cache::{Work, check_interruption};

const LARGEST_JSON: u64 = 16 << 20;
/// An index can name further indexes.
const DEEPEST_INDEX: u32 = 4;
const NAME_KEYS: [&str; 2] = ["io.containerd.image.name", "org.opencontainers.image.ref.name"];
/// The configurations of images. Signatures and lists of parts, which a layout can also have, are described by other types.
const CONFIG_TYPES: [&str; 2] =
    ["application/vnd.oci.image.config.v1+json", "application/vnd.docker.container.image.v1+json"];

pub(super) enum Archive {
    Folder(PathBuf),
    File(Tree<Blob>),
}

/// One image of an archive. Its paths are those inside of the archive.
pub(super) struct Manifest {
    pub(super) names: Vec<String>,
    config: String,
    pub(super) layers: Vec<String>,
}

impl Archive {
    /// Only a compressed or sparse archive needs `work`, which must then last as long as the archive.
    pub(super) fn open(path: &Path, work: Option<&Work>) -> io::Result<Archive> {
        let about = path.metadata()?;
        if about.is_dir() {
            return Ok(Archive::Folder(path.to_owned()));
        }
        if !about.is_file() {
            return Err(invalid("it is neither a folder nor a regular file"));
        }
        index(path, work).map(Archive::File).map_err(|error| {
            io::Error::new(
                error.kind(),
                format!("the archive cannot be read: {}", error.to_string().escape_debug()),
            )
        })
    }

    /// Its images for Linux on x86-64. If it has none, those that only their configurations show to be for another platform are returned, so
    /// that the error can name that platform.
    pub(super) fn manifests(&self) -> io::Result<Vec<Manifest>> {
        let mut found = match (self.blob("manifest.json").is_ok(), self.blob("index.json").is_ok()) {
            (false, false) => {
                return Err(invalid(
                    "it has neither manifest.json nor index.json; `docker save` writes such an archive, and `docker export` does not",
                ));
            }
            (false, true) => self.indexed()?,
            (true, has_index) => {
                // With its containerd store, Docker lists only the platform of its own computer, and the index has the others.
                let listed = self.listed()?;
                let needs_index = has_index && listed.iter().any(|it| self.is_foreign(it));
                let indexed = needs_index.then(|| self.indexed().ok()).flatten();
                indexed.filter(|it| !it.is_empty()).unwrap_or(listed)
            }
        };
        if !found.iter().all(|it| self.is_foreign(it)) {
            found.retain(|it| !self.is_foreign(it));
        }
        Ok(found)
    }

    /// The image whose configuration, manifest or index has this digest.
    pub(super) fn with_digest(&self, digest: &str) -> io::Result<Option<Manifest>> {
        for manifest in self.manifests()? {
            if self.configuration(&manifest)?.1 == digest {
                return Ok(Some(manifest));
            }
        }
        let descriptor = json!({ "digest": digest });
        let is_manifest = |it: Value| it["manifests"].is_array() || it["layers"].is_array();
        match self.json(&blob(&descriptor)?).is_ok_and(is_manifest) {
            true => self.manifest(&descriptor, DEEPEST_INDEX)?.ok_or_else(no_image).map(Some),
            false => Ok(None),
        }
    }

    /// The images in `manifest.json`.
    fn listed(&self) -> io::Result<Vec<Manifest>> {
        let texts = |list: &Value| Vec::from_iter(items(list).filter_map(Value::as_str).map(str::to_owned));
        let manifest = |it: &Value| Manifest {
            names: texts(&it["RepoTags"]),
            config: it["Config"].as_str().unwrap_or_default().to_owned(),
            layers: texts(&it["Layers"]),
        };
        Ok(items(&self.json("manifest.json")?).map(manifest).collect())
    }

    /// The images in `index.json`. Of those with the same names, only the lowest variant counts.
    fn indexed(&self) -> io::Result<Vec<Manifest>> {
        let (index, mut found) = (self.json("index.json")?, Vec::<(&str, Manifest)>::new());
        for descriptor in by_variant(&index) {
            let names = NAME_KEYS.iter().filter_map(|key| descriptor["annotations"][key].as_str());
            let (names, own) = (Vec::from_iter(names.map(str::to_owned)), variant(descriptor));
            if !found.iter().any(|(other, it)| *other < own && it.names == names && !self.is_foreign(it)) {
                let manifest = self.manifest(descriptor, DEEPEST_INDEX)?;
                found.extend(manifest.map(|manifest| (own, Manifest { names, ..manifest })));
            }
        }
        Ok(found.into_iter().map(|(_, manifest)| manifest).collect())
    }

    /// Whether the configuration of an image is for another platform. Descriptors need not say so.
    fn is_foreign(&self, manifest: &Manifest) -> bool {
        self.json(&manifest.config).is_ok_and(|config| !is_supported(&config))
    }

    fn manifest(&self, descriptor: &Value, depth: u32) -> io::Result<Option<Manifest>> {
        let platform = &descriptor["platform"];
        let is_other =
            |kind: &Value, is_usual: &dyn Fn(&str) -> bool| kind.as_str().is_some_and(|it| !is_usual(it));
        if depth == 0
            || is_other(&descriptor["mediaType"], &|kind| {
                kind.contains(".manifest.") || kind.contains(".index.")
            })
            || descriptor["annotations"]["vnd.docker.reference.type"] == "attestation-manifest"
            || !platform.is_null() && !is_supported(platform)
        {
            return Ok(None);
        }
        let document = self.json(&blob(descriptor)?)?;
        if document["manifests"].is_array() {
            return by_variant(&document)
                .into_iter()
                .filter_map(|inner| self.manifest(inner, depth - 1).transpose())
                .find(|inner| !inner.as_ref().is_ok_and(|it| self.is_foreign(it)))
                .transpose();
        }
        if is_other(&document["config"]["mediaType"], &|kind| CONFIG_TYPES.contains(&kind))
            || is_other(&document["artifactType"], &|kind| CONFIG_TYPES.contains(&kind))
            || items(&document["layers"])
                .any(|layer| is_other(&layer["mediaType"], &|kind| kind.contains(".tar")))
        {
            return Ok(None);
        }
        let layers = items(&document["layers"]).map(blob).collect::<io::Result<_>>()?;
        Ok(Some(Manifest { names: Vec::new(), config: blob(&document["config"])?, layers }))
    }

    /// The configuration of an image, and its digest.
    pub(super) fn configuration(&self, manifest: &Manifest) -> io::Result<(Vec<u8>, String)> {
        self.small_file(&manifest.config)
    }

    pub(super) fn blob(&self, path: &str) -> io::Result<Blob> {
        let blob = match self {
            Archive::Folder(folder) => Some(folder.join(path))
                .filter(|real| real.is_file() && !path.starts_with('/') && !path.contains(".."))
                .and_then(|real| Blob::whole(&real).ok()),
            Archive::File(tree) => tree.content(Path::new(path)).cloned(),
        };
        blob.ok_or_else(|| invalid(format!("it lacks the file {path:?}")))
    }

    /// The content of a file, and its digest. A file whose name is a digest must have that digest.
    fn small_file(&self, path: &str) -> io::Result<(Vec<u8>, String)> {
        let (blob, mut bytes) = (self.blob(path)?, Vec::new());
        if blob.len > LARGEST_JSON {
            return Err(invalid(format!("{path:?} has more than {} MiB", LARGEST_JSON >> 20)));
        }
        blob.reader()?.read_to_end(&mut bytes)?;
        let named = format!("sha256:{}", path.rsplit('/').next().unwrap_or(path).trim_end_matches(".json"));
        match layer::digest_of(&bytes) {
            digest if digits_of(&named).is_some() && digest != named => {
                Err(invalid(format!("{path:?} is damaged: it has another digest")))
            }
            digest => Ok((bytes, digest)),
        }
    }

    fn json(&self, path: &str) -> io::Result<Value> {
        serde_json::from_slice(&self.small_file(path)?.0)
            .map_err(|error| invalid(format!("{path:?} is not JSON: {error}")))
    }
}

/// Finds the files in an archive without reading them, so that a layer which the cache has costs nothing.
fn index(path: &Path, work: Option<&Work>) -> io::Result<Tree<Blob>> {
    let mut room = MOST_BYTES;
    let mut copy = |source: &mut dyn Read| {
        let path = work.ok_or_else(|| invalid("it is not unpacked"))?.folder()?.join("copy");
        let mut file = File::create(&path)?;
        while let len @ 1.. = io::copy(&mut source.take(1 << 20), &mut file)? {
            room = room.checked_sub(len).ok_or_else(layer::too_large)?;
            check_interruption()?;
        }
        Blob::whole(&path)
    };
    let whole = Blob::whole(path)?;
    let plain = compression::decoder(&whole)?.map_or(Ok(whole), |mut decoder| copy(&mut decoder))?;
    let (mut archive, mut tree) = (tar::Archive::new(File::open(&plain.path)?), Tree::new());
    for content in archive.entries_with_seek()? {
        let mut content = content?;
        let Some(entry) = Entry::of(&content, &[])? else { continue };
        let (start, len) = (content.raw_file_position(), content.size());
        let blob = match content.header().entry_type().is_gnu_sparse() {
            true => copy(&mut content)?,
            false if start.saturating_add(len) > plain.len => return Err(invalid("it is cut short")),
            false => Blob { path: plain.path.clone(), start, len },
        };
        tree.add(entry, blob)?;
    }
    Ok(tree)
}

fn items(list: &Value) -> impl Iterator<Item = &Value> {
    list.as_array().into_iter().flatten()
}

/// Whether a platform or a configuration is for Linux on x86-64.
fn is_supported(platform: &Value) -> bool {
    platform["os"] == "linux" && platform["architecture"] == "amd64"
}

/// The level of x86-64 that an image needs. Every processor has `v1`.
fn variant(descriptor: &Value) -> &str {
    descriptor["platform"]["variant"].as_str().filter(|it| !it.is_empty()).unwrap_or("v1")
}

/// The descriptors of an index, with the lowest variant first, which is the one that `--platform=linux/amd64` means.
fn by_variant(index: &Value) -> Vec<&Value> {
    let mut descriptors = Vec::from_iter(items(&index["manifests"]));
    descriptors.sort_by_key(|it| variant(it));
    descriptors
}

pub(super) fn no_image() -> io::Error {
    invalid("it has no image for Linux on x86-64")
}

/// The path of what a descriptor names.
fn blob(descriptor: &Value) -> io::Result<String> {
    let digits = descriptor["digest"].as_str().and_then(digits_of);
    digits
        .map(|digits| format!("blobs/sha256/{digits}"))
        .ok_or_else(|| invalid(format!("{} is not a digest of SHA-256", descriptor["digest"])))
}

fn invalid(message: impl Into<String>) -> io::Error {
    io::Error::other(message.into())
}
