//! The plan of an experiment: what drives the stack, one fault, and the check of the recovery.

use stormglass_core::id::ClientId;
use stormglass_core::time::{Duration, Time};
use stormglass_explore::resilience::ExperimentKind;
use stormglass_plan::fault::Fault;
use stormglass_plan::plan::{Plan, PlannedFault, PlannedOperation, Timeline};
use stormglass_plan::script::SEARCHED;

use crate::system::workloads::operation::Operation;
use crate::system::workloads::stack::{LONGEST_JUDGING, Recover, StackStep};

/// Experiments share a copy of the calm run if their faults begin within this time.
const SHARED: Duration = Duration::from_millis(500);
/// Test commands go on for this long after the fault has begun.
const COMMANDS_GO_ON: Duration = Duration::from_secs(1);
/// The ids of the steps follow those of all drawn operations.
const FIRST_ID: u64 = 1 << 30;

#[derive(Clone)]
pub(super) struct Setting {
    pub(super) kind: ExperimentKind,
    pub(super) title: String,
    pub(super) driver: Driver,
    pub(super) fault: Option<PlannedFault>,
    /// When the check of the recovery begins.
    pub(super) calm: Time,
    pub(super) recover: Recover,
    /// What happens to the suite or the users on their way, and when.
    pub(super) interruptions: Vec<(Time, StackStep)>,
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Driver {
    Users(Duration),
    Suite,
    /// The test commands of the calm plan.
    Commands,
    /// Nothing runs before the recovery.
    Idle,
}

impl Setting {
    pub(super) fn calm(title: &str, driver: Driver, until: Time) -> Setting {
        let (kind, title, recover) =
            (ExperimentKind::Calm, title.to_owned(), Recover { is_calm: true, ..Recover::default() });
        Setting { kind, title, driver, fault: None, calm: until, recover, interruptions: Vec::new() }
    }

    pub(super) fn new(title: String, driver: Driver, at: Time, lasts: Duration, inject: Fault) -> Setting {
        let lasts = if inject.kind().lasts().is_some() { lasts } else { Duration::ZERO };
        let (fault, recover) =
            (Some(PlannedFault::new(SEARCHED, at, at + lasts, inject)), Recover::default());
        let calm = at + lasts + Duration::from_millis(1);
        Setting { kind: ExperimentKind::Try, title, driver, fault, calm, recover, interruptions: Vec::new() }
    }

    pub(super) fn held(&self) -> Setting {
        Setting {
            interruptions: self.fault.iter().map(|it| (it.at, StackStep::HoldSuite)).collect(),
            ..self.clone()
        }
    }

    pub(super) fn without_fault(&self) -> Setting {
        Setting { fault: None, ..self.clone() }
    }

    /// Without the fault, but the suite ends as abruptly as it may have done with it.
    pub(super) fn aborted_at(&self, at: Time) -> Setting {
        Setting {
            interruptions: vec![(at, StackStep::KillSuite)],
            calm: self.calm.max(at),
            ..self.without_fault()
        }
    }

    pub(super) fn doubtful(&self) -> Setting {
        Setting { recover: Recover { is_doubtful: true, ..self.recover.clone() }, ..self.clone() }
    }

    /// Until this time, its run is that of other experiments.
    pub(super) fn shared(&self, calm: &Plan) -> Time {
        let own = self.fault.as_ref().map(|it| it.at).or(self.interruptions.first().map(|it| it.0));
        let warm_up = calm.timeline.warm_up;
        warm_up + SHARED * own.map_or(0, |at| at.since(warm_up).as_nanos() / SHARED.as_nanos())
    }

    pub(super) fn plan(&self, calm: &Plan) -> Plan {
        let (mut plan, Timeline { warm_up, heal, settle, end, .. }) = (calm.clone(), calm.timeline);
        plan.faults = self.fault.iter().cloned().collect();
        if self.driver == Driver::Commands {
            let work_ends = self.fault.as_ref().map_or(self.calm, |it| it.at + COMMANDS_GO_ON);
            let (own_heal, whole) = (self.calm.max(work_ends), settle.since(heal));
            plan.operations.retain(|it| it.at < work_ends.min(heal) || it.at >= settle);
            let last = plan.operations.iter_mut().filter(|it| it.at >= settle);
            last.for_each(|it| it.at = own_heal + whole + it.at.since(settle));
            let (settle, end) = (own_heal + whole, own_heal + whole + end.since(settle));
            plan.timeline = Timeline { warm_up, chaos: own_heal, heal: own_heal, settle, end };
            return plan;
        }
        // The command `first_` belongs to the set-up.
        plan.operations.retain(|it| it.at < warm_up);
        let first = match self.driver {
            Driver::Users(every) => Some((warm_up, StackStep::Users { every })),
            Driver::Suite => Some((warm_up, StackStep::Suite { repeats: false })),
            _ => None,
        };
        let steps = first
            .into_iter()
            .chain(self.interruptions.clone())
            .chain([(self.calm, StackStep::Recover(self.recover.clone()))]);
        let client = plan.cluster.clients().last().unwrap_or(ClientId(0));
        for (id, (at, step)) in (FIRST_ID..).zip(steps) {
            plan.operations.push(PlannedOperation { id, at, client, op: Operation::Stack(step).into() });
        }
        // A replacement and the delays of Docker's restarts continue only in the chaos phase.
        let end = warm_up + LONGEST_JUDGING * 2;
        plan.timeline =
            Timeline { warm_up, chaos: end, heal: end, settle: end, end: end + Duration::from_secs(1) };
        plan
    }
}
