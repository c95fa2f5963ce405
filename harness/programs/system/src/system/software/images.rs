//! Images of containers, and their part of the cache.
//!
//! | in `images` | has |
//! |---|---|
//! | `sha256-…/files` | all layers of the image whose configuration has this digest, merged |
//! | `sha256-…/attributes` | the owners and permissions of those files, unless they are the usual ones |
//! | `sha256-…/config.json` | its configuration |
//! | `names/NAME` | the digest that a name or a path had last, and what its source looked like then |

mod archive;
mod compression;
mod engines;
pub(crate) mod fetching;
mod layer;
mod names;
mod tree;

use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex, PoisonError};

use serde::Deserialize;
use stormglass_linux::ImageFiles;
use stormglass_plan::problem::Problem;

use super::image::{Defaults, Image};
use names::Name;

const FILES: &str = "files";
const ATTRIBUTES: &str = "attributes";
const CONFIG: &str = "config.json";

/// The configuration of an image.
#[derive(Deserialize)]
struct Config {
    #[serde(default)]
    architecture: String,
    #[serde(default)]
    os: String,
    config: Option<Defaults>,
    rootfs: Layers,
}

#[derive(Deserialize)]
struct Layers {
    /// The digests of the layers without compression.
    diff_ids: Option<Vec<String>>,
}

/// The image that a scenario names at `path`.
pub(crate) fn find(written: &str, path: &str) -> Result<Arc<Image>, Problem> {
    static KNOWN: Mutex<BTreeMap<PathBuf, Arc<Image>>> = Mutex::new(BTreeMap::new());
    let missing = |why: &str| {
        Problem::new(path, format!("the image `{written}` {why}"))
            .help("run `stormglass unpack` with the name of the scenario or plan")
    };
    let name = Name::parse(written).map_err(|why| Problem::new(path, why))?;
    let cache = cache().map_err(|why| Problem::new(path, why))?;
    let entry = name.entry(&cache).ok_or_else(|| missing("is not unpacked"))?;
    if name.stamp().is_some_and(|stamp| stamp != entry.stamp) {
        return Err(missing("has changed since it was unpacked"));
    }
    let (folder, mut known) =
        (folder_of(&cache, &entry.digest), KNOWN.lock().unwrap_or_else(PoisonError::into_inner));
    if let Some(image) = known.get(&folder) {
        return Ok(image.clone());
    }
    let damaged = || missing(&format!("is damaged in the cache; remove {}", folder.display()));
    let image = Arc::new(Image::read(&folder, entry.digest).ok_or_else(damaged)?);
    known.insert(folder, image.clone());
    Ok(image)
}

impl Image {
    fn read(folder: &Path, digest: String) -> Option<Image> {
        let config: Config = serde_json::from_slice(&fs::read(folder.join(CONFIG)).ok()?).ok()?;
        let (root, attributes) = (
            folder.join(FILES).canonicalize().ok()?,
            tree::read_attributes(&fs::read(folder.join(ATTRIBUTES)).ok()?)?,
        );
        Some(Image {
            digest,
            files: Arc::new(ImageFiles { root, attributes }),
            defaults: config.config.unwrap_or_default(),
        })
    }
}

fn cache() -> Result<PathBuf, String> {
    std::path::absolute(super::packages::cache()?.join("images")).map_err(|error| error.to_string())
}

fn folder_of(cache: &Path, digest: &str) -> PathBuf {
    cache.join(digest.replace(':', "-"))
}

/// The hexadecimal digits of a digest, if it has the form `sha256:…`.
fn digits_of(digest: &str) -> Option<&str> {
    digest
        .strip_prefix("sha256:")
        .filter(|digits| digits.len() == 64 && digits.bytes().all(|it| it.is_ascii_hexdigit()))
}
