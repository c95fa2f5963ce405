//! The real files that a run reads. A saved plan lists them, because it repeats only while they stay the same.

use std::io;
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex, PoisonError};

use stormglass_files::programs::inputs::{INPUTS, PROCESSOR};
use stormglass_files::variables;
use stormglass_kernel::MonitoredRun;
use stormglass_linux::EndlessTurns;
use stormglass_plan::engine::Tracing;
use stormglass_plan::plan::Plan;

use super::programs::Programs;
use crate::system::host::files_read::checksum;
use crate::system::settings::launch::Launch;
use crate::system::settings::system::SystemSettings;
use crate::system::settings::test::TEST_PROGRAM;
use crate::system::software::lookup::RealFiles;

/// A warning names at most this many files.
const NAMED_MAX: usize = 8;

/// Runs the plan, and adds the files that it has read to its `params`.
pub(crate) fn record(mut programs: Programs, plan: &mut Plan) {
    let settings = programs.settings.clone();
    let named: RealFiles = settings.launches().flat_map(Launch::named_files).collect();
    let opened = Arc::new(Mutex::new(named));
    programs.opened = Some(opened.clone());
    EndlessTurns::settle(|| {
        drop(MonitoredRun::new(&programs, &Arc::new(plan.clone()), Tracing::Off).finish());
    });
    let opened = opened.lock().unwrap_or_else(PoisonError::into_inner);
    let images = settings.images();
    let is_of_image = |real: &Path| {
        settings.launches().filter_map(|it| it.container.image()).any(|it| real.starts_with(&it.files.root))
    };
    let inputs = opened
        .iter()
        // Each build changes the executable of a test.
        .filter(|(path, real)| !is_of_image(real) && *path != TEST_PROGRAM)
        .filter_map(|(path, real)| Some((path.clone(), fingerprint(real, &settings).ok()?.into())));
    let inputs = inputs.chain([(PROCESSOR.to_owned(), stormglass_linux::real_processor().into())]);
    let inputs = inputs.chain(images.into_iter().map(|(key, digest)| (key, digest.into())));
    plan.params.insert(INPUTS.to_owned(), toml::Value::Table(inputs.collect()));
}

/// A warning that names the inputs of a plan that differ on this computer; `None` if all are equal.
pub(super) fn differences(settings: &SystemSettings, plan: &Plan) -> Option<String> {
    let (mut differences, images) = (variables::differences(&plan.params), settings.images());
    for (path, recorded) in plan.params.get(INPUTS).and_then(toml::Value::as_table).into_iter().flatten() {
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
        let mut candidates: Vec<PathBuf> = settings.launches().map(|launch| launch.real(path)).collect();
        candidates.sort();
        candidates.dedup();
        let found: Vec<_> =
            candidates.iter().filter_map(|real| Some((real, fingerprint(real, settings).ok()?))).collect();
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

/// The size and checksum of an ordinary file: `1024 bytes, CRC-32 0a1b2c3d`. For a folder, those of its names.
fn fingerprint(path: &Path, settings: &SystemSettings) -> io::Result<String> {
    if path.is_dir() {
        let (names, checksum) = (settings.listings.of(path), settings.listings.checksum(path));
        return Ok(format!("{} names, CRC-32 {checksum:08x}", names.len()));
    }
    checksum(path)
}
