//! What clients have experienced in a finished run: its judges, and its figures with their predictions.

mod downtime;
mod recovery;
pub(crate) mod formulas;
mod figures;

use stormglass_core::verdict::Verdict;
use stormglass_cross_region::Mode;
use stormglass_subject::{SystemUnderTest, WholeRun, lost_kv_writes};

use crate::Deployment;
use crate::layout::Layout;

type Run<'a> = WholeRun<'a, Deployment>;

pub(crate) fn subject() -> SystemUnderTest<Deployment> {
    SystemUnderTest::unjudged()
        .lost_writes_found_by(lost_kv_writes)
        .measured_by(figures::all)
        .run_judged_by(
            "linearizable",
            "clients see a single copy: always with synchronous replication or one region, and with asynchronous replication if the primary never changes",
            linearizable,
        )
        .run_judged_by(
            recovery::CHECK,
            "while outages, cuts and stalled disks leave enough of the deployment, clients that are not cut off wait no longer than the RTO",
            recovery::judge,
        )
}

/// Promises are those of the correct layout, also if a bug is planted.
fn intended_layout(run: &Run<'_>) -> Layout {
    let mut system = *run.system;
    system.bug = None;
    Layout::new(&system, run.cluster)
}

fn linearizable(run: &Run<'_>) -> Verdict {
    let promised = match run.system.settings.replication {
        Mode::Synchronous => true,
        Mode::Asynchronous => {
            !run.figures.iter().any(|figure| figure.name == "takeovers" && figure.value > 0.0)
        }
        Mode::ActiveActive => intended_layout(run).stacks.len() == 1,
    };
    if promised {
        stormglass_linearizability::linearizable(&stormglass_linearizability::KvModel, run.history)
    } else {
        Verdict::Ok
    }
}
