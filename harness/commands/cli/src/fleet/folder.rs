//! The folder that machines share: the manifest, and one result file for each finished range of seeds.
//!
//! A result is written under a temporary name and then renamed, so it is there completely or not at all.

use std::fs;
use std::io::{self, ErrorKind, Write};
use std::ops::Range;
use std::path::{Component, Path, PathBuf};

use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use stormglass_explore::sweep::ABORT;
use stormglass_files::programs::SYSTEM;
use stormglass_plan::secrets;
use stormglass_report::Summary;
use tempfile::Builder;

use crate::fleet::inputs::Inputs;
use crate::fleet::planning::build_identity;
use crate::fleet::ranges::{disjoint, gaps};
use crate::fleet::{FleetError, Manifest, Task};

const MANIFEST: &str = "manifest.json";
/// Only for sweeps of real programs: their inputs, in the order of the manifest.
const INPUTS: &str = "inputs.json";
const RESULTS: &str = "results";

/// A folder with a sweep.
#[derive(Clone, Debug)]
pub struct Folder {
    path: PathBuf,
    manifest: Manifest,
}

/// The content of a result file.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
pub struct RangeResult {
    /// What the runs showed. It is equal wherever they ran.
    pub outcome: RangeOutcome,
    /// The machine that ran them.
    pub machine: String,
    /// How long it took, in milliseconds.
    pub millis: u64,
    /// When it was finished, in seconds since 1970.
    pub finished: u64,
}

/// What the runs of a range showed.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
pub struct RangeOutcome {
    /// The combined results.
    pub summary: Summary,
    /// A hash over the digests of all runs: two results of one range are equal only if every event was.
    pub digest: String,
}

impl Folder {
    /// Whether there is a sweep in this folder.
    #[must_use]
    pub fn exists(path: &Path) -> bool {
        path.join(MANIFEST).exists()
    }

    /// Creates the folder.
    ///
    /// # Errors
    /// If it has a sweep already, or cannot be written.
    pub fn create(path: &Path, manifest: &Manifest) -> Result<Folder, FleetError> {
        let mut folders = std::collections::BTreeSet::new();
        for name in manifest.sweeps.iter().map(|sweep| &sweep.request.scenario.name) {
            let mut parts = Path::new(name).components();
            if name.is_empty() || !parts.all(|part| matches!(part, Component::Normal(_))) {
                return Err(FleetError::new(format!(
                    "`{name}` cannot be the name of a folder; rename the scenario"
                )));
            }
            if !folders.insert(Path::new(name)) {
                return Err(FleetError::new(format!(
                    "two scenarios have the name `{name}`, and would share their results; rename one of them"
                )));
            }
            let results = path.join(RESULTS).join(name);
            if results.read_dir().is_ok_and(|mut files| files.next().is_some()) {
                return Err(FleetError::new(format!(
                    "`{}` has results of another sweep; name another folder to begin a new one",
                    results.display()
                )));
            }
        }
        let file = path.join(MANIFEST);
        write_new(&file, manifest).map_err(|error| FleetError::file(&file, "written", error))?;
        let folder = Folder::open(path)?;
        for planned in &manifest.sweeps {
            folder.create_subfolder(&Path::new(RESULTS).join(&planned.request.scenario.name))?;
        }
        Ok(folder)
    }

    /// Opens the folder.
    ///
    /// # Errors
    /// If it has no sweep, or one of another version.
    pub fn open(path: &Path) -> Result<Folder, FleetError> {
        let file = path.join(MANIFEST);
        let manifest = read(&file).map_err(|error| match error.kind() {
            ErrorKind::NotFound => {
                FleetError::new(format!("`{}` has no sweep; `fleet run` begins one", path.display()))
            }
            _ => FleetError::file(&file, "read", error),
        })?;
        // Schedulers may start workers in another working directory.
        let path = path.canonicalize().map_err(|error| FleetError::file(path, "opened", error))?;
        Ok(Folder { path, manifest })
    }

    /// The absolute path.
    #[must_use]
    pub fn path(&self) -> &Path {
        &self.path
    }

    /// What the sweep consists of.
    #[must_use]
    pub const fn manifest(&self) -> &Manifest {
        &self.manifest
    }

    /// Whether this program is the build that began the sweep. Another build can only read the results.
    ///
    /// # Errors
    /// If this program cannot read its own file.
    pub fn is_of_this_build(&self) -> Result<bool, FleetError> {
        Ok(self.manifest.build == build_identity()?)
    }

    /// Makes sure that this program is the build that began the sweep.
    ///
    /// # Errors
    /// If it is another one.
    pub fn check_build(&self) -> Result<(), FleetError> {
        let (began, this) = (&self.manifest.build, build_identity()?);
        if *began == this {
            return Ok(());
        }
        Err(FleetError::new(format!(
            "the sweep in `{}` belongs to build {began}, and this is build {this}: the same seeds may be other runs. Use the build \
             that began it, or begin a new sweep in another folder",
            self.path.display()
        )))
    }

    pub(crate) fn write_inputs(&self, inputs: &[Inputs]) -> Result<(), FleetError> {
        let file = self.path.join(INPUTS);
        match inputs.iter().all(Inputs::is_empty) {
            true => Ok(()),
            false => write_new(&file, &inputs).map_err(|error| FleetError::file(&file, "written", error)),
        }
    }

    /// The inputs with which the sweep with this index began.
    pub(crate) fn inputs(&self, sweep: usize) -> Result<Inputs, FleetError> {
        let file = self.path.join(INPUTS);
        match read::<Vec<Inputs>>(&file) {
            Ok(all) => Ok(all.into_iter().nth(sweep).unwrap_or_default()),
            Err(error) if error.kind() == ErrorKind::NotFound => Ok(Inputs::new()),
            Err(error) => Err(FleetError::file(&file, "read", error)),
        }
    }

    /// The tasks that are not finished, in order.
    ///
    /// # Errors
    /// If the results cannot be listed.
    pub fn unfinished(&self) -> Result<Vec<Task>, FleetError> {
        Ok(self.unfinished_tasks()?.collect())
    }

    /// As [`Folder::unfinished`], one task at a time: a sweep may have millions.
    ///
    /// # Errors
    /// If the results cannot be listed.
    pub fn unfinished_tasks(&self) -> Result<impl Iterator<Item = Task>, FleetError> {
        let sweeps = 0..self.manifest.sweeps.len();
        let finished = sweeps.map(|sweep| self.finished(sweep)).collect::<Result<Vec<_>, _>>()?;
        let tasks = self.manifest.tasks();
        Ok(tasks.filter(move |task| !gaps(&task.seeds, &finished[task.sweep]).is_empty()))
    }

    /// The seeds of a task that have no result yet.
    ///
    /// # Errors
    /// If the results cannot be listed.
    pub fn missing(&self, task: &Task) -> Result<Vec<Range<u64>>, FleetError> {
        Ok(gaps(&task.seeds, &self.finished(task.sweep)?))
    }

    /// The finished ranges of a sweep, in order and without overlaps.
    ///
    /// # Errors
    /// If the results cannot be listed.
    pub fn finished(&self, sweep: usize) -> Result<Vec<Range<u64>>, FleetError> {
        Ok(disjoint(self.files(sweep, ".json")?))
    }

    /// The ranges for which there were two different results.
    ///
    /// # Errors
    /// If the results cannot be listed.
    pub fn conflicts(&self, sweep: usize) -> Result<Vec<Range<u64>>, FleetError> {
        self.files(sweep, ".conflict.json")
    }

    /// The result of a range.
    ///
    /// # Errors
    /// If it cannot be read.
    pub fn result(&self, sweep: usize, seeds: &Range<u64>) -> Result<RangeResult, FleetError> {
        let file = self.file(sweep, seeds, ".json");
        let result = read_result(&file).and_then(|result| {
            match result.outcome.summary.kinds.iter().any(|kind| kind.seeds == 0 || kind.first.is_empty()) {
                true => Err(io::Error::other("a kind of failure has no seed")),
                false => Ok(result),
            }
        });
        result.map_err(|error| {
            FleetError::new(format!(
                "`{}` cannot be read: {error}; if it is damaged, remove it and type `fleet run` again",
                file.display()
            ))
        })
    }

    /// Publishes the result of a range. If there is one already, the range counts once.
    ///
    /// # Errors
    /// If it cannot be written, or if there is another result, which shows that runs depend on more than their seeds.
    pub fn publish(&self, sweep: usize, seeds: &Range<u64>, result: &RangeResult) -> Result<(), FleetError> {
        let file = self.file(sweep, seeds, ".json");
        let unwritten = |file: &Path, error| FleetError::file(file, "written", error);
        let mut result = result.clone();
        if self.manifest.sweeps[sweep].request.scenario.system == SYSTEM {
            withhold_texts(&mut result.outcome.summary);
        }
        let result = &without_secrets(&result).map_err(|error| unwritten(&file, error))?;
        match write_new(&file, result) {
            Err(error) if error.kind() == ErrorKind::AlreadyExists => {}
            written => return written.map_err(|error| unwritten(&file, error)),
        }
        let first = self.result(sweep, seeds)?;
        if first.outcome == result.outcome {
            return Ok(());
        }
        let conflict = self.file(sweep, seeds, ".conflict.json");
        match write_new(&conflict, result) {
            Err(error) if error.kind() != ErrorKind::AlreadyExists => Err(unwritten(&conflict, error)),
            _ => Err(FleetError::new(self.conflict(sweep, seeds))),
        }
    }

    /// The alarm about two different results of a range.
    #[must_use]
    pub fn conflict(&self, sweep: usize, seeds: &Range<u64>) -> String {
        format!(
            "{}, seeds {}..{}: two machines had different results, so runs depend on more than their seeds; compare `{}` with \
             the file beside it",
            self.manifest.sweeps[sweep].request.scenario.name,
            seeds.start,
            seeds.end,
            self.file(sweep, seeds, ".conflict.json").display()
        )
    }

    /// Creates a folder inside this one. It gets the same permissions, whatever the umask, so that the same users can write to it.
    pub(crate) fn create_subfolder(&self, relative: &Path) -> Result<PathBuf, FleetError> {
        let mut path = self.path.clone();
        for name in relative {
            path.push(name);
            match fs::create_dir(&path) {
                // Some shared file systems have fixed permissions, and refuse this.
                Ok(()) => drop(
                    fs::metadata(&self.path).and_then(|top| fs::set_permissions(&path, top.permissions())),
                ),
                Err(error) if error.kind() == ErrorKind::AlreadyExists => {}
                Err(error) => return Err(FleetError::file(&path, "created", error)),
            }
        }
        Ok(path)
    }

    fn results(&self, sweep: usize) -> PathBuf {
        self.path.join(RESULTS).join(&self.manifest.sweeps[sweep].request.scenario.name)
    }

    fn file(&self, sweep: usize, seeds: &Range<u64>, ending: &str) -> PathBuf {
        self.results(sweep).join(format!("{}-{}{ending}", seeds.start, seeds.end))
    }

    /// The ranges that have a file with this ending.
    fn files(&self, sweep: usize, ending: &str) -> Result<Vec<Range<u64>>, FleetError> {
        let folder = self.results(sweep);
        let unread = |error| FleetError::file(&folder, "read", error);
        let entries = match fs::read_dir(&folder) {
            Err(error) if error.kind() == ErrorKind::NotFound => return Ok(Vec::new()),
            entries => entries.map_err(unread)?,
        };
        let mut ranges = Vec::new();
        for entry in entries {
            let name = entry.map_err(unread)?.file_name();
            let range = name.to_str().and_then(|name| name.strip_suffix(ending)?.split_once('-'));
            if let Some((Ok(start), Ok(end))) = range.map(|(start, end)| (start.parse(), end.parse())) {
                ranges.push(start..end);
            }
        }
        Ok(ranges)
    }
}

/// A failure of real programs can quote them, so its checksum tells it from others. `fleet report` replays it for the text.
fn withhold_texts(summary: &mut Summary) {
    for kind in summary.kinds.iter_mut().filter(|it| it.signature.check != ABORT) {
        kind.signature.shape = secrets::checksum(&kind.signature.shape);
    }
    summary.kinds.sort_by(|one, other| one.signature.cmp(&other.signature));
    summary.totals.withhold_kinds();
    summary.totals.withhold_messages();
}

fn without_secrets(result: &RangeResult) -> io::Result<RangeResult> {
    let text = serde_json::to_string(result)?;
    match secrets::masked_document(&text) {
        masked if masked == text => Ok(result.clone()),
        masked => Ok(serde_json::from_str(&masked)?),
    }
}

fn read<T: DeserializeOwned>(file: &Path) -> io::Result<T> {
    Ok(serde_json::from_slice(&fs::read(file)?)?)
}

fn read_result(file: &Path) -> io::Result<RangeResult> {
    let mut result: RangeResult = read(file)?;
    if result.outcome.summary.needs_migration() {
        result.outcome.summary.migrate(&read::<serde_json::Value>(file)?["outcome"]["summary"]);
    }
    Ok(result)
}

/// Writes a file that must not exist yet, completely or not at all; creates missing folders.
fn write_new(file: &Path, content: &impl Serialize) -> io::Result<()> {
    let folder = file.parent().unwrap_or(Path::new(""));
    fs::create_dir_all(folder)?;
    let mut builder = Builder::new();
    builder.prefix(".stormglass-");
    // A temporary file is private by default. With this mode the umask decides, as for any other file.
    #[cfg(unix)]
    builder.permissions(<fs::Permissions as std::os::unix::fs::PermissionsExt>::from_mode(0o666));
    let mut new = builder.tempfile_in(folder)?;
    new.write_all(&serde_json::to_vec(content)?)?;
    new.as_file().sync_all()?;
    new.persist_noclobber(file).map(drop).map_err(|failed| match failed.error.kind() {
        ErrorKind::Unsupported | ErrorKind::PermissionDenied => io::Error::other(format!(
            "{}; the file system must support hard links, or renaming without replacing",
            failed.error
        )),
        _ => failed.error,
    })
}

#[cfg(test)]
pub(crate) mod tests {
    use super::*;
    use crate::fleet::manifest::tests::manifest;

    pub(crate) fn result(violated: u64) -> RangeResult {
        let summary = Summary { seeds: 10, violated, ..Summary::default() };
        let outcome = RangeOutcome { summary, digest: String::new() };
        RangeResult { outcome, machine: "n1".to_owned(), millis: 500, finished: 1 }
    }

    /// What has a result is not run again, and what two workers have finished counts once.
    #[test]
    fn the_folder_knows_what_is_missing() {
        let place = tempfile::tempdir().unwrap();
        let folder = Folder::create(place.path(), &manifest()).unwrap();
        let unfinished =
            || -> Vec<u64> { folder.unfinished().unwrap().iter().map(|task| task.index).collect() };
        assert_eq!(unfinished(), [0, 1, 2, 3, 4]);
        folder.publish(0, &(5..15), &result(0)).unwrap();
        folder.publish(0, &(5..15), &RangeResult { machine: "n2".to_owned(), ..result(0) }).unwrap();
        folder.publish(0, &(15..20), &result(0)).unwrap();
        assert_eq!(unfinished(), [1, 2, 3, 4]);
        assert_eq!(folder.missing(&folder.manifest().tasks().nth(1).unwrap()).unwrap(), [20..25]);
        // A worker that was killed while it wrote leaves a temporary file.
        fs::write(place.path().join("results/a/b/.stormglass-Xy"), "{").unwrap();
        assert_eq!(folder.finished(0).unwrap(), [5..15, 15..20]);
        assert_eq!(folder.result(0, &(5..15)).unwrap().machine, "n1");
    }

    #[test]
    fn two_different_results_of_a_range_are_an_alarm() {
        let place = tempfile::tempdir().unwrap();
        let folder = Folder::create(place.path(), &manifest()).unwrap();
        folder.publish(0, &(5..15), &result(0)).unwrap();
        for _ in 0..2 {
            let alarm = folder.publish(0, &(5..15), &result(1)).unwrap_err().to_string();
            assert!(alarm.starts_with("a/b, seeds 5..15: two machines had different results"), "{alarm}");
        }
        assert_eq!(folder.conflicts(0).unwrap(), [5..15]);
        assert_eq!(folder.finished(0).unwrap(), [5..15]);
        assert_eq!(folder.result(0, &(5..15)).unwrap().outcome.summary.violated, 0);
    }

    #[test]
    fn a_failure_without_a_seed_is_a_damaged_result() {
        let place = tempfile::tempdir().unwrap();
        let folder = Folder::create(place.path(), &manifest()).unwrap();
        let mut damaged = result(1);
        damaged.outcome.summary = Summary::of_abort(stormglass_core::random::Seed(5), "signal 6");
        damaged.outcome.summary.kinds[0].first.clear();
        folder.publish(0, &(5..6), &damaged).unwrap();
        assert!(folder.result(0, &(5..6)).unwrap_err().to_string().contains("has no seed"));
    }

    #[test]
    fn a_folder_has_one_sweep() {
        let place = tempfile::tempdir().unwrap();
        let folder = place.path().join("new/folder");
        assert!(Folder::open(&folder).unwrap_err().to_string().contains("has no sweep"));
        Folder::create(&folder, &manifest()).unwrap();
        assert!(Folder::create(&folder, &manifest()).unwrap_err().to_string().contains("cannot be written"));
        let build = Folder::open(&folder).unwrap().check_build().unwrap_err().to_string();
        assert!(build.contains("belongs to build 1, and this is build "), "{build}");
        let mut outside = manifest();
        outside.sweeps[0].request.scenario.name = "../a".to_owned();
        assert!(
            Folder::create(place.path(), &outside).unwrap_err().to_string().contains("rename the scenario")
        );
    }
}
