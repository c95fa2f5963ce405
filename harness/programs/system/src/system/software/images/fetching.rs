//! Brings the image that a name means into the cache.
//!
//! An image with `build` is built first. An image that Docker, Podman or Buildah has comes from there, whenever its id has changed. Any other
//! one is pulled, unless the cache has it. An archive also gives the cache all names in it, as `docker load` does.

use std::io::{self, Write};
use std::path::Path;

use stormglass_files::programs::Build;

use super::archive::{Archive, Manifest, no_image};
use super::engines::{self, Engine};
use super::names::{Entry, Name};
use super::store::Store;
use super::{NOTES, digits_of, folder_of, outdated};
use crate::system::software::cache::{self, IMAGES, Work, is_read_only};

const UNCONFIRMED: &str = " (the archive does not confirm this digest)";

/// This variable lists the images with `build` that were built elsewhere.
const PREBUILT: &str = "STORMGLASS_PREBUILT";

/// When the registry of an image is asked.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Pull {
    Never,
    IfMissing,
    Always,
}

/// Makes sure that the cache has an image as it is now, and writes a line about it. With `pulls_again`, its registry is asked in any case.
///
/// # Errors
/// If the image cannot be found, built or read.
pub fn unpack_image(
    written: &str,
    build: Option<&Build>,
    pulls_again: bool,
    out: &mut dyn Write,
) -> io::Result<()> {
    unpack(written, build, if pulls_again { Pull::Always } else { Pull::IfMissing }, out)
}

/// The same, but no registry is asked.
///
/// # Errors
/// If the image cannot be built or read, or neither the cache nor an engine has it.
pub fn unpack_local_image(written: &str, build: Option<&Build>, out: &mut dyn Write) -> io::Result<()> {
    unpack(written, build, Pull::Never, out)
}

/// The program that builds and pulls images on this computer, if one works.
#[must_use]
pub fn image_engine() -> Option<&'static str> {
    Engine::first().map(|engine| engine.0)
}

fn unpack(written: &str, build: Option<&Build>, pull: Pull, out: &mut dyn Write) -> io::Result<()> {
    let (name, root) = (Name::parse(written).map_err(io::Error::other)?, cache::folder()?);
    cache::remove_abandoned(&root);
    let cache = root.join(IMAGES);
    let (before, work) = (name.entry(&cache).map(|entry| entry.digest), Work::inside(&cache));
    let fetched = match &name {
        Name::File(path, tag) => from_file(&name, (path, tag.as_deref()), &cache, &work),
        Name::Reference(reference) => by_reference((written, reference), (build, pull), (&cache, &work), out),
    };
    let (digest, origin) = fetched.map_err(|error| {
        let mut message = format!("the image `{written}` cannot be unpacked: {error}");
        if before.is_none() && matches!(name, Name::Reference(_)) && !outdated::entries(&root).is_empty() {
            message += &format!(
                "\n{}; if this one came from an archive, give that to `stormglass unpack`",
                outdated::REMARK
            );
        }
        io::Error::other(message)
    })?;
    let done = if before.as_ref() == Some(&digest) { "cached  " } else { "unpacked" };
    writeln!(out, "{done}  {written}: {}{origin}", &digits_of(&digest).unwrap_or_default()[..12])?;
    let notes = std::fs::read_to_string(folder_of(&cache, &digest).join(NOTES)).unwrap_or_default();
    notes.lines().try_for_each(|note| writeln!(out, "  note: {note}"))?;
    out.flush()
}

/// The digest of an image, and a remark on where it comes from.
type Fetched = (String, String);

fn from_file(
    name: &Name,
    (path, tag): (&Path, Option<&str>),
    cache: &Path,
    work: &Work,
) -> io::Result<Fetched> {
    let stamp = name.stamp().unwrap_or_default();
    if let Some(entry) = name.entry(cache).filter(|entry| entry.stamp == stamp) {
        return Ok((entry.digest, String::new()));
    }
    let load = || {
        let archive = Archive::open(path, Some(work))?;
        let (manifests, store) = (meant(&archive, tag)?, Store::lock(cache, work)?);
        let (all, mut digests, mut loaded) = (names_in(&archive.manifests()?), Vec::new(), Vec::new());
        for manifest in &manifests {
            let digest = store.add(&archive, manifest)?;
            for (own, reference) in manifest.names.iter().flat_map(|own| Name::of_archive(own, &all)) {
                if reference.entry(cache).is_none_or(|entry| entry.digest != digest) {
                    reference.remember(
                        cache,
                        &Entry { digest: digest.clone(), stamp: String::new() },
                        work,
                    )?;
                }
                let remark = if is_confirmed(own, &digest, &archive) { "" } else { UNCONFIRMED };
                loaded.push(format!("{own}{remark}"));
            }
            digests.push(digest);
        }
        digests.dedup();
        match &digests[..] {
            [digest] => name.remember(cache, &Entry { digest: digest.clone(), stamp }, work)?,
            _ if loaded.is_empty() => return Err(several(&manifests)),
            _ => {}
        }
        let origin =
            if loaded.is_empty() { String::new() } else { format!(", now known as {}", loaded.join(", ")) };
        Ok((digests.remove(0), origin))
    };
    load().or_else(|error| match is_read_only(&error).then(|| unpacked_from(path, tag, cache)).flatten() {
        Some(digest) => Ok((digest, String::new())),
        None => Err(error),
    })
}

/// Whether a name has no digest, or one that leads to this image. A tool that copies an image can change its manifest and keep its name.
fn is_confirmed(name: &str, image: &str, archive: &Archive) -> bool {
    let image_of = |digest| Some(archive.configuration(&archive.with_digest(digest).ok()??).ok()?.1);
    name.split_once('@').is_none_or(|(_, digest)| image_of(digest).is_some_and(|found| found == image))
}

/// The error for a name that means several images of an archive.
pub(super) fn ambiguity(path: &Path, tag: Option<&str>) -> Option<io::Error> {
    let archive = Archive::open(path, None).ok()?;
    let manifests = meant(&archive, tag).ok()?;
    let digest = |manifest: &Manifest| Some(archive.configuration(manifest).ok()?.1);
    manifests.iter().any(|it| digest(it) != digest(&manifests[0])).then(|| several(&manifests))
}

/// The digest of the image in an archive, if the cache has it. A read-only cache cannot remember that the archive was copied or touched.
pub(super) fn unpacked_from(path: &Path, tag: Option<&str>, cache: &Path) -> Option<String> {
    let archive = Archive::open(path, None).ok()?;
    let digest = |manifest: &Manifest| Some(archive.configuration(manifest).ok()?.1);
    let mut digests = meant(&archive, tag).ok()?.iter().map(digest).collect::<Option<Vec<_>>>()?;
    digests.dedup();
    digests.pop().filter(|digest| digests.is_empty() && folder_of(cache, digest).is_dir())
}

/// The images of an archive with this tag or name. There is at least one.
fn meant(archive: &Archive, tag: Option<&str>) -> io::Result<Vec<Manifest>> {
    let mut manifests = archive.manifests()?;
    let all = names_in(&manifests);
    if let Some(tag) = tag {
        let wanted = Name::parse(tag).ok();
        let is_meant = |own: &String| {
            let mut names =
                Name::of_archive(own, &all).into_iter().map(|(_, name)| name).chain(Name::parse(own));
            tag == own || names.any(|name| Some(name) == wanted)
        };
        manifests.retain(|manifest| manifest.names.iter().any(is_meant));
    }
    match manifests.is_empty() {
        true if all.is_empty() => Err(no_image()),
        true => Err(io::Error::other(format!("it has only {}", shown(&all)))),
        false => Ok(manifests),
    }
}

fn names_in(manifests: &[Manifest]) -> Vec<String> {
    manifests.iter().flat_map(|manifest| manifest.names.clone()).collect()
}

fn shown(names: &[String]) -> String {
    Vec::from_iter(names.iter().map(|it| it.escape_debug().to_string())).join(", ")
}

fn several(manifests: &[Manifest]) -> io::Error {
    io::Error::other(format!("it has several images; add `:` and one of {}", shown(&names_in(manifests))))
}

fn by_reference(
    (written, reference): (&str, &str),
    (build, pull): (Option<&Build>, Pull),
    (cache, work): (&Path, &Work),
    out: &mut dyn Write,
) -> io::Result<Fetched> {
    let name = Name::Reference(reference.to_owned());
    let cached = name.entry(cache);
    let own = match (build, build.and_then(|_| Engine::first())) {
        (Some(build), Some(engine)) => {
            writeln!(out, "building  {written} with {}", engine.0)?;
            out.flush()?;
            engine.build(written, build, work)?;
            Some((engine, engine.id_of(written)?))
        }
        (Some(_), None) if cached.is_none() => {
            return Err(io::Error::other("it has `build`, which needs Docker, Podman or Buildah"));
        }
        (Some(_), None) if is_prebuilt(written) => None,
        (Some(_), None) => {
            return Err(io::Error::other(format!(
                "it has `build`, and nothing here can build it, so the image in the cache may be older than your code; install Docker, Podman or Buildah, or test that image with `{PREBUILT}={written}`"
            )));
        }
        (None, _) if pull == Pull::Always => None,
        (None, _) => Engine::with(written),
    };
    match (own, cached) {
        // Most engines know an image by the digest of its configuration.
        (Some((_, id)), Some(entry)) if entry.stamp == id || entry.digest == id => {
            Ok((entry.digest, String::new()))
        }
        (Some((engine, id)), _) => from_engine(&name, (engine, &id), cache, work),
        (None, Some(entry)) if pull != Pull::Always || build.is_some() => Ok((entry.digest, String::new())),
        (None, _) if pull == Pull::Never => Err(io::Error::other(format!(
            "neither the cache nor an engine has it, and `pull_policy: never` or `pull = false` forbids pulling it; \
             build it, or run `stormglass unpack image:{written}`"
        ))),
        (None, _) => {
            writeln!(out, "pulling   {written}")?;
            out.flush()?;
            let Some(engine) = Engine::first() else { return from_registry(&name, cache, work) };
            engine.pull(reference)?;
            from_engine(&name, (engine, &engine.id_of(reference)?), cache, work)
        }
    }
}

fn is_prebuilt(written: &str) -> bool {
    std::env::var(PREBUILT).is_ok_and(|names| names.split(',').any(|it| it.trim() == written))
}

fn from_engine(name: &Name, (engine, id): (Engine, &str), cache: &Path, work: &Work) -> io::Result<Fetched> {
    let file = work.path()?.join("image.tar");
    engine.save(id, &file)?;
    let archive = Archive::open(&file, Some(work))?;
    let (manifest, store) = (engine.saved(id, &archive)?, Store::lock(cache, work)?);
    let digest = store.add(&archive, &manifest)?;
    name.remember(cache, &Entry { digest: digest.clone(), stamp: id.to_owned() }, work)?;
    Ok((digest, format!(", from {}", engine.0)))
}

fn from_registry(name: &Name, cache: &Path, work: &Work) -> io::Result<Fetched> {
    let file = work.path()?.join("image.tar");
    engines::download(&name.to_string(), &file)?;
    let archive = Archive::open(&file, Some(work))?;
    let [manifest] = &meant(&archive, None)?[..] else {
        return Err(io::Error::other("`skopeo` was asked for one image, but has saved several"));
    };
    let store = Store::lock(cache, work)?;
    let digest = store.add(&archive, manifest)?;
    name.remember(cache, &Entry { digest: digest.clone(), stamp: String::new() }, work)?;
    Ok((digest, ", from its registry".to_owned()))
}
