//! The paths of the files on a disk, from its [records](super::records) alone.

use std::collections::BTreeMap;

use stormglass_core::disk::{Disk, Entry, Paths};

use super::layout::FOLDERS;
use super::records::{decode, number};
use super::{Ino, ROOT};

/// What programs have created on this disk.
#[doc(hidden)]
#[must_use]
pub fn paths_on(disk: &Disk) -> Paths {
    let text = |bytes: &[u8]| String::from_utf8_lossy(bytes).replace(char::is_control, "?");
    let built_in = [""].into_iter().chain(FOLDERS.map(|(path, _)| path)).map(str::to_owned);
    let (mut folders, mut contents) = (BTreeMap::from_iter((ROOT..).zip(built_in)), BTreeMap::new());
    let mut entries = BTreeMap::<Ino, Vec<(&[u8], Ino)>>::new();
    for (key, value) in disk.metadata() {
        let mut key = key.splitn(3, |&byte| byte == b' ');
        match (key.next(), number(key.next()), key.next()) {
            (Some(b"folder"), Some(ino), None) => {
                _ = folders.insert(ino, text(value).trim_end_matches('/').into());
            }
            (Some(b"inode"), Some(ino), None) => {
                let file = decode(value).filter(|(file_type, ..)| *file_type == libc::S_IFREG);
                contents.insert(ino, file.and_then(|(.., name)| disk.file(&String::from_utf8_lossy(name))));
            }
            (Some(b"name"), Some(folder), Some(name)) => {
                entries.entry(folder).or_default().extend(number::<Ino>(Some(value)).map(|ino| (name, ino)));
            }
            _ => {}
        }
    }
    let mut paths = Paths::new();
    while let Some((folder, above)) = folders.pop_first() {
        for (name, ino) in entries.remove(&folder).unwrap_or_default() {
            let path = format!("{above}/{}", text(name));
            paths.insert(
                path.clone(),
                Entry { identity: ino, content: contents.get(&ino).copied().flatten() },
            );
            folders.extend(entries.contains_key(&ino).then_some((ino, path)));
        }
    }
    paths
}
