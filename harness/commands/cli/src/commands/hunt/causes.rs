//! Groups the failures of a hunt by their causes, and minimizes one of each.
//!
//! A *symptom* is the identity of a failure. For programs, it also has the line of their log that best explains it. A *cause* is a
//! symptom with the sorts of faults that its minimized plan needs. A failure joins a cause if it has that symptom, all of those sorts,
//! and the same need for power losses, disk errors and a harsh disk. So two bugs with
//! one symptom and the same faults are one cause until the first is fixed, and a bug with two symptoms is two.

use std::collections::BTreeSet;
use std::fmt;
use std::path::Path;
use std::sync::atomic::{AtomicBool, Ordering};

use serde::{Deserialize, Serialize};
use stormglass_core::random::Seed;
use stormglass_core::verdict::Verdict;
use stormglass_explore::identity::Identity;
use stormglass_explore::report::ALERTS;
use stormglass_explore::shrink::{Effort, EndReason, Options};
use stormglass_explore::{Case, Report, audited, log_lines};
use stormglass_plan::diagnosis::{Diagnosis, Needs};
use stormglass_plan::hazard::Hazard;
use stormglass_plan::kind::{Family, Kind};
use stormglass_plan::scenario::Expect;
use stormglass_report::{Failure, failure_page};
use stormglass_runner::minimizing::check_to_minimize;
use stormglass_runner::single_run::SingleRun;

use crate::app::App;
use crate::exit::UsageError;
use crate::library::Loaded;
use crate::output::{count, notice};
use crate::{plan_file, progress};

/// Further failures with the same symptom join the last of this many causes.
const CAUSES_PER_SYMPTOM: usize = 3;

/// A seed that has failed, or is undecided.
#[derive(Clone, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub(super) struct Find {
    seed: Seed,
    pub(super) is_violation: bool,
    /// The check for which it can be minimized.
    check: Option<String>,
    /// Describes the symptom. It alone identifies an undecided run, and a wrong history.
    symptom: String,
    #[serde(default)]
    identity: Option<Identity>,
    /// The sorts of its faults. For the first failure of a cause, those of its minimized plan.
    faults: BTreeSet<String>,
    /// For the first failure of a cause, the needs are those of its minimized plan if it needs less.
    #[serde(default)]
    diagnosis: Option<Diagnosis>,
    /// Whether its texts were left out of the record, so that its seed must run again.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    is_withheld: bool,
}

#[derive(Clone, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub(super) struct Cause {
    pub(super) first: Find,
    /// The number of its failures.
    seeds: u64,
    /// Whether no minimizing is left to do.
    is_finished: bool,
    /// Whether the folder has its plan.
    has_plan: bool,
    pub(super) page: String,
    /// What its failures seemed to need until they were minimized. Further ones with these needs are not minimized again.
    #[serde(default)]
    apparent_needs: BTreeSet<BTreeSet<Hazard>>,
}

impl Find {
    /// `None` if the run has passed.
    pub(super) fn of(report: &Report) -> Option<Find> {
        let (symptom, identity) = match &report.verdict {
            Verdict::Ok => return None,
            Verdict::Unknown(undecided) => (format!("{} could not decide", undecided.check), None),
            // Any operation can show that a history is wrong.
            Verdict::Violated(it) if !it.operations.is_empty() => (it.check.clone(), None),
            Verdict::Violated(it) => {
                let identity = Identity::of(it);
                let (text, line) = (identity.to_string(), it.details.clone().log_line);
                let words = line.map(|line| format!(" ({})", log_lines::stable_words(&line)));
                let words = words.filter(|words| !text.ends_with(words)).unwrap_or_default();
                (text + &words, Some(identity))
            }
        };
        let check =
            check_to_minimize(report, &Expect::Ok).filter(|&check| check != ALERTS).map(str::to_owned);
        let is_violation = report.verdict.violation().is_some();
        Some(Find {
            seed: report.seed,
            is_violation,
            check,
            symptom,
            identity,
            faults: sorts(report),
            diagnosis: report.diagnosis.clone(),
            is_withheld: false,
        })
    }

    /// Removes the texts that can quote a program.
    pub(super) fn withhold(&mut self) {
        if let Some(identity) = self.identity.take() {
            self.symptom = identity.stored().check;
        }
        if let Some(diagnosis) = &mut self.diagnosis {
            (diagnosis.known, diagnosis.translated) = (Vec::new(), Vec::new());
        }
        self.is_withheld = self.is_violation;
    }

    /// What it needs beyond everyday faults, if that is known.
    fn hazards(&self) -> Option<BTreeSet<Hazard>> {
        self.diagnosis.as_ref().map(|it| unusual(&it.needs))
    }

    fn has_needs_of(&self, other: &Find) -> bool {
        self.hazards().zip(other.hazards()).is_none_or(|(own, other)| own == other)
    }

    fn has_symptom_of(&self, other: &Find) -> bool {
        (&self.identity, &self.symptom) == (&other.identity, &other.symptom)
    }
}

fn unusual(needs: &Needs) -> BTreeSet<Hazard> {
    needs.hazards.iter().copied().filter(|it| *it != Hazard::EverydayFaults).collect()
}

fn sorts(report: &Report) -> BTreeSet<String> {
    let sort = |kind: &Kind| match (kind, kind.family()) {
        (Kind::Preempt, _) => "preemption",
        (Kind::ShortIo, _) => "short calls",
        (Kind::BadLookups, _) => "bad lookups",
        (Kind::Pause | Kind::Slow, _) => "a slow node",
        (Kind::SlowDisk | Kind::StallDisk | Kind::ReorderSyncs, _) => "a slow disk",
        (Kind::RegionOutage | Kind::ZoneOutage, _) | (_, Family::Process) => "a crash",
        (_, Family::Disk) => "a bad disk",
        (_, Family::Network | Family::Region) => "a bad network",
        (_, Family::Clock) => "a wrong clock",
        (_, Family::Load) => "a fault of clients",
    };
    report.effects.keys().map(|kind| sort(kind).to_owned()).collect()
}

impl Cause {
    /// Removes the texts that can quote a program. The next part of the hunt gets them from a replay.
    pub(super) fn withhold(&mut self) {
        self.first.withhold();
        self.page.clear();
    }

    fn has_absorbed(&self, find: &Find) -> bool {
        find.hazards().is_some_and(|hazards| self.apparent_needs.contains(&hazards))
    }

    /// The code has changed, and its first run now fails like this. An edit can move or replace the failure, and older releases stored no identity.
    fn renew(&mut self, now: Find) {
        self.seeds = 1;
        if now.is_violation && !now.has_symptom_of(&self.first) {
            self.first =
                Find { seed: self.first.seed, faults: std::mem::take(&mut self.first.faults), ..now };
            (self.is_finished, self.page) = (false, String::new());
        }
    }
}

/// `linearizable; with a crash, a slow disk; 3 seeds, first 17`.
impl fmt::Display for Cause {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Find { seed, symptom, faults, .. } = &self.first;
        let needs = match Vec::from_iter(faults.iter().map(String::as_str)) {
            _ if !self.is_finished => "; not minimized yet".to_owned(),
            _ if !self.has_plan => String::new(),
            sorts if sorts.is_empty() => "; needs no fault".to_owned(),
            sorts => format!("; with {}", sorts.join(", ")),
        };
        let hazards = self.first.diagnosis.as_ref().map(|it| &it.needs).filter(|it| !unusual(it).is_empty());
        let hazards = hazards.map(|it| format!("; needs {}", it.classes())).unwrap_or_default();
        write!(f, "{symptom}{needs}{hazards}; {}, first {seed}", count(self.seeds as usize, "seed"))
    }
}

/// Finds the causes of failures.
pub(super) struct Explainer<'e> {
    pub(super) app: &'e App,
    pub(super) loaded: &'e Loaded,
    pub(super) case: &'e Case,
    pub(super) folder: &'e Path,
    pub(super) effort: Effort,
    pub(super) jobs: usize,
    /// Ends minimizing.
    pub(super) stop: &'e AtomicBool,
}

impl Explainer<'_> {
    /// Continues minimizing the causes of an earlier part of the hunt. If the code has changed, only those stay that still fail.
    pub(super) fn review(&self, causes: &mut Vec<Cause>, has_changed: bool) -> Result<(), UsageError> {
        for mut cause in std::mem::take(causes) {
            let name = self.file(&cause.first).display().to_string();
            let saved = plan_file::open(&name)?.filter(|_| cause.has_plan);
            let saved =
                saved.map(|source| SingleRun::saved(self.app.console(), &name, &source)).transpose()?;
            let case = saved.as_ref().map_or(self.case, |saved| &saved.case);
            self.restore(&mut cause.first)?;
            if has_changed {
                let again = Find::of(&self.run(case, cause.first.seed)?);
                // A minimized plan loses its failure more easily than its seed does.
                let of_seed = if saved.is_some() {
                    Find::of(&self.run(self.case, cause.first.seed)?)
                } else {
                    again.clone()
                };
                let Some(again) = again else {
                    match of_seed {
                        Some(find) => _ = self.add(&find, causes)?,
                        None => notice(&format!("passes now, and is no longer listed: {cause}")),
                    }
                    continue;
                };
                // Further failures have the log line of a whole run, which can differ from that of the minimized one.
                let now = of_seed.filter(|it| (&it.check, &it.identity) == (&again.check, &again.identity));
                cause.renew(now.unwrap_or(again));
            }
            if !cause.is_finished {
                self.minimize(case, &mut cause)?;
            }
            if cause.page.is_empty() {
                cause.page = self.replayed_page(case, &cause.first, saved.is_some())?;
            }
            causes.push(cause);
        }
        Ok(())
    }

    /// Gives a failure the texts back that were withheld from the record.
    pub(super) fn restore(&self, find: &mut Find) -> Result<(), UsageError> {
        if !std::mem::take(&mut find.is_withheld) {
            return Ok(());
        }
        let mut report = self.run(self.case, find.seed)?;
        self.case.diagnose(&mut report);
        if let Some(again) = Find::of(&report).filter(|it| it.check == find.check) {
            (find.symptom, find.identity) = (again.symptom, again.identity);
            if let Some((own, again)) = find.diagnosis.as_mut().zip(again.diagnosis) {
                (own.known, own.translated) = (again.known, again.translated);
            }
        }
        Ok(())
    }

    /// The page of a failure from a new run. `is_saved` says that the case is that of its minimized plan.
    fn replayed_page(&self, case: &Case, find: &Find, is_saved: bool) -> Result<String, UsageError> {
        let mut report = self.run(case, find.seed)?;
        report.diagnosis = find.diagnosis.clone().or(report.diagnosis);
        case.diagnose(&mut report);
        let of_file =
            |command| is_saved.then(|| self.app.console().caller.line_for(command, &self.file(find)));
        let of_seed = || self.app.line(&format!("replay {} --seed {}", self.loaded.called, find.seed));
        let (replay, keep) = (of_file("replay").unwrap_or_else(of_seed), of_file("keep"));
        Ok(failure_page(&Failure {
            keep: keep.as_deref(),
            ..Failure::new(&self.loaded.scenario, &report, &replay)
        }))
    }

    /// Counts a failure for its cause. Returns the cause if it is new.
    pub(super) fn add<'c>(
        &self,
        find: &Find,
        causes: &'c mut Vec<Cause>,
    ) -> Result<Option<&'c Cause>, UsageError> {
        let mut similar: Vec<&mut Cause> = causes
            .iter_mut()
            .filter(|it| {
                it.first.has_symptom_of(find) && (it.first.has_needs_of(find) || it.has_absorbed(find))
            })
            .collect();
        let explains =
            |it: &&mut Cause| !it.is_finished || !it.has_plan || it.first.faults.is_subset(&find.faults);
        let known = similar
            .iter()
            .position(explains)
            .or((similar.len() >= CAUSES_PER_SYMPTOM).then(|| similar.len() - 1));
        if let Some(index) = known {
            similar[index].seeds += u64::from(similar[index].first.seed != find.seed);
            return Ok(None);
        }
        let mut cause = Cause {
            first: find.clone(),
            seeds: 1,
            is_finished: false,
            has_plan: false,
            page: String::new(),
            apparent_needs: find.hazards().into_iter().collect(),
        };
        // Minimizing can take minutes.
        notice(&format!("seed {}: {}", find.seed, find.symptom));
        self.minimize(self.case, &mut cause)?;
        // An earlier plan with more sorts of faults has only been minimized less.
        let is_same = |old: &mut Cause| {
            cause.has_plan
                && old.first.has_symptom_of(find)
                && old.first.has_needs_of(&cause.first)
                && cause.first.faults.is_subset(&old.first.faults)
        };
        let same: Vec<Cause> = causes.extract_if(.., is_same).collect();
        for old in &same {
            cause.seeds += old.seeds;
            cause.apparent_needs.extend(old.apparent_needs.iter().cloned());
        }
        causes.push(cause);
        Ok(causes.last().filter(|_| same.is_empty()))
    }

    /// Minimizes the first failure of a cause in the time that is left, and gives it a page.
    fn minimize(&self, case: &Case, cause: &mut Cause) -> Result<(), UsageError> {
        let (seed, scenario, file) = (cause.first.seed, &self.loaded.scenario, self.file(&cause.first));
        let options = Options { effort: self.effort, jobs: self.jobs, stop: self.stop, watch: &|_| () };
        let has_time = !self.stop.load(Ordering::Relaxed);
        let shrink = |check| {
            progress::during(&format!("minimizing seed {seed}"), || case.shrink(seed, check, &options, None))
        };
        let check = cause.first.check.as_deref().filter(|_| case.repeats());
        let Some(minimized) = check.filter(|_| has_time).and_then(|check| shrink(check).ok().flatten())
        else {
            cause.is_finished = has_time || check.is_none();
            if cause.page.is_empty() {
                cause.page = self.replayed_page(case, &cause.first, cause.has_plan && file.exists())?;
            }
            return Ok(());
        };
        let title =
            format!("# Minimized from {}, seed {seed}: {}: ", scenario.name, minimized.signature.check);
        plan_file::save(&file, &plan_file::minimized(self.case, &title, seed, &minimized))?;
        let [replay, keep] =
            ["replay", "keep"].map(|command| self.app.console().caller.line_for(command, &file));
        let mut first = Report { seed, ..minimized.report.clone() };
        if let Some(found) = &mut cause.first.diagnosis {
            let small = first.diagnosis.clone().map(|it| it.needs);
            if let Some(small) = small.filter(|it| unusual(it).is_subset(&unusual(&found.needs))) {
                found.needs = small;
            }
            first.diagnosis = Some(found.clone());
        }
        let failure = Failure::new(scenario, &first, &replay);
        cause.page = failure_page(&Failure { minimized: Some(&minimized), keep: Some(&keep), ..failure });
        (cause.is_finished, cause.has_plan) = (minimized.ended != EndReason::Stopped, true);
        cause.first.faults = sorts(&minimized.report);
        Ok(())
    }

    fn run(&self, case: &Case, seed: Seed) -> Result<Report, UsageError> {
        audited(case, seed).map_err(|problem| self.loaded.error(&problem))
    }

    fn file(&self, find: &Find) -> std::path::PathBuf {
        self.folder.join(format!("seed-{}.toml", find.seed))
    }
}
