//! What a failure needs, and the failures that are beyond the promise of their scenario.

use stormglass_core::numbered::sort_by_key;
use stormglass_explore::Report;
use stormglass_plan::diagnosis::{BeyondPromise, Diagnosis};
use stormglass_plan::hazard::Hazard;

use crate::totals::{BeyondGroup, Totals};

/// The option with which a failure beyond the promise counts, and so has a story.
pub const SHOW_BEYOND: &str = "--set 'promises=[]'";

/// The failures of a sweep that are beyond the promise, ordered by their first seeds.
#[must_use]
pub fn beyond_promise(totals: &Totals) -> Vec<&BeyondGroup> {
    let mut groups = Vec::from_iter(totals.beyond_promise.values());
    sort_by_key(&mut groups, |group| group.first.seed);
    groups
}

impl BeyondGroup {
    /// The arguments that replay its first failure. `called` names the scenario on a command line.
    #[must_use]
    pub fn replay(&self, called: &str) -> String {
        format!("replay {called} --seed {} {SHOW_BEYOND}", self.first.seed)
    }

    /// Its text, without a newline at the end.
    #[must_use]
    pub fn page(&self, scenario: &str, replay: &str) -> String {
        let BeyondPromise { seed, check, message, needs } = &self.first;
        let (seeds, needs) = (self.seeds, &needs.text);
        let (count, message) = (
            if seeds == 1 { "seed fails" } else { "seeds fail" },
            message.lines().next().unwrap_or_default(),
        );
        format!(
            "BEYOND    {scenario}   seed {seed}   {check}   ({seeds} {count} like this, beyond the promise)\n          {message}\n \
             needs    {needs}\n replay   {replay}"
        )
    }
}

/// The lines about the failure of a seed whose gentler run has this report; `None` if it has no failure beyond the promise.
pub(crate) fn beyond_in(report: &Report) -> Option<[String; 3]> {
    let BeyondPromise { check, message, needs, .. } = &report.beyond_promise.first()?.1;
    Some([
        format!("{check}: {message}"),
        format!("That needs {}.", needs.text),
        format!("This is the same seed within `promises`. `{SHOW_BEYOND}` shows the story of the failure."),
    ])
}

/// What a failure needs. `shown` may be the minimized run of `report`, which shows it more exactly, unless it has come to need more.
pub(crate) fn text(report: &Report, shown: &Report) -> Option<String> {
    let [found, small] = [report, shown].map(|it| it.diagnosis.clone().map(|it| it.needs));
    match (found, small) {
        (Some(found), Some(small))
            if small.hazards.iter().any(|it| {
                !found.hazards.contains(it) && (*it != Hazard::EverydayFaults || found.hazards.is_empty())
            }) =>
        {
            Some(format!("{}; only the minimized plan needs {}", found.text, small.text))
        }
        (found, small) => small.or(found).map(|needs| needs.text),
    }
}

/// The entries of `[[known]]` that would accept the failure, if its scenario can list any.
pub(crate) fn known_entries(report: &Report) -> Option<String> {
    let Diagnosis { known, translated, .. } = report.diagnosis.clone()?;
    [translated, known].into_iter().find(|it| !it.is_empty()).map(|it| it.join("\n"))
}
