//! The file from which a hunt continues.

use std::collections::BTreeMap;
use std::fs::File;
use std::io::ErrorKind;
use std::path::{Path, PathBuf};

use serde::{Deserialize, Serialize};
use stormglass_core::random::{Seed, mix};
use stormglass_explore::Case;
use stormglass_explore::Report;
use stormglass_explore::real_files::RealFiles;
use stormglass_files::programs::SYSTEM;
use stormglass_files::variables;
use stormglass_plan::scenario::Scenario;
use stormglass_plan::secrets;
use stormglass_report::totals::Totals;
use stormglass_report::{Summary, Tally};
use stormglass_runner::invocation::failures_folder;

use super::causes::{Cause, Find};
use crate::exit::UsageError;
use crate::files;

const FORMAT: u32 = 2;
const FILE: &str = "hunt.json";

#[derive(Clone, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub(super) struct Record {
    format: u32,
    /// The checksum of the scenario.
    scenario: String,
    /// The checksum of the code under test.
    code: String,
    /// The checksums of the real files that any of its runs has read.
    #[serde(default)]
    files: BTreeMap<String, String>,
    pub(super) next_seed: u64,
    /// Whether its summary has the cells of a stack.
    #[serde(default)]
    pub(super) has_cells: bool,
    /// The time that all parts of the hunt have taken.
    pub(super) millis: u64,
    pub(super) summary: Summary,
    pub(super) causes: Vec<Cause>,
    /// The failures that have no cause yet, in the order of their seeds.
    pub(super) waiting: Vec<Find>,
}

/// A changed scenario gets another folder.
pub(super) fn usual_folder(scenario: &Scenario) -> PathBuf {
    let folder = |checksum| {
        failures_folder().with_file_name("hunts").join(format!("{}-{checksum}", files::stem(&scenario.name)))
    };
    former_checksums(scenario)
        .map(folder)
        .into_iter()
        .find(|it| it.exists())
        .unwrap_or_else(|| folder(checksum(scenario)))
}

/// It does not depend on secrets, which could be guessed from it.
fn checksum(scenario: &Scenario) -> String {
    checksum_as_written(&variables::concealed(scenario))
}

/// The checksums in the hunts of b1654621, and of 654261e6, whose scenarios had only the values of their variables.
fn former_checksums(scenario: &Scenario) -> [String; 2] {
    let mut with_values = scenario.clone();
    if with_values.params.contains_key("program") {
        with_values.params.remove(variables::KEY);
    }
    [variables::concealed(scenario), with_values]
        .map(|it| checksum_as_written(&stormglass_files::migrate::packed(it)))
}

fn checksum_as_written(scenario: &Scenario) -> String {
    checksum_of(&stormglass_files::scenario_text::write(scenario).unwrap_or_else(|_| format!("{scenario:?}")))
}

fn checksum_of(text: &str) -> String {
    format!("{:06x}", text.bytes().fold(0, |hash, byte| mix(hash, byte.into())) >> 40)
}

impl Record {
    /// The record in a folder, or a new one. No other hunt can use the folder while the returned file is open.
    pub(super) fn open(folder: &Path, scenario: &Scenario) -> Result<(Record, File), UsageError> {
        let (file, lock) = (folder.join(FILE), folder.join("lock"));
        let refused =
            |why: &str| UsageError::new(format!("`{}` {why}; choose another `--output`", file.display()));
        let created = std::fs::create_dir_all(folder).and_then(|()| File::create(&lock));
        let lock = created.map_err(|error| files::not_written(&lock, &error))?;
        if matches!(lock.try_lock(), Err(std::fs::TryLockError::WouldBlock)) {
            return Err(refused("belongs to a hunt that is running"));
        }
        let record = match std::fs::read(&file) {
            Ok(bytes) => {
                let text = stormglass_files::text::decode(bytes)
                    .map_err(|error| refused(&format!("cannot be read: {error}")))?;
                Record::read(&text).map_err(|error| refused(&format!("is no record of a hunt: {error}")))?
            }
            Err(error) if error.kind() == ErrorKind::NotFound => Record {
                format: FORMAT,
                scenario: checksum(scenario),
                code: String::new(),
                files: BTreeMap::new(),
                next_seed: scenario.seed_range().start,
                has_cells: false,
                millis: 0,
                summary: Summary::default(),
                causes: Vec::new(),
                waiting: Vec::new(),
            },
            Err(error) => return Err(refused(&format!("cannot be read: {error}"))),
        };
        match () {
            () if record.format != FORMAT => Err(refused("was written by a newer release")),
            () if record.scenario != checksum(scenario)
                && !former_checksums(scenario).contains(&record.scenario) =>
            {
                Err(refused("belongs to another scenario, or to other values"))
            }
            () => Ok((record, lock)),
        }
    }

    fn read(text: &str) -> serde_json::Result<Record> {
        let mut record: Record = serde_json::from_str(text)?;
        if record.format == 1 {
            record.summary.migrate(&serde_json::from_str::<serde_json::Value>(text)?["summary"]);
            record.format = FORMAT;
        }
        Ok(record)
    }

    /// Runs that have passed say nothing about other code. That is this program, and the real files that they have read.
    pub(super) fn begin_again_if_changed(
        &mut self,
        case: &Case,
        scenario: &Scenario,
        real_files: Option<&dyn RealFiles>,
    ) -> bool {
        let (own, first) =
            (std::env::current_exe().and_then(std::fs::metadata).ok(), scenario.seed_range().start);
        let own = own.map(|about| (about.len(), about.modified().ok()));
        let code = checksum_of(&format!("{own:?} {:?}", case.file(Seed(first)).ok()));
        let old = std::mem::replace(&mut self.code, code);
        let has_changed =
            old != self.code && !old.is_empty() || real_files.is_some_and(|it| it.have_changed(&self.files));
        if has_changed {
            self.files.clear();
            self.has_cells = false;
            (self.next_seed, self.millis, self.summary, self.waiting) =
                (first, 0, Summary::default(), Vec::new());
        }
        has_changed
    }

    /// Saves it without what real programs have printed or answered.
    pub(super) fn save(&mut self, folder: &Path, scenario: &Scenario) -> Result<(), UsageError> {
        let mut stored = self.clone();
        if scenario.system == SYSTEM {
            // New failures must join those that an earlier part of the hunt has stored.
            self.summary.totals.withhold_kinds();
            stored.summary.totals.clone_from(&self.summary.totals);
            stored.summary.totals.withhold_messages();
            stored.causes.iter_mut().for_each(Cause::withhold);
            stored.waiting.iter_mut().for_each(Find::withhold);
        }
        let (file, text) = (folder.join(FILE), serde_json::to_string(&stored).expect("all keys are text"));
        files::replace_quickly(&file, &secrets::masked_document(&text))
            .map_err(|error| files::not_written(&file, &error))
    }

    /// Notes the files that runs have read, except secrets, which could be guessed from their checksums.
    pub(super) fn add_files(&mut self, real_files: &dyn RealFiles, scenario: &Scenario) {
        real_files.add_read(&mut self.files);
        for secret in
            variables::secret_files(&scenario.params).iter().filter_map(|it| std::fs::canonicalize(it).ok())
        {
            self.files.retain(|path, _| !std::fs::canonicalize(path).is_ok_and(|it| it == secret));
        }
    }

    pub(super) fn add_cells(&mut self, reports: &[Report]) {
        self.has_cells = true;
        self.waiting.extend(reports.iter().filter_map(Find::of));
        reports.iter().for_each(|report| self.summary.totals.merge(Totals::of(report)));
    }

    /// The counts of all runs, without their failures.
    pub(super) fn tally(&self) -> Tally {
        let Summary { seeds, operations, faults, effects, figures, totals, .. } = self.summary.clone();
        Tally {
            runs: seeds,
            alerts_checked: totals.alerts_checked,
            operations,
            faults,
            effects,
            figures,
            totals,
            ..Tally::default()
        }
    }
}
