//! What the files of an image have beyond their content, owners and permissions, and notes on the parts that the simulation lacks.

use std::collections::BTreeMap;
use std::os::unix::ffi::OsStrExt;
use std::path::Path;

use serde::{Deserialize, Serialize};
use serde_json::Value;
use stormglass_linux::{FileDetails, ImageDetails, SpecialFile, is_extended_attribute};

use super::entry::{Attributes, Bytes, Kind};
use super::tree::Tree;

/// Docker mounts other file systems over these folders.
const COVERED: [&str; 3] = ["dev", "proc", "sys"];
/// The overlay file system keeps these extended attributes to itself.
const OF_OVERLAY: &[u8] = b"trusted.overlay.";
/// The keys of a configuration that containers use.
const USED: [&str; 9] =
    ["Entrypoint", "Cmd", "Env", "User", "WorkingDir", "Volumes", "Healthcheck", "StopSignal", "Shell"];
/// These only describe the image or its build. No program in a container can notice them.
const DESCRIPTIVE: [&str; 7] =
    ["ExposedPorts", "Labels", "OnBuild", "ArgsEscaped", "Image", "Hostname", "Domainname"];
/// A note names at most this many files.
const NAMED_MAX: usize = 3;

/// The details of one file, as the cache has them.
#[derive(Default, Serialize, Deserialize)]
#[serde(default)]
pub(super) struct Record {
    path: Bytes,
    #[serde(skip_serializing_if = "Option::is_none")]
    modified: Option<u32>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    extended: Vec<(Bytes, Bytes)>,
    #[serde(skip_serializing_if = "Option::is_none")]
    names: Option<(u64, u64)>,
    /// A device has its major and minor number, and a FIFO has none.
    #[serde(skip_serializing_if = "Option::is_none")]
    special: Option<(Option<[u32; 2]>, Attributes)>,
}

/// The records of the files that have details, and a note for each kind of part that is dropped.
pub(super) fn of_files<C>(tree: &Tree<C>) -> (Vec<Record>, Vec<String>) {
    let files = || tree.files().filter(|(path, _)| !COVERED.iter().any(|folder| path.starts_with(folder)));
    let mut names = BTreeMap::<u64, u64>::new();
    files()
        .filter(|(_, file)| !matches!(file.entry.kind, Kind::Folder))
        .for_each(|(_, file)| *names.entry(file.number).or_default() += 1);
    let (mut records, mut devices, mut attributes, mut sparse) =
        (Vec::new(), Vec::new(), Vec::new(), Vec::new());
    for (path, file) in files() {
        let entry = &file.entry;
        let special = match entry.kind {
            Kind::Fifo => Some(None),
            // To the overlay file system, this device is a whiteout.
            Kind::CharacterDevice(0, 0) => continue,
            Kind::CharacterDevice(major, minor) if SpecialFile::device(major, minor).is_some() => {
                Some(Some([major, minor]))
            }
            Kind::CharacterDevice(..) | Kind::BlockDevice => {
                devices.push(shown(path));
                continue;
            }
            _ => None,
        };
        let own = entry.extended.iter().filter(|(name, _)| !name.0.starts_with(OF_OVERLAY)).cloned();
        let (extended, invalid): (Vec<_>, Vec<_>) =
            own.partition(|(name, value)| is_extended_attribute(&name.0, &value.0));
        attributes
            .extend(invalid.iter().map(|(name, _)| format!("{} of {}", name.0.escape_ascii(), shown(path))));
        sparse.extend(entry.is_packed.then(|| shown(path)));
        let record = Record {
            path: Bytes(path.as_os_str().as_bytes().to_vec()),
            modified: entry.modified.filter(|_| !matches!(entry.kind, Kind::File)),
            extended,
            names: names.get(&file.number).filter(|&&count| count > 1).map(|&count| (file.number, count)),
            special: special.map(|device| (device, entry.attributes)),
        };
        if record.modified.is_some() || !record.extended.is_empty() || record.names.is_some() {
            records.push(record);
        }
    }
    let notes = [
        note("the simulation lacks these devices, so they are missing", devices),
        note("these extended attributes are not valid on Linux, so they are missing", attributes),
        note("these sparse files are not expanded, so programs cannot use them", sparse),
    ];
    (records, notes.into_iter().flatten().collect())
}

/// A note on the keys of a configuration that are set and have no effect.
pub(super) fn of_configuration(config: &Value) -> Option<String> {
    let is_set = |value: &Value| match value {
        Value::Null | Value::Bool(false) => false,
        Value::Array(items) => !items.is_empty(),
        Value::Object(items) => !items.is_empty(),
        other => other != "" && other != 0,
    };
    let is_dropped = |key: &str| !USED.contains(&key) && !DESCRIPTIVE.contains(&key);
    let keys = config["config"].as_object()?.iter().filter(|(key, value)| is_dropped(key) && is_set(value));
    let keys = Vec::from_iter(keys.map(|(key, _)| key.escape_debug().to_string()));
    (!keys.is_empty()).then(|| format!("these keys of its configuration have no effect: {}", keys.join(", ")))
}

/// The details in the form that the model of Linux takes.
pub(super) fn read(json: &[u8]) -> Option<ImageDetails> {
    let mut details = ImageDetails::default();
    for Record { path, modified, extended, names, special } in
        serde_json::from_slice::<Vec<Record>>(json).ok()?
    {
        if let Some((device, attributes)) = special {
            let file =
                device.map_or(Some(SpecialFile::FIFO), |[major, minor]| SpecialFile::device(major, minor))?;
            details.special.insert(path.as_path().to_owned(), (file, attributes));
        }
        let extended = extended.into_iter().map(|(name, value)| (name.0, value.0)).collect();
        details.files.insert(path.as_path().to_owned(), FileDetails { modified, extended, names });
    }
    Some(details)
}

fn shown(path: &Path) -> String {
    format!("/{}", path.display().to_string().escape_debug())
}

fn note(text: &str, mut parts: Vec<String>) -> Option<String> {
    if parts.len() > NAMED_MAX {
        let more = parts.split_off(NAMED_MAX).len();
        parts.push(format!("and {more} more"));
    }
    (!parts.is_empty()).then(|| format!("{text}: {}", parts.join(", ")))
}
