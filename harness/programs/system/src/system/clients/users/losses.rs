//! Judges the acknowledged writes that are missing after the recovery.

use stormglass_explore::resilience::{Loss, Measured};
use stormglass_files::programs::Objective;

use super::findings::{Findings, check};
use super::objectives::applies;
use crate::system::workloads::stack::Recover;

/// What users have created must last, and so must the markers that a database promises to keep, unless an objective bounds their loss.
/// `restarted` says whether a fault of this run has taken a service down.
pub(super) fn judge(
    measured: &Measured,
    (run, restarted): (&Recover, &dyn Fn(&str) -> bool),
    objectives: &[Objective],
    findings: &mut Findings,
) {
    let is_cell = !run.service.is_empty();
    for loss in &measured.losses {
        // Outside of the cells, a loss cannot be ascribed to one fault.
        let is_about = |it: &&Objective| {
            it.service.as_ref().is_none_or(|it| if loss.is_request { restarted(it) } else { loss.is_in(it) })
        };
        let allowed = match is_cell {
            true if objectives.iter().any(|it| applies(it, run) && it.lost_writes.is_some()) => None,
            false if objectives.iter().filter(is_about).any(|it| it.lost_writes > Some(0)) => None,
            false
                if objectives
                    .iter()
                    .filter(is_about)
                    .any(|it| it.lost_writes == Some(0) && it.fault.is_none()) =>
            {
                Some(0)
            }
            _ => loss.allowed,
        };
        let (Loss { place, written, .. }, Some(allowed)) = (loss, allowed) else { continue };

        match loss.lost {
            Some(lost) if lost <= allowed => findings.judged(check::WRITES_KEPT, *written),
            Some(lost) => {
                let rule = format!("acknowledged writes of `{place}` are lost");
                let summary = format!("{rule}: {lost} of {written}");
                let promise = match allowed {
                    0 => "by its settings, this database keeps each write that it acknowledges".to_owned(),
                    _ => format!("the settings of this database allow it to lose at most {allowed} of them"),
                };
                let help = "if that is intended, allow it with the objective `lost-writes`".to_owned();
                let evidence =
                    (!loss.is_request && loss.allowed.is_some()).then_some(promise).into_iter().chain([help]);
                findings.violated(check::WRITES_KEPT, rule, summary, evidence.collect());
            }
            None if loss.is_request || measured.recovery.is_some() => findings.undecided(
                check::WRITES_KEPT,
                format!("the acknowledged writes of `{place}` could not be read after the recovery"),
            ),
            None => {}
        }
    }
}
