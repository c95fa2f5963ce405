//! How many runs a kept failure needs, and what it means if they all pass.

use serde::{Deserialize, Serialize};

use super::situation::{Fact, Facts};

/// A pass shows nothing if the runs would miss the bug more often than this.
const DOUBT: f64 = 0.2;
/// The chance of a miss at which a costly system has enough runs, and the most runs that it gets.
const COSTLY_MISS: f64 = 0.01;
const COSTLY_RUNS: u32 = 32;
/// Other systems get runs until this many failures are expected, or until they cost this many seeds. An edit or a partial fix can make a
/// failure rarer, so the second pair asks for far more than a miss requires.
const GOALS: [(f64, u64); 2] = [(9.0, 600), (60.0, 60)];
/// The most runs of one form.
pub(super) const RUNS: u32 = 100_000;

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub(super) enum FormName {
    /// The exact plan with other seeds and times.
    Nearby,
    Points,
    Storm,
    /// Seeds of the scenario with the kinds of faults of the exact plan.
    Seeds,
}

/// What the runs of one form showed when it was kept.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
pub(super) struct Measured {
    pub(super) form: FormName,
    /// How often tests run it.
    pub(super) runs: u32,
    pub(super) measured: u32,
    /// `None` if the bug was already fixed.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(super) failed: Option<u32>,
    pub(super) occurred: u32,
    pub(super) situation: Vec<Fact>,
    /// The work of one run.
    #[serde(skip)]
    pub(super) cost: u64,
}

impl Measured {
    pub(super) fn occurs_in(&self, facts: &Facts) -> bool {
        self.situation.iter().all(|fact| facts.contains(fact))
    }

    /// How many runs of a costly system it needs to show the bug without the other forms.
    pub(super) fn runs_alone(&self) -> u32 {
        let most = COSTLY_RUNS / 4;
        (1..most).find(|&runs| self.miss(self.measured, runs) <= DOUBT).unwrap_or(most)
    }

    /// The share of failures among so many runs. One more run is taken to have passed, so that few runs give no certainty.
    fn rate(&self, among: u32) -> f64 {
        f64::from(self.failed.unwrap_or(0)) / (f64::from(among) + 1.0)
    }

    /// The chance that `runs` further runs all pass. Each pass lowers the estimate of the rate, so a rate from few failures promises less.
    fn miss(&self, among: u32, runs: u32) -> f64 {
        (0..runs).map(|passed| 1.0 - self.rate(among + passed)).product()
    }
}

/// The chance that tests miss the bug after an edit that changes only draws and timing.
pub(super) fn miss(forms: &[Measured]) -> f64 {
    forms.iter().map(|it| it.miss(it.measured, it.runs)).product()
}

/// Chooses the runs of tests. Each form gets work in proportion to the failures that it finds with that work, because an edit can disarm any
/// single one. `seed` is the work of a seed of the scenario. The runs that a form has already stay.
pub(super) fn choose_runs(forms: &mut [Measured], seed: u64, is_costly: bool) {
    let has_failed = forms.iter().any(|it| it.failed > Some(0));
    for it in forms.iter_mut() {
        it.runs = it.runs.max(match (is_costly, has_failed) {
            (true, true) => u32::from(it.failed > Some(0) && it.form != FormName::Nearby),
            (true, false) => 3,
            (false, true) => (seed / it.cost).clamp(8, 32) as u32,
            (false, false) => (10 * seed / it.cost).clamp(8, 100) as u32,
        });
    }
    let needs_more = |forms: &[Measured]| {
        let expected: f64 = forms.iter().map(|it| f64::from(it.runs) * it.rate(it.measured)).sum();
        let work: u64 = forms.iter().map(|it| u64::from(it.runs) * it.cost).sum();
        let runs: u32 = forms.iter().map(|it| it.runs).sum();
        match is_costly {
            true => miss(forms) > COSTLY_MISS && runs < COSTLY_RUNS,
            false => {
                runs < RUNS
                    && GOALS.iter().any(|&(failures, seeds)| expected < failures && work < seeds * seed)
            }
        }
    };
    let claim =
        |it: &Measured| it.rate(it.measured) / (it.cost as f64 * it.cost as f64 * f64::from(it.runs + 1));
    while has_failed && needs_more(forms) {
        forms
            .iter_mut()
            .max_by(|one, other| claim(one).total_cmp(&claim(other)))
            .into_iter()
            .for_each(|it| it.runs += 1);
    }
}

/// `failed 31 of 50 runs`; `None` if that was not measured.
pub(super) fn failures(forms: &[Measured]) -> Option<String> {
    let failed: u32 = forms.iter().map(|it| it.failed).sum::<Option<u32>>()?;
    Some(format!("failed {failed} of {} runs", forms.iter().map(|it| it.measured).sum::<u32>()))
}

/// What `keep` promises.
pub(super) fn forecast(forms: &[Measured]) -> String {
    let runs: u32 = forms.iter().map(|it| it.runs).sum();
    match failures(forms) {
        _ if forms.is_empty() => {
            "nothing, because it has no forms; tests replay only its exact plan".to_owned()
        }
        Some(failures) => format!(
            "it {failures} with other timing and draws; tests make {runs} such runs, which miss it with a chance of {}",
            chance(miss(forms))
        ),
        None => format!(
            "no run has failed, so its bug is taken to be fixed; tests make {runs} runs around it, with an unknown chance of a miss"
        ),
    }
}

/// Whether the forms fail too seldom for a pass to show anything.
pub(super) fn is_fragile(forms: &[Measured]) -> bool {
    failures(forms).is_some() && miss(forms) > DOUBT
}

fn chance(share: f64) -> String {
    match share * 100.0 {
        ..0.1 => "less than 0.1%".to_owned(),
        percent @ ..1.0 => format!("about {percent:.1}%"),
        percent => format!("about {percent:.0}%"),
    }
}

/// What the runs of a kept failure have shown, if none has failed.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Evidence {
    /// The counts of runs, then and now.
    pub counts: String,
    /// Why the pass does not show that the bug is fixed, if it does not.
    pub stale: Option<String>,
}

impl Evidence {
    /// `runs` has the facts of each run of each form.
    pub(super) fn of(forms: &[Measured], runs: &[Vec<Facts>]) -> Evidence {
        let all = || forms.iter().zip(runs);
        let count = |(form, runs): (&Measured, &Vec<Facts>)| {
            runs.iter().filter(|it| form.occurs_in(it)).count() as u32
        };
        let (total, occurred): (usize, u32) = (runs.iter().map(Vec::len).sum(), all().map(count).sum());
        let then = failures(forms);
        let expected = |it: &Measured| f64::from(it.runs) * f64::from(it.occurred) / f64::from(it.measured);
        let now: f64 = all().map(|it| it.0.miss(it.0.occurred, count(it))).product();
        let is_rare = f64::from(occurred) * 2.0 <= forms.iter().map(expected).sum()
            || then.is_some() && now > DOUBT && now * now > miss(forms);
        let lacking = |fact: &Fact| {
            let needing = all().filter(|(form, _)| form.situation.contains(fact)).flat_map(|(_, runs)| runs);
            needing.filter(|facts| !facts.contains(fact)).count()
        };
        let rarest =
            forms.iter().flat_map(|it| &it.situation).min_by_key(|&fact| (total - lacking(fact), fact));
        let stale = match rarest.filter(|_| is_rare) {
            _ if is_fragile(forms) => {
                Some(format!("its runs miss the bug with a chance of {}", chance(miss(forms))))
            }
            Some(fact) => Some(format!("in {} of them, {fact}", lacking(fact))),
            None => is_rare.then(|| "its situation is too rare".to_owned()),
        };
        let then =
            then.map_or("did not fail when renewed".to_owned(), |failures| format!("{failures} when kept"));
        Evidence {
            counts: format!("{then}; now 0 of {total}, and its situation occurred in {occurred}"),
            stale,
        }
    }
}
