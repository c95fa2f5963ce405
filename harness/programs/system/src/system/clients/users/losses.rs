//! Judges the acknowledged writes that are missing after the recovery.

use stormglass_explore::resilience::{Loss, Measured};
use stormglass_files::programs::Objective;

use super::findings::{Findings, check};
use super::objectives::applies;
use crate::system::workloads::stack::Recover;

/// What users have created must last, unless an objective bounds its loss. Markers must last if an objective says so, because a cache may forget.
pub(super) fn judge(measured: &Measured, run: &Recover, objectives: &[Objective], findings: &mut Findings) {
    let is_cell = !run.service.is_empty();
    // Outside of the cells, a loss cannot be ascribed to one fault of one service.
    let is_bounded = objectives.iter().any(|it| match is_cell {
        true => applies(it, run) && it.lost_writes.is_some(),
        false => it.lost_writes > Some(0),
    });
    let forbids = |loss: &Loss, it: &Objective| {
        it.lost_writes == Some(0) && it.fault.is_none() && it.service.as_ref().is_none_or(|it| loss.is_in(it))
    };
    for loss in &measured.losses {
        let must_last = match loss.is_request {
            true => !is_bounded,
            false => !is_cell && objectives.iter().any(|it| forbids(loss, it)),
        };
        let Loss { place, written, .. } = loss;
        match loss.lost.filter(|_| must_last) {
            Some(0) => findings.judged(check::WRITES_KEPT, *written),
            Some(lost) => {
                let rule = format!("acknowledged writes of `{place}` are lost");
                let help = "if that is intended, allow it with the objective `lost-writes`".to_owned();
                let summary = format!("{rule}: {lost} of {written}");
                findings.violated(
                    check::WRITES_KEPT,
                    rule,
                    summary,
                    Vec::from_iter(loss.is_request.then_some(help)),
                );
            }
            None if must_last && measured.recovery.is_some() => findings.undecided(
                check::WRITES_KEPT,
                format!("the acknowledged writes of `{place}` could not be read after the recovery"),
            ),
            None => {}
        }
    }
}
