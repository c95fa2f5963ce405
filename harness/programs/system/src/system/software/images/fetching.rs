//! Brings the image that a name means into the cache.
//!
//! An image with `build` is built first. An image that Docker, Podman or Buildah has comes from there, whenever its id has changed. Any other
//! one is pulled, unless the cache has it. An archive also gives the cache all names in it, as `docker load` does.

use std::fs;
use std::io::{self, Write};
use std::path::Path;

use stormglass_files::programs::Build;
use tempfile::TempDir;

use super::archive::Archive;
use super::engines::{self, Engine};
use super::names::{Entry, Name};
use super::{cache, digits_of};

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
    let (name, cache) = (Name::parse(written).map_err(io::Error::other)?, cache().map_err(io::Error::other)?);
    let before = name.entry(&cache).map(|entry| entry.digest);
    let fetched = match &name {
        Name::File(path, tag) => from_file(&name, path, tag.as_deref(), &cache),
        Name::Reference(reference) => by_reference((written, reference), build, pulls_again, &cache, out),
    };
    let (digest, origin) = fetched
        .map_err(|error| io::Error::other(format!("the image `{written}` cannot be unpacked: {error}")))?;
    let done = if before.as_ref() == Some(&digest) { "cached  " } else { "unpacked" };
    writeln!(out, "{done}  {written}: {}{origin}", &digits_of(&digest).unwrap_or_default()[..12])?;
    out.flush()
}

/// The digest of an image, and a remark on where it comes from.
type Fetched = (String, String);

fn from_file(name: &Name, path: &Path, tag: Option<&str>, cache: &Path) -> io::Result<Fetched> {
    let (work, stamp) = (work_in(cache)?, name.stamp().unwrap_or_default());
    if let Some(entry) = name.entry(cache).filter(|entry| entry.stamp == stamp) {
        return Ok((entry.digest, String::new()));
    }
    let archive = Archive::open(path, work.path())?;
    let mut manifests = archive.manifests()?;
    let all = manifests
        .iter()
        .flat_map(|manifest| &manifest.names)
        .map(|it| it.escape_debug().to_string())
        .collect::<Vec<_>>()
        .join(", ");
    let is_meant = |other: &String| {
        tag.is_none_or(|tag| tag == other || Name::parse(tag).is_ok_and(|tag| Ok(tag) == Name::parse(other)))
    };
    manifests.retain(|manifest| tag.is_none() || manifest.names.iter().any(is_meant));
    let (mut digests, mut loaded) = (Vec::new(), Vec::new());
    for manifest in &manifests {
        let digest = archive.unpack(manifest, cache)?;
        // In a layout, a name can be a mere tag.
        for own in manifest.names.iter().filter(|own| own.contains([':', '/'])) {
            if let Ok(reference @ Name::Reference(_)) = Name::parse(own) {
                reference.remember(cache, &Entry { digest: digest.clone(), stamp: String::new() })?;
                loaded.push(own.as_str());
            }
        }
        digests.push(digest);
    }
    digests.dedup();
    match &digests[..] {
        [] if all.is_empty() => return Err(io::Error::other("it has no image for Linux on x86-64")),
        [] => return Err(io::Error::other(format!("it has only {all}"))),
        [digest] => name.remember(cache, &Entry { digest: digest.clone(), stamp })?,
        _ if loaded.is_empty() => {
            return Err(io::Error::other(format!("it has several images; add `:` and one of {all}")));
        }
        _ => {}
    }
    Ok((
        digests.remove(0),
        if loaded.is_empty() { String::new() } else { format!(", now known as {}", loaded.join(", ")) },
    ))
}

fn by_reference(
    (written, reference): (&str, &str),
    build: Option<&Build>,
    pulls_again: bool,
    cache: &Path,
    out: &mut dyn Write,
) -> io::Result<Fetched> {
    let (name, work) = (Name::Reference(reference.to_owned()), work_in(cache)?);
    let (cached, file) = (name.entry(cache), work.path().join("image.tar"));
    let own = match (build, build.and_then(|_| Engine::first())) {
        (Some(build), Some(engine)) => {
            writeln!(out, "building  {written} with {}", engine.0)?;
            out.flush()?;
            engine.build(written, build, work.path())?;
            Some((engine, engine.id_of(written)?))
        }
        (Some(_), None) if cached.is_none() => {
            return Err(io::Error::other("it has `build`, which needs Docker, Podman or Buildah"));
        }
        (Some(_), None) => writeln!(
            out,
            "warning: nothing here can build {written}, so the runs test the image that was unpacked earlier"
        )
        .map(|()| None)?,
        (None, _) if pulls_again => None,
        (None, _) => Engine::with(written),
    };
    let (origin, stamp) = match (own, cached) {
        (Some((_, id)), Some(entry)) if entry.stamp == id => return Ok((entry.digest, String::new())),
        (Some((engine, id)), _) => engine.save(written, &file).map(|()| (engine.0, id))?,
        (None, Some(entry)) if !pulls_again || build.is_some() => return Ok((entry.digest, String::new())),
        (None, _) => {
            writeln!(out, "pulling   {written}")?;
            out.flush()?;
            pull(reference, &file)?
        }
    };
    let contents = work_in(work.path())?;
    let archive = Archive::open(&file, contents.path())?;
    let manifests = archive.manifests()?;
    let digest = archive.unpack(
        manifests.first().ok_or_else(|| io::Error::other("there is no such image for Linux on x86-64"))?,
        cache,
    )?;
    name.remember(cache, &Entry { digest: digest.clone(), stamp })?;
    Ok((digest, format!(", from {origin}")))
}

/// Returns who has pulled it, and the id for it.
fn pull(reference: &str, file: &Path) -> io::Result<(&'static str, String)> {
    let Some(engine) = Engine::first() else {
        return engines::download(reference, file).map(|()| ("its registry", String::new()));
    };
    engine.pull(reference)?;
    engine.save(reference, file)?;
    Ok((engine.0, engine.id_of(reference)?))
}

fn work_in(cache: &Path) -> io::Result<TempDir> {
    fs::create_dir_all(cache)?;
    TempDir::with_prefix_in(".unpacking-", cache)
}
