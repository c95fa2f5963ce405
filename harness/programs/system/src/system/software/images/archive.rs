//! An OCI layout or the result of `docker save`, as a folder or as one file. Every digest in it is checked.

use std::fs::{self, File};
use std::io::{self, BufWriter};
use std::path::{Path, PathBuf};

use serde_json::Value;
use tempfile::TempDir;

use super::layer::{self, MOST_BYTES};
use super::tree::Tree;
use super::{ATTRIBUTES, CONFIG, Config, FILES, digits_of, folder_of};

const LARGEST_JSON: u64 = 16 << 20;
/// An index can name further indexes.
const DEEPEST_INDEX: u32 = 4;
const NAME_KEYS: [&str; 2] = ["io.containerd.image.name", "org.opencontainers.image.ref.name"];

pub(super) enum Archive {
    Folder(PathBuf),
    File(Tree),
}

/// One image of an archive. Its paths are those inside of the archive.
pub(super) struct Manifest {
    pub(super) names: Vec<String>,
    config: String,
    layers: Vec<String>,
}

impl Archive {
    /// `work` is an empty folder, which must last as long as the archive.
    pub(super) fn open(path: &Path, work: &Path) -> io::Result<Archive> {
        let about = path.metadata()?;
        if about.is_dir() {
            return Ok(Archive::Folder(path.to_owned()));
        }
        if !about.is_file() {
            return Err(invalid("it is neither a folder nor a regular file"));
        }
        let mut tree = Tree::new(work.to_owned());
        layer::read(path, &mut tree, &mut { MOST_BYTES }).map_err(|error| {
            invalid(format!("the archive cannot be read: {}", error.to_string().escape_debug()))
        })?;
        Ok(Archive::File(tree))
    }

    /// Its images for Linux on x86-64.
    pub(super) fn manifests(&self) -> io::Result<Vec<Manifest>> {
        let texts = |list: &Value| Vec::from_iter(items(list).filter_map(Value::as_str).map(str::to_owned));
        if self.real("manifest.json").is_ok() {
            let manifest = |it: &Value| Manifest {
                names: texts(&it["RepoTags"]),
                config: it["Config"].as_str().unwrap_or_default().to_owned(),
                layers: texts(&it["Layers"]),
            };
            return Ok(items(&self.json("manifest.json")?).map(manifest).collect());
        }
        self.real("index.json").map_err(|_| invalid("it has neither manifest.json nor index.json; `docker save` writes such an archive, and `docker export` does not"))?;
        let mut found = Vec::new();
        for descriptor in items(&self.json("index.json")?["manifests"]) {
            let names = NAME_KEYS
                .iter()
                .filter_map(|key| descriptor["annotations"][key].as_str())
                .map(str::to_owned)
                .collect();
            found.extend(
                self.manifest(descriptor, DEEPEST_INDEX)?.map(|manifest| Manifest { names, ..manifest }),
            );
        }
        Ok(found)
    }

    fn manifest(&self, descriptor: &Value, depth: u32) -> io::Result<Option<Manifest>> {
        let platform = &descriptor["platform"];
        if depth == 0
            || !platform.is_null() && (platform["os"] != "linux" || platform["architecture"] != "amd64")
        {
            return Ok(None);
        }
        let document = self.json(&blob(descriptor)?)?;
        if document["manifests"].is_array() {
            return items(&document["manifests"])
                .find_map(|inner| self.manifest(inner, depth - 1).transpose())
                .transpose();
        }
        let layers = items(&document["layers"]).map(blob).collect::<io::Result<_>>()?;
        Ok(Some(Manifest { names: Vec::new(), config: blob(&document["config"])?, layers }))
    }

    /// Adds an image to the cache, where it appears complete or not at all. Returns its digest.
    pub(super) fn unpack(&self, manifest: &Manifest, cache: &Path) -> io::Result<String> {
        let config: Config = serde_json::from_value(self.json(&manifest.config)?)
            .map_err(|error| invalid(format!("its configuration is invalid: {error}")))?;
        if (&config.os[..], &config.architecture[..]) != ("linux", "amd64") {
            return Err(invalid(format!(
                "it is for {:?} on {:?}, and not for linux on amd64",
                config.os, config.architecture
            )));
        }
        let (digest, expected) =
            (layer::digest_of(&self.real(&manifest.config)?)?, config.rootfs.diff_ids.unwrap_or_default());
        let folder = folder_of(cache, &digest);
        if folder.join(FILES).is_dir() {
            return Ok(digest);
        }
        if expected.len() != manifest.layers.len() {
            return Err(invalid(format!(
                "it has {} layers, but its configuration names {}",
                manifest.layers.len(),
                expected.len()
            )));
        }
        let work = TempDir::with_prefix_in(".unpacking-", cache)?;
        let (mut tree, mut room, new) =
            (Tree::new(work.path().to_owned()), MOST_BYTES, work.path().join("new"));
        for (path, expected) in manifest.layers.iter().zip(expected) {
            tree.layer += 1;
            let why = match layer::read(&self.real(path)?, &mut tree, &mut room) {
                Ok(found) if found == expected => continue,
                Ok(found) => {
                    format!("it is damaged: its digest is {found}, and not {}", expected.escape_debug())
                }
                Err(error) => error.to_string().replace(char::is_control, "?"),
            };
            return Err(invalid(format!("layer {} is refused: {why}", tree.layer)));
        }
        fs::create_dir(&new)?;
        tree.write(&new.join(FILES), &mut BufWriter::new(File::create(new.join(ATTRIBUTES))?))?;
        fs::write(new.join(CONFIG), fs::read(self.real(&manifest.config)?)?)?;
        // Another process may have unpacked the same image meanwhile.
        fs::rename(new, &folder)
            .or_else(|error| if folder.join(FILES).is_dir() { Ok(()) } else { Err(error) })?;
        Ok(digest)
    }

    fn real(&self, path: &str) -> io::Result<PathBuf> {
        let real = match self {
            Archive::Folder(folder) => Some(folder.join(path))
                .filter(|real| real.is_file() && !path.starts_with('/') && !path.contains("..")),
            Archive::File(tree) => tree.content(Path::new(path)),
        };
        real.ok_or_else(|| invalid(format!("it lacks the file {path:?}")))
    }

    /// A file whose name is a digest must have that digest.
    fn json(&self, path: &str) -> io::Result<Value> {
        let real = self.real(path)?;
        if real.metadata()?.len() > LARGEST_JSON {
            return Err(invalid(format!("{path:?} has more than {} MiB", LARGEST_JSON >> 20)));
        }
        let named = format!("sha256:{}", path.rsplit('/').next().unwrap_or(path).trim_end_matches(".json"));
        if digits_of(&named).is_some() && layer::digest_of(&real)? != named {
            return Err(invalid(format!("{path:?} is damaged: it has another digest")));
        }
        serde_json::from_slice(&fs::read(real)?)
            .map_err(|error| invalid(format!("{path:?} is not JSON: {error}")))
    }
}

fn items(list: &Value) -> impl Iterator<Item = &Value> {
    list.as_array().into_iter().flatten()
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
