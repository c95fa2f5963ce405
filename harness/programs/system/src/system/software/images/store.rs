//! Adds images to the cache, and removes their parts. The files of an image are hard links to those of its layers, so images share them, and
//! each image stays whole when a layer is removed.

use std::fs::{self, File, TryLockError};
use std::io::{self, BufWriter, Write};
use std::os::unix::ffi::OsStrExt;
use std::os::unix::fs::symlink;
use std::path::{Path, PathBuf};
use std::time::Duration;

use super::archive::{Archive, Manifest};
use super::entry::{Attributes, Kind};
use super::layer::{Layer, MOST_BYTES, too_large, usual_mode};
use super::names::{self, Name};
use super::tree::Tree;
use super::{ATTRIBUTES, CONFIG, Config, DETAILS, FILES, NOTES, details, digits_of, folder_of};
use crate::system::software::cache::{Item, Work, check_interruption, sorted};

const LAYERS: &str = "layers";

/// The images of the cache, while no other process changes them.
pub(crate) struct Store<'a> {
    folder: &'a Path,
    work: &'a Work,
    _lock: File,
}

impl<'a> Store<'a> {
    /// Waits for other processes, whose layers this one can then use.
    pub(crate) fn lock(folder: &'a Path, work: &'a Work) -> io::Result<Store<'a>> {
        if !folder.is_dir() {
            work.path()?;
        }
        let lock = File::open(folder)?;
        while let Err(TryLockError::WouldBlock) = lock.try_lock() {
            check_interruption()?;
            #[expect(clippy::disallowed_methods, reason = "the other process works in real time")]
            std::thread::sleep(Duration::from_millis(20));
        }
        Ok(Store { folder, work, _lock: lock })
    }

    /// Adds an image, which appears complete or not at all. Returns its digest.
    pub(super) fn add(&self, archive: &Archive, manifest: &Manifest) -> io::Result<String> {
        let (config, digest) = archive.configuration(manifest)?;
        let layers = layers_of(&config, manifest)?;
        let folder = folder_of(self.folder, &digest);
        if folder.join(FILES).is_dir() {
            return Ok(digest);
        }
        let work = self.work.folder()?;
        let (mut tree, mut room, mut new_layers) = (Tree::new(), MOST_BYTES, Vec::new());
        for (index, (path, expected)) in manifest.layers.iter().zip(layers).enumerate() {
            let [known, new] = [&self.folder.join(LAYERS), &work].map(|above| folder_of(above, &expected));
            let mut add = || {
                let (layer, place) =
                    match [&known, &new].into_iter().find_map(|it| Some((Layer::load(it)?, it))) {
                        Some(found) => found,
                        None => {
                            new_layers.push((new.clone(), known.clone()));
                            (unpack_layer((archive, path), &expected, &new, room)?, &new)
                        }
                    };
                room = room.checked_sub(layer.bytes).ok_or_else(too_large)?;
                layer.add_to(&mut tree, place)
            };
            add().map_err(|error| {
                let why = error.to_string().replace(char::is_control, "?");
                io::Error::other(format!("layer {} is refused: {why}", index + 1))
            })?;
        }
        self.publish(&tree, &config, &work.join("new"), &folder)?;
        for (new, known) in new_layers {
            fs::create_dir_all(self.folder.join(LAYERS))?;
            if known.exists() {
                self.work.discard(&known)?;
            }
            fs::rename(new, known)?;
        }
        Ok(digest)
    }

    fn publish(&self, tree: &Tree<PathBuf>, config: &[u8], new: &Path, folder: &Path) -> io::Result<()> {
        let (records, notes) = details::of_files(tree);
        let notes = notes.into_iter().chain(details::of_configuration(&serde_json::from_slice(config)?));
        fs::create_dir(new)?;
        fs::write(new.join(NOTES), notes.map(|note| note + "\n").collect::<String>())?;
        fs::write(new.join(DETAILS), serde_json::to_vec(&records)?)?;
        write_files(tree, &new.join(FILES), &mut BufWriter::new(File::create(new.join(ATTRIBUTES))?))?;
        fs::write(new.join(CONFIG), config)?;
        if folder.exists() {
            self.work.discard(folder)?;
        }
        // Without locks, another process may have unpacked the same image meanwhile.
        fs::rename(new, folder).or_else(|error| if folder.join(FILES).is_dir() { Ok(()) } else { Err(error) })
    }

    /// Removes the layers that no image has, and the names that lead nowhere.
    pub(crate) fn discard_unused(self) -> io::Result<()> {
        let config = |image: &Item| serde_json::from_slice(&fs::read(image.folder.join(CONFIG)).ok()?).ok();
        let digests =
            items(self.folder).into_iter().filter_map(|image| config(&image)).flat_map(Config::layers);
        let layers = self.folder.join(LAYERS);
        let used = Vec::from_iter(digests.map(|digest| folder_of(&layers, &digest)));
        for layer in sorted(&layers).into_iter().filter(|layer| !used.contains(layer)) {
            self.work.discard(&layer)?;
        }
        names::forget_unused(self.folder)
    }
}

/// The images in their folder of the cache.
pub(crate) fn items(images: &Path) -> Vec<Item> {
    let names = names::all(images);
    let item = |folder: PathBuf| {
        let digest = folder.file_name()?.to_str()?.replacen('-', ":", 1);
        let own = names.iter().filter(|(_, other)| *other == digest).map(|(name, _)| name.clone());
        Some(Item { version: digits_of(&digest)?[..12].to_owned(), names: own.collect(), folder })
    };
    sorted(images).into_iter().filter_map(item).collect()
}

/// The folder of the image with a name that `unpack` accepts.
pub(crate) fn entry(images: &Path, name: &str) -> Option<PathBuf> {
    let entry = Name::parse(name.strip_prefix("image:").unwrap_or(name)).ok()?.entry(images)?;
    Some(folder_of(images, &entry.digest))
}

/// The digests of the layers of an image that the simulation can run.
fn layers_of(config: &[u8], manifest: &Manifest) -> io::Result<Vec<String>> {
    let config: Config = serde_json::from_slice(config)
        .map_err(|error| io::Error::other(format!("its configuration is invalid: {error}")))?;
    if (&config.os[..], &config.architecture[..]) != ("linux", "amd64") {
        let (os, architecture) = (config.os, config.architecture);
        return Err(io::Error::other(format!(
            "it is for {os:?} on {architecture:?}, and not for linux on amd64"
        )));
    }
    let (digests, count) = (config.layers(), manifest.layers.len());
    match digests.iter().find(|digest| digits_of(digest).is_none()) {
        Some(wrong) => Err(io::Error::other(format!("{wrong:?} is not a digest of SHA-256"))),
        None if digests.len() == count => Ok(digests),
        None => Err(io::Error::other(format!(
            "it has {count} layers, but its configuration names {}",
            digests.len()
        ))),
    }
}

fn unpack_layer(
    (archive, path): (&Archive, &str),
    expected: &str,
    folder: &Path,
    room: u64,
) -> io::Result<Layer> {
    fs::create_dir(folder)?;
    match Layer::unpack(&archive.blob(path)?, folder, room)? {
        (layer, found) if found == expected => Ok(layer),
        (_, found) => {
            Err(io::Error::other(format!("it is damaged: its digest is {found}, and not {expected}")))
        }
    }
}

/// Creates the folder `root` with all files. Their attributes become records with a zero byte after each.
fn write_files(tree: &Tree<PathBuf>, root: &Path, attributes: &mut dyn Write) -> io::Result<()> {
    for (path, file) in tree.files() {
        check_interruption()?;
        let (real, own @ [user, group, mode]) = (root.join(path), file.entry.attributes);
        let usual = match &file.entry.kind {
            Kind::Folder => fs::create_dir(real).map(|()| 0o755),
            Kind::File => share(&file.content, &real).map(|()| usual_mode(mode)),
            Kind::Link(target) => symlink(target.as_path(), real).map(|()| 0o777),
            _ => continue,
        };
        let usual =
            usual.map_err(|error| io::Error::other(format!("{path:?} cannot be created: {error}")))?;
        if own != [0, 0, usual] {
            let numbers = format!("{user} {group} {mode} ");
            attributes.write_all(&[numbers.as_bytes(), path.as_os_str().as_bytes(), &[0]].concat())?;
        }
    }
    attributes.flush()
}

/// Linux limits the names of a file, and may refuse a link to the file of another user. A copy looks the same to programs.
fn share(content: &Path, real: &Path) -> io::Result<()> {
    fs::hard_link(content, real).or_else(|_| {
        fs::copy(content, real)?;
        File::open(real)?.set_modified(content.metadata()?.modified()?)
    })
}

pub(super) fn read_attributes(records: &[u8]) -> Option<std::collections::BTreeMap<PathBuf, Attributes>> {
    let record = |record: &[u8]| {
        let mut fields = record.splitn(4, |&byte| byte == b' ');
        let mut number = || str::from_utf8(fields.next()?).ok()?.parse().ok();
        let attributes = [number()?, number()?, number()?];
        Some((std::ffi::OsStr::from_bytes(fields.next()?).into(), attributes))
    };
    records.split(|&byte| byte == 0).filter(|it| !it.is_empty()).map(record).collect()
}
