//! The real files that a run reads. A saved plan lists them, because it repeats only while they stay the same.

use std::collections::{BTreeMap, BTreeSet};
use std::fs::File;
use std::io::{self, Read};
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex, PoisonError};

use stormglass_files::programs::inputs::{INPUTS, PROCESSOR};
use stormglass_kernel::MonitoredRun;
use stormglass_plan::engine::Tracing;
use stormglass_plan::plan::Plan;

use super::launch::Launch;
use super::programs::{Programs, RealFiles};

/// A warning names at most this many files.
const NAMED_MAX: usize = 8;

/// The end of the reason of a run that has met a changed file. All later runs of this process that read it are undecided too.
pub const CHANGED: &str = "since an earlier run read it, so runs would not repeat; begin again";

/// The real files that any run of this process has read.
static READ: Mutex<BTreeSet<PathBuf>> = Mutex::new(BTreeSet::new());

pub(super) fn note(real: &Path) {
    READ.lock().unwrap_or_else(PoisonError::into_inner).insert(real.to_owned());
}

/// Adds the real files that runs of this process have read, each with its size and checksum.
pub fn add_files_read(files: &mut BTreeMap<String, String>) {
    let read = READ.lock().unwrap_or_else(PoisonError::into_inner).clone();
    for path in read.iter().filter_map(|path| path.to_str()) {
        files.entry(path.to_owned()).or_insert_with(|| checksum(path.as_ref()).unwrap_or_default());
    }
}

/// Whether one of these files differs now.
#[must_use]
pub fn have_files_changed(files: &BTreeMap<String, String>) -> bool {
    files.iter().any(|(path, then)| checksum(path.as_ref()).unwrap_or_default() != *then)
}

/// Runs the plan, and adds the files that it has read to its `params`.
pub(super) fn record(mut programs: Programs, plan: &mut Plan) {
    let named: RealFiles = launches(&programs).flat_map(Launch::named_files).collect();
    let opened = Arc::new(Mutex::new(named));
    programs.opened = Some(opened.clone());
    drop(MonitoredRun::new(&programs, &Arc::new(plan.clone()), Tracing::Off).finish());
    let opened = opened.lock().unwrap_or_else(PoisonError::into_inner);
    let images = images(&programs);
    let is_of_image = |real: &Path| {
        launches(&programs).filter_map(|it| it.container.image()).any(|it| real.starts_with(&it.files.root))
    };
    let inputs = opened
        .iter()
        .filter(|(_, real)| !is_of_image(real))
        .filter_map(|(path, real)| Some((path.clone(), fingerprint(real, &programs).ok()?.into())));
    let inputs = inputs.chain([(PROCESSOR.to_owned(), stormglass_linux::real_processor().into())]);
    let inputs = inputs.chain(images.into_iter().map(|(key, digest)| (key, digest.into())));
    plan.params.insert(INPUTS.to_owned(), toml::Value::Table(inputs.collect()));
}

/// A warning that names the inputs of a plan that differ on this computer; `None` if all are equal.
pub(super) fn differences(programs: &Programs, plan: &Plan) -> Option<String> {
    let (mut differences, images) = (Vec::new(), images(programs));
    for (path, recorded) in plan.params.get(INPUTS)?.as_table()? {
        if path == PROCESSOR {
            let (then, now) = (recorded.as_str().unwrap_or_default(), stormglass_linux::real_processor());
            differences.extend((then != now).then(|| format!("the processor was {then}, and now is {now}")));
            continue;
        }
        if let Some(now) = images.get(path) {
            let then = recorded.as_str().unwrap_or_default();
            differences.extend((then != now).then(|| format!("{path} was {then}, and now is {now}")));
            continue;
        }
        // Groups can see different files at one path.
        let mut candidates: Vec<PathBuf> = launches(programs).map(|launch| launch.real(path)).collect();
        candidates.sort();
        candidates.dedup();
        let found: Vec<_> =
            candidates.iter().filter_map(|real| Some((real, fingerprint(real, programs).ok()?))).collect();
        let recorded = recorded.as_str().unwrap_or_default();
        match found.first() {
            None => differences.push(format!("{path} is missing")),
            Some(_) if found.iter().any(|(_, now)| now == recorded) => {}
            Some((real, now)) => {
                differences.push(format!("{} had {recorded}, and now has {now}", real.display()));
            }
        }
    }
    if differences.len() > NAMED_MAX {
        let more = differences.split_off(NAMED_MAX).len();
        differences.push(format!("and {more} more"));
    }
    let heading = "the plan was saved with other inputs, so this run can differ from the saved one:";
    (!differences.is_empty()).then(|| format!("{heading}\n  {}", differences.join("\n  ")))
}

/// The digest of each image, by its key among the inputs.
pub(super) fn images(programs: &Programs) -> BTreeMap<String, String> {
    let images = launches(programs).filter_map(|launch| launch.container.image.as_ref());
    images.map(|(name, image)| (format!("the image {name}"), image.digest.clone())).collect()
}

fn launches(programs: &Programs) -> impl Iterator<Item = &Launch> {
    let of_client = programs.client.as_ref().and_then(|client| client.launch());
    programs
        .groups
        .iter()
        .flat_map(|group| &group.versions)
        .map(|version| &version.launch)
        .chain(of_client)
        .chain(programs.checker.as_deref())
}

/// The size and checksum of an ordinary file: `1024 bytes, CRC-32 0a1b2c3d`. For a folder, those of its names.
fn fingerprint(path: &Path, programs: &Programs) -> io::Result<String> {
    if path.is_dir() {
        let names = programs.listings.of(path);
        let checksum = crc32fast::hash(names.join("/".as_ref()).as_encoded_bytes());
        return Ok(format!("{} names, CRC-32 {checksum:08x}", names.len()));
    }
    checksum(path)
}

fn checksum(path: &Path) -> io::Result<String> {
    if !path.is_file() {
        return Err(io::ErrorKind::NotFound.into());
    }
    let (mut file, mut hasher) = (File::open(path)?, crc32fast::Hasher::new());
    let (mut buffer, mut size) = (vec![0; 1 << 16], 0);
    loop {
        match file.read(&mut buffer)? {
            0 => return Ok(format!("{size} bytes, CRC-32 {:08x}", hasher.finalize())),
            count => {
                hasher.update(&buffer[..count]);
                size += count;
            }
        }
    }
}
