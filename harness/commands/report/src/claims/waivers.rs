//! The notes of the runs as claims, and the entries of `known` that accept a doubt.

use stormglass_core::evidence::Topic;
use stormglass_core::finding::{Class, Sign};
use stormglass_plan::scenario::Scenario;
use stormglass_plan::secrets;

use super::Claims;
use super::claim::counted;
use crate::totals::Totals;

/// Adds a claim for each note that no run has refuted.
pub(super) fn add_notes(claims: &mut Claims, totals: &Totals) {
    for (note, seen) in totals.notes.iter().filter(|(_, seen)| !seen.is_refuted) {
        let count = (note.sign == Sign::Errors).then(|| format!(" ({})", counted(seen.cases, "times")));
        let claim = claims.push(Topic::Run, note.sign.name());
        claim.doubt(note.sign.class(), note.sentence() + &count.unwrap_or_default());
        claim.note = Some((note.subject.clone(), seen.first_seed));
    }
}

/// Only the project can waive a doubt, and only by its identity.
pub(super) fn apply(claims: &mut Claims, scenario: &Scenario) {
    for entry in scenario.known.iter().filter(|it| it.is_about_sweep()) {
        let (finding, mut is_used) = (entry.finding.as_deref().unwrap_or_default(), false);
        for claim in claims.0.iter_mut().filter(|it| it.is_unjudged() && it.class <= Class::Accepted) {
            let (check, own) = claim.identity();
            if check == entry.check && secrets::masked(own) == secrets::masked(finding) {
                let sentence = claim.sentence();
                let what = sentence.split("; ").next().unwrap_or_default();
                claim.doubt(Class::Accepted, format!("{what}; accepted because: {}", entry.link));
                is_used = true;
            }
        }
        if !is_used {
            let text = format!(
                "the entry of `known` for `{}` and \"{finding}\" has matched nothing; remove it if that stays so",
                entry.check
            );
            claims.remark(Class::Advice, "known", text);
        }
    }
}
