//! Has the secrets in the real files of a scenario masked.
//!
//! A mounted folder can be a whole repository, so its files count only when a program reads them.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex, PoisonError};

use stormglass_plan::secrets;
use toml::{Table, Value};

use super::public::Public;
use super::{configuration, dotenv, secrecy};
use crate::programs::inputs::INPUTS;

/// A larger file is data.
const LARGEST_FILE: u64 = 1 << 20;

/// The folders that the scenarios of this process mount, each with the words of its scenario. Like the list of secrets, it only grows.
static FOLDERS: Mutex<BTreeMap<PathBuf, Arc<Public>>> = Mutex::new(BTreeMap::new());

/// Masks the secrets in a file that a program has opened, if it is in a mounted folder.
pub fn note_read(real: &Path) {
    let folders = FOLDERS.lock().unwrap_or_else(PoisonError::into_inner);
    let Some(real) = (!folders.is_empty()).then(|| real.canonicalize().ok()).flatten() else { return };
    if let Some((folder, public)) = real.ancestors().find_map(|it| folders.get_key_value(it)) {
        register_file(&real, folder, public);
    }
}

pub(super) fn register(params: &Table, secret_files: &[String], public: &Arc<Public>) {
    for text in secret_files.iter().filter_map(|path| text_of(path.as_ref())) {
        secrets::add(text.lines().flat_map(|line| secrecy::secrets_of_declared(line, public)));
        secrets::add(configuration::secrets_in(&text, public));
    }
    let mounts = programs(params).flat_map(|it| entries(it.get("volumes")).chain(entries(it.get("files"))));
    let paths = mounts.filter_map(|(_, mount)| Path::new(mount.get("from")?.as_str()?).canonicalize().ok());
    for path in std::collections::BTreeSet::from_iter(paths) {
        match path.is_dir() {
            true => _ = FOLDERS.lock().unwrap_or_else(PoisonError::into_inner).insert(path, public.clone()),
            false => register_file(&path, &path, public),
        }
    }
}

/// `mount` is the file itself, or a folder around it.
fn register_file(path: &Path, mount: &Path, public: &Public) {
    let own = mount.parent().and_then(|outside| path.strip_prefix(outside).ok()).unwrap_or(path);
    let text = configuration::can_have_settings(own).then(|| text_of(path)).flatten();
    if let Some(text) = text.filter(|it| !it.starts_with("#!")) {
        secrets::add(configuration::secrets_in(&text, public));
    }
}

fn text_of(path: &Path) -> Option<String> {
    let bytes = dotenv::bytes_up_to(path, LARGEST_FILE).ok().filter(|it| !it.contains(&0))?;
    Some(dotenv::decoded("", &bytes).text)
}

/// The size and the checksum of a file would let a reader guess the password in it.
pub(super) fn remove_checksums(params: &mut Table, secret_files: &[String]) {
    let volumes = programs(params).flat_map(|group| entries(group.get("volumes")));
    let is_secret =
        |volume: &Value| secret_files.iter().any(|it| volume.get("from").and_then(Value::as_str) == Some(it));
    let paths = Vec::from_iter(volumes.filter(|(_, volume)| is_secret(volume)).map(|(path, _)| path.clone()));
    if let Some(Value::Table(inputs)) = params.get_mut(INPUTS) {
        inputs.retain(|input, _| paths.iter().all(|path| path != input));
    }
}

fn entries(table: Option<&Value>) -> impl Iterator<Item = (&String, &Value)> {
    table.and_then(Value::as_table).into_iter().flatten()
}

fn programs(params: &Table) -> impl Iterator<Item = &Value> {
    let others = ["client", "script", "checker"].into_iter().filter_map(|key| params.get(key));
    entries(params.get("program")).map(|(_, group)| group).chain(others)
}
