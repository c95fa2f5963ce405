//! What the files of an image have beyond their content, their owners and their permissions.
//!
//! A real folder cannot hold these details without the privileges of root, so they are kept beside it. As in the overlay file system, the names
//! of a hard link are one file until a program changes it. The changed name then becomes a file of its own.

use std::collections::BTreeMap;
use std::ffi::{OsStr, OsString};
use std::fmt;
use std::fs::Metadata;
use std::os::unix::ffi::OsStrExt;
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex, PoisonError};

use super::installed::{Real, number_of};
use super::{Change, Device, FileSystem, Identity, Inode, Kind};
use crate::clock::{Nanos, SECOND};
use crate::credentials::Owners;
use crate::interface::ImageFiles;

/// The details of an image, by the paths from its root.
#[derive(Default)]
pub struct ImageDetails {
    /// The files that have any details.
    pub files: BTreeMap<PathBuf, FileDetails>,
    /// The files that the real folder lacks, each with its user, its group and its permissions.
    pub special: BTreeMap<PathBuf, (SpecialFile, [u32; 3])>,
}

/// The details of one file.
#[derive(Debug, Default)]
pub struct FileDetails {
    /// The time of its last modification in seconds, unless it is a regular file.
    pub modified: Option<u32>,
    /// The names and values of its extended attributes.
    pub extended: Vec<(Vec<u8>, Vec<u8>)>,
    /// For a hard link: a number that all its names share, and how many these are.
    pub names: Option<(u64, u64)>,
}

/// A FIFO, or a device that the model has.
#[derive(Clone, Copy, Debug)]
pub struct SpecialFile(Option<Device>);

impl SpecialFile {
    /// A named pipe.
    pub const FIFO: SpecialFile = SpecialFile(None);

    /// The character device with these numbers; `None` if the model lacks it.
    #[must_use]
    pub fn device(major: u32, minor: u32) -> Option<SpecialFile> {
        let number = u64::from(major) << 8 | u64::from(u8::try_from(minor).ok()?);
        Device::with_number(number).map(|device| SpecialFile(Some(device)))
    }
}

/// The digest of the image, which is in the path of its files, stands for all details.
impl fmt::Debug for ImageDetails {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("ImageDetails")
    }
}

/// An image as one host sees it.
#[derive(Clone, Debug)]
pub(super) struct Image {
    files: Arc<ImageFiles>,
    details: Option<Arc<ImageDetails>>,
}

/// What is at the real paths of images, which never change. A call would take the supervisor out of the program that it visits.
static SEEN: Mutex<BTreeMap<OsString, Option<Metadata>>> = Mutex::new(BTreeMap::new());
/// Programs can look for any number of names that do not exist.
const MOST_SEEN: usize = 20_000;

/// The file at a real path of an image, if there is one.
pub(super) fn look_up(path: &Path) -> Option<Metadata> {
    let mut seen = SEEN.lock().unwrap_or_else(PoisonError::into_inner);
    if let Some(known) = seen.get(path.as_os_str()) {
        return known.clone();
    }
    if seen.len() >= MOST_SEEN {
        seen.clear();
    }
    seen.entry(path.into()).or_insert(path.symlink_metadata().ok()).clone()
}

impl Image {
    fn inside<'p>(&self, real: &'p Path) -> Option<&'p Path> {
        real.strip_prefix(&self.files.root).ok()
    }

    /// The names of the special files in a real folder.
    pub(super) fn special_names(&self, folder: &Path) -> Vec<Vec<u8>> {
        let paths = self.details.iter().flat_map(|details| details.special.keys());
        let inside = paths.filter(|path| path.parent() == self.inside(folder));
        inside.filter_map(|path| Some(path.file_name()?.as_bytes().to_vec())).collect()
    }

    /// Gives the file at a real path what the image says about it.
    pub(super) fn describe(&self, real: &Path, inode: &mut Inode) {
        inode.attributes.owners = Owners::default();
        let Some(path) = self.inside(real) else { return };
        let special = || Some(&self.details.as_ref()?.special.get(path)?.1);
        if let Some(&[user, group, permissions]) = self.files.attributes.get(path).or_else(special) {
            (inode.attributes.owners, inode.attributes.permissions) = (Owners { user, group }, permissions);
        }
        let Some(details) = self.details.as_ref().and_then(|details| details.files.get(path)) else { return };
        if let Some(seconds) = details.modified {
            inode.attributes.times = [Nanos::from(seconds) * SECOND; 3];
        }
        let permissions = inode.attributes.permissions;
        for (name, value) in &details.extended {
            inode.attributes.apply(Change::Extended(name.clone(), Some(value.clone())));
        }
        // Docker sets the permissions last.
        inode.attributes.apply(Change::Permissions(permissions));
        inode.identity = details.names.map(|(file, links)| Identity {
            number: number_of(0, &file.to_le_bytes(), 2),
            links,
            is_generated: false,
        });
    }
}

impl FileSystem {
    fn image(&self) -> Option<Image> {
        Some(Image { files: self.config.image.clone()?, details: self.config.image_details.clone() })
    }

    /// The real path of what the image has at an absolute path.
    pub(super) fn in_real_folder(&self, path: &OsStr) -> Option<PathBuf> {
        Some(self.config.image.as_ref()?.root.iter().chain(Path::new(path).iter().skip(1)).collect())
    }

    /// The folder that the image has at this path, if no link leads to it.
    pub(super) fn in_image(&self, path: &OsStr) -> Option<Real> {
        let path = self.in_real_folder(path)?;
        let is_plain = path.is_dir() && path.canonicalize().is_ok_and(|real| real == path);
        is_plain.then(|| Real { path, is_mounted: false, image: self.image() })
    }

    /// Whether the image has something at this path that takes the place of what is built into other machines.
    pub(super) fn image_has(&self, path: &str) -> bool {
        let (above, name) = path.rsplit_once('/').unwrap_or_default();
        let has_name = |folder: Real| folder.path.join(name).symlink_metadata().is_ok();
        self.in_image(above.as_ref()).is_some_and(has_name)
    }

    /// The FIFO or the device that an image has at a real path.
    pub(super) fn special_inode(&self, real: &Real) -> Option<Inode> {
        let image = real.image.as_ref()?;
        let (SpecialFile(device), _) = image.details.as_ref()?.special.get(image.inside(&real.path)?)?;
        let mut inode = self.installed_inode(device.map_or(Kind::Fifo, Kind::Device), 0);
        image.describe(&real.path, &mut inode);
        Some(inode)
    }
}
