//! The check that the nodes have started before the faults.

use stormglass_core::coverage::Coverage;
use stormglass_core::time::Time;
use stormglass_core::verdict::Verdict;
use stormglass_subject::{Judgement, WholeRun};

use super::system::CheckedSystem;

pub(super) const FIGURE: &str = "set-up";
pub(super) const CHECK: &str = "faults-follow-set-up";
pub(super) const ABOUT: &str = "the nodes have started before the faults; a later set-up is counted as excused, and one that outlasts them makes the run undecided";

/// Whether the faults have met nodes that had started.
pub(crate) fn judge(run: &WholeRun<'_, impl CheckedSystem>) -> Judgement {
    let Some(first) = run.plan.faults.iter().map(|fault| fault.at).min() else {
        return Judgement::new(Verdict::Ok, Coverage::new("starts", 0, 0));
    };
    let figure = run.figures.iter().find(|figure| figure.name == FIGURE);
    let ended = figure.map_or(Time::MAX, |figure| Time::from_nanos((figure.value * 1e9) as u64));
    let verdict = match ended > run.plan.timeline.chaos {
        true => Verdict::unknown(
            CHECK,
            format!(
                "the nodes had not all started by {}, so no fault has met a running system; lengthen `phases.warm-up`",
                run.plan.timeline.chaos
            ),
        ),
        false => Verdict::Ok,
    };
    Judgement::new(verdict, Coverage::new("starts", (ended <= first).into(), (ended > first).into()))
}
