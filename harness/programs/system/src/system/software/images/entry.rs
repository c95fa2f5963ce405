//! What an archive says about one of its files.

use std::ffi::OsStr;
use std::io::{self, Read};
use std::os::unix::ffi::OsStrExt;
use std::path::Path;

use serde::{Deserialize, Serialize};
use tar::{EntryType, Header};

const BLOCK: usize = 512;
/// The only records from which Docker takes extended attributes.
const EXTENDED: &[u8] = b"SCHILY.xattr.";

/// The user, the group and the permissions.
pub(super) type Attributes = [u32; 3];

#[derive(Serialize, Deserialize)]
pub(super) struct Entry {
    pub(super) path: Bytes,
    pub(super) kind: Kind,
    pub(super) attributes: Attributes,
    /// In seconds. A folder that the archive only implies has no time.
    pub(super) modified: Option<u32>,
    pub(super) extended: Vec<(Bytes, Bytes)>,
    /// Whether it is sparse in the format of PAX, so that its content is a map and the parts with data.
    pub(super) is_packed: bool,
}

#[derive(Serialize, Deserialize)]
pub(super) enum Kind {
    Folder,
    File,
    Link(Bytes),
    HardLink(Bytes),
    Fifo,
    /// With its major and minor number.
    CharacterDevice(u32, u32),
    BlockDevice,
}

impl Entry {
    pub(super) fn implied_folder() -> Entry {
        let (path, extended) = Default::default();
        Entry {
            path,
            kind: Kind::Folder,
            attributes: [0, 0, 0o755],
            modified: None,
            extended,
            is_packed: false,
        }
    }

    /// `headers` are the blocks before its content, if the caller has them. `None` if the entry is no file.
    pub(super) fn of(entry: &tar::Entry<'_, impl Read>, headers: &[u8]) -> io::Result<Option<Entry>> {
        let (header, records) = (entry.header(), records(headers));
        let record = |key: &str| records.iter().rfind(|it| it.0 == key.as_bytes()).map(|it| it.1);
        let id = |key: &str, field: io::Result<u64>| {
            let large = record(key).and_then(|digits| str::from_utf8(digits).ok()?.parse().ok());
            large.or(field.ok()).and_then(|id| id.try_into().ok()).unwrap_or(0)
        };
        let text = |key: &str, usual: &[u8]| Bytes(record(key).unwrap_or(usual).to_vec());
        let target = text("linkpath", &entry.link_name_bytes().unwrap_or_default());
        let number = |field: io::Result<Option<u32>>| field.ok().flatten().unwrap_or(0);
        let kind = match header.entry_type() {
            EntryType::XGlobalHeader => return Ok(None),
            EntryType::Link => Kind::HardLink(target),
            EntryType::Directory => Kind::Folder,
            EntryType::Symlink => Kind::Link(target),
            EntryType::Fifo => Kind::Fifo,
            EntryType::Char => {
                Kind::CharacterDevice(number(header.device_major()), number(header.device_minor()))
            }
            EntryType::Block => Kind::BlockDevice,
            _ => Kind::File,
        };
        let mode = if header.entry_type().is_symlink() { 0o777 } else { header.mode()? & 0o7777 };
        let extended = |&(key, value): &(&[u8], &[u8])| {
            Some((Bytes(key.strip_prefix(EXTENDED)?.to_vec()), Bytes(value.to_vec())))
        };
        Ok(Some(Entry {
            path: text("path", &entry.path_bytes()),
            kind,
            attributes: [id("uid", header.uid()), id("gid", header.gid()), mode],
            modified: Some(header.mtime().unwrap_or(0).try_into().unwrap_or(u32::MAX)),
            extended: records.iter().filter_map(extended).collect(),
            is_packed: records.iter().any(|(key, _)| key.starts_with(b"GNU.sparse.")),
        }))
    }
}

/// The keys and values of PAX in the blocks before a file. The crate `tar` ends a value at a line feed, which capabilities and lists can contain.
fn records(mut blocks: &[u8]) -> Vec<(&[u8], &[u8])> {
    while let Some((header, rest)) = blocks.split_at_checked(BLOCK) {
        let header = Header::from_byte_slice(header);
        let len = header.entry_size().unwrap_or(0).min(rest.len() as u64) as usize;
        if header.entry_type().is_pax_local_extensions() {
            let mut text = &rest[..len];
            return std::iter::from_fn(|| next_record(&mut text)).collect();
        }
        blocks = rest.get(len.next_multiple_of(BLOCK)..).unwrap_or_default();
    }
    Vec::new()
}

/// Takes `LENGTH KEY=VALUE` and a line feed from the text.
fn next_record<'t>(text: &mut &'t [u8]) -> Option<(&'t [u8], &'t [u8])> {
    let space = text.iter().position(|&byte| byte == b' ')?;
    let len = str::from_utf8(&text[..space]).ok()?.parse().ok()?;
    let record = text.split_off(..len)?.get(space + 1..)?.strip_suffix(b"\n")?;
    let equals = record.iter().position(|&byte| byte == b'=')?;
    Some((&record[..equals], &record[equals + 1..]))
}

/// A path or a value. In JSON, each byte is the character with its number.
#[derive(Clone, Default, Serialize, Deserialize)]
#[serde(from = "String", into = "String")]
pub(super) struct Bytes(pub(super) Vec<u8>);

impl Bytes {
    pub(super) fn as_path(&self) -> &Path {
        OsStr::from_bytes(&self.0).as_ref()
    }
}

impl From<String> for Bytes {
    fn from(text: String) -> Bytes {
        Bytes(if text.is_ascii() { text.into() } else { text.chars().map(|it| it as u8).collect() })
    }
}

impl From<Bytes> for String {
    fn from(bytes: Bytes) -> String {
        bytes.0.into_iter().map(char::from).collect()
    }
}
