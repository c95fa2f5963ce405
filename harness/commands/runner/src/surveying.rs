//! Runs the experiments of a stack. A sweep of storms needs only their cells.

use std::collections::BTreeSet;
use std::ops::{ControlFlow, Range};
use std::sync::atomic::{AtomicBool, Ordering};

use stormglass_core::finding::Sign;
use stormglass_explore::identity::Identity;
use stormglass_explore::resilience::{Experiment, LONG_OUTAGE, Resilience};
use stormglass_explore::survey::{
    has_survey, seeds_of, select, start_confirming, start_experiments, start_survey,
};
use stormglass_explore::{Case, Report};
use stormglass_plan::problem::Problem;
use stormglass_plan::scenario::Scenario;
use stormglass_report::Tally;
use stormglass_report::totals::Seen;

use crate::output::{announce, count};
use crate::progress::{self, Progress};
use crate::sweeping::follow;

/// Which experiments run.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Extent {
    /// Those without a fault, and the cells.
    Cells,
    /// The tries too.
    All,
    /// Those with these names, or whose names begin with one of them.
    Named(Vec<String>),
    /// Those with these seeds, whatever they cost.
    Seeds(Range<u64>),
}

impl Extent {
    /// What a sweep of this many storms needs beside them. Only cells judge objectives, and a later fault of a storm often repairs the harm of an earlier one,
    /// so a sweep that is not shorter than the default one has them too.
    #[must_use]
    pub fn beside_storms(scenario: &Scenario, case: &Case, seeds: u64) -> Option<Extent> {
        let objectives = scenario.params.get("stack").and_then(|it| it.get("objectives")?.as_array());
        let is_full = seeds >= scenario.seeds;
        (has_survey(case) && (is_full || objectives.is_some_and(|it| !it.is_empty())))
            .then_some(Extent::Cells)
    }
}

/// The seeds of the experiments that [`Extent::Cells`] leaves out. The runs without faults are made for that.
///
/// # Errors
/// If they have no result.
pub fn seeds_of_tries(case: &Case) -> Result<Range<u64>, Problem> {
    let mut seeds = 0..0;
    follow(start_survey(case), None, &mut |resilience| {
        resilience.into_iter().for_each(|it| seeds = seeds_of(it.until_last_cell..it.planned));
        ControlFlow::Continue(())
    })?;
    Ok(seeds)
}

/// Lets a sweep pass that a limit of time has cut short, if it has tested what the project names. Its claims still need their evidence.
/// Returns a sentence about what was left out.
pub fn accept_cut(
    scenario: &Scenario,
    tally: &mut Tally,
    resilience: Option<&mut Resilience>,
    may_pass: bool,
) -> Option<String> {
    let experiments = resilience.as_ref().map_or(0, |it| it.planned - it.experiments.len());
    let parts = [(experiments, "experiment"), ((tally.skipped as usize).saturating_sub(experiments), "seed")];
    let parts =
        Vec::from_iter(parts.into_iter().filter(|it| it.0 > 0).map(|(number, noun)| count(number, noun)));
    let text = format!("the limit of time has left out {}", parts.join(" and "));
    if tally.skipped == 0 || tally.found.is_some() {
        return None;
    }
    let has_cells = resilience.as_ref().is_none_or(|it| it.until_last_cell > 1 && it.has_all_cells());
    if may_pass && tally.runs > 0 && scenario.expect.is_ok() && has_cells {
        tally.totals.add_note(Sign::OutOfTime.note("", &text), Seen::default());
        tally.skipped = 0;
        resilience.into_iter().for_each(|it| it.planned = it.experiments.len());
    }
    Some(text)
}

/// The survey of one stack.
pub struct Surveying<'s> {
    /// The name of its scenario.
    pub name: &'s str,
    /// What runs.
    pub case: &'s Case,
    /// Which experiments.
    pub extent: Extent,
    /// How many run at once.
    pub jobs: usize,
    /// It is set if the survey should stop.
    pub stop: Option<&'s AtomicBool>,
}

/// A survey that has begun.
struct State<'s> {
    result: Resilience,
    /// The failures that have had their longest wait.
    confirmed: Vec<Option<Identity>>,
    progress: Progress,
    each: &'s mut dyn FnMut(&Resilience, Report),
}

impl Surveying<'_> {
    /// Passes on the report of each experiment, with the result so far. Returns `None` if it was stopped before the first one.
    ///
    /// # Errors
    /// If the run without faults has no result, or no experiment has one of the names.
    pub fn run(&self, each: &mut dyn FnMut(&Resilience, Report)) -> Result<Option<Resilience>, Problem> {
        let Surveying { name, case, ref extent, stop, .. } = *self;
        let (mut progress, mut begun) = (Progress::new(progress::LONG_SWEEP), None);
        follow(start_survey(case), stop, &mut |resilience| {
            begun = begun.take().or(resilience);
            progress.show(&format!("{name}: the runs without faults"));
            ControlFlow::Continue(())
        })?;
        let Some(mut result) = begun.filter(|_| !self.is_stopped()) else { return Ok(None) };

        let all = 0..result.planned;
        let chosen = match extent {
            Extent::All => BTreeSet::from_iter(all),
            Extent::Cells => BTreeSet::from_iter(0..result.until_last_cell),
            Extent::Named(names) => {
                let selected =
                    names.iter().map(|it| select(&result.names, it)).collect::<Result<Vec<_>, _>>()?;
                selected.into_iter().flatten().collect()
            }
            Extent::Seeds(seeds) => all.filter(|&it| seeds.contains(&seeds_of(it..it).start)).collect(),
        };
        let is_whole = *extent == Extent::All;
        (result.left_out, result.planned) = (if is_whole { result.left_out } else { 0 }, chosen.len());
        let Range { start, end } = result.spare;
        let [first, spare, mut last] = [0..start, start..end, end..result.order.len()]
            .map(|part| Vec::from_iter(result.order[part].iter().copied().filter(|it| chosen.contains(it))));
        let most_work = if is_whole { result.most_work } else { u64::MAX };
        let progress = Progress::new(progress::LONG_SWEEP);
        let mut state = State { result, confirmed: Vec::new(), progress, each };
        self.conduct(first, u64::MAX, &mut state)?;
        self.conduct(spare, most_work, &mut state)?;
        // It would only show the same failure again.
        if is_whole && state.result.fails_at_the_back() {
            state.result.planned -= last.extract_if(.., |it| state.result.names[*it] == LONG_OUTAGE).count();
        }
        self.conduct(last, u64::MAX, &mut state)?;
        state.result.experiments.sort_by_key(|it| it.seed);
        Ok(Some(state.result).filter(|it| !it.experiments.is_empty()))
    }

    /// Runs these experiments until they have done so much work.
    fn conduct(&self, indexes: Vec<usize>, mut work: u64, state: &mut State<'_>) -> Result<(), Problem> {
        let (mut left, mut outcome) = (indexes.len(), Ok(()));
        if left > 0 && work > 0 && !self.is_stopped() {
            follow(start_experiments(self.case, indexes, self.jobs), self.stop, &mut |conducted| {
                match conducted.map_or(Ok(None), |it| self.confirm(it, state)) {
                    Ok(Some((experiment, report))) => {
                        (left, work) = (left - 1, work.saturating_sub(experiment.work));
                        state.result.experiments.push(experiment);
                        (state.each)(&state.result, report);
                    }
                    Ok(None) => {}
                    Err(problem) => outcome = Err(problem),
                }
                let State { result, progress, .. } = state;
                progress.show_count(self.name, (result.experiments.len(), result.planned), "experiments");
                if outcome.is_ok() && work > 0 { ControlFlow::Continue(()) } else { ControlFlow::Break(()) }
            })?;
        }
        if work == 0 {
            state.result.beyond_work += left;
            state.result.planned -= left;
        }
        outcome
    }

    fn is_stopped(&self) -> bool {
        self.stop.is_some_and(|it| it.load(Ordering::Relaxed))
    }

    /// Waiting much longer is costly, so only the first experiment with each failure does that. `None` if it was stopped meanwhile.
    fn confirm(
        &self,
        (experiment, report): (Experiment, Report),
        State { confirmed, progress, .. }: &mut State<'_>,
    ) -> Result<Option<(Experiment, Report)>, Problem> {
        if !experiment.is_provisional || confirmed.contains(&Identity::of_report(&report)) {
            return Ok(Some((experiment, report)));
        }
        let (name, check) = (&experiment.name, experiment.verdict.check());
        announce(&format!(
            "{}: `{name}` fails `{check}`; a longer wait now shows whether its result is only late",
            self.name
        ));
        let mut result = None;
        follow(start_confirming(self.case, &experiment), self.stop, &mut |again| {
            result = result.take().or(again);
            progress
                .show(&format!("{}: `{}` fails, and runs again with more time", self.name, experiment.name));
            ControlFlow::Continue(())
        })?;
        confirmed.extend(result.iter().map(|(_, report)| Identity::of_report(report)));
        Ok(result)
    }
}
