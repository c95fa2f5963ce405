//! What an assertion of the user may rely on. Correct code could violate it in a plan without that, so every candidate keeps it.
//!
//! If the scenario writes faults or changes, these stay as they are, and so do the members, the settings and the phases. The remaining
//! operations keep their clients, arguments and times. The assertion must fail between the same two written times as before.
//!
//! An assertion that fails after the settle phase keeps that time to recover, even if all faults were drawn.
//!
//! Any check may rely on the settings that the scenario writes, so only drawn settings can return to their defaults.

use std::sync::Arc;

use stormglass_core::id::ClientId;
use stormglass_core::numbered::sort_by_key;
use stormglass_core::sorted::SortedMap;
use stormglass_core::time::Time;
use stormglass_plan::change::{Change, DEFAULT_VERSION, DRAWN_VERSION};
use stormglass_plan::plan::{Plan, PlannedOperation, Timeline};

use super::finding::Finding;
use crate::prepare::Trial;

/// Allows every candidate.
pub(super) static NONE: Premise =
    Premise { settings: Vec::new(), timetable: None, settled: None, failed: None };

/// The premise of one failure.
#[derive(Default)]
pub(crate) struct Premise {
    /// The names of the settings that must stay.
    settings: Vec<String>,
    timetable: Option<Timetable>,
    /// The original phases, if the assertion failed after the settle phase.
    settled: Option<Timeline>,
    /// When the original run failed, if that is known.
    failed: Option<Time>,
}

/// An original plan with written faults or changes.
struct Timetable {
    plan: Arc<Plan>,
    /// When these begin and end.
    times: Vec<Time>,
    /// When each operation began, by its id.
    invoked: SortedMap<u64, Time>,
}

impl Premise {
    /// A planted bug needs no premise, because its plan is not meant to pass after a fix.
    pub(crate) fn of(trial: &Trial, check: &str, finding: &Finding, failed: Option<Time>) -> Premise {
        let plan = &trial.plan;
        let is_planted = plan.bug.is_some() || plan.changes.versions.values().any(|it| it.bug.is_some());
        // Without faults and operations, the settings are all that a plan says.
        if is_planted && !(plan.faults.is_empty() && plan.operations.is_empty()) {
            return Premise::default();
        }
        let (drawn, defaults) = (trial.setup.subject.drawn_settings(), trial.setup.subject.settings());
        let is_written = |name: &String| {
            trial.setup.written.settings.contains(name)
                || drawn.iter().all(|it| it.name.split('.').next() != Some(name))
        };
        let changed = plan.params.iter().filter(|&(name, value)| defaults.get(name) != Some(value));
        let settings = changed.map(|(name, _)| name.clone()).filter(is_written).collect();
        if !trial.is_assertion(check) {
            return Premise { settings, ..Premise::default() };
        }
        let faults = plan.faults.iter().filter(|it| it.timed().is_some()).flat_map(|it| [it.at, it.until]);
        let in_settings =
            (0..).map_while(|index| trial.setup.subject.programs.without_change(&plan.params, index));
        let changes = written_changes(plan).map(|it| it.at).chain(in_settings.map(|(_, it)| it.at));
        let times: Vec<Time> = faults.chain(changes).collect();
        let invoked = finding.invoked.iter().copied().collect();
        Premise {
            settings,
            timetable: (!times.is_empty()).then(|| Timetable { plan: plan.clone(), times, invoked }),
            settled: Some(plan.timeline).filter(|it| it.heal < it.settle && failed >= Some(it.settle)),
            failed,
        }
    }

    /// Whether the written faults and the phases stay as they are.
    pub(super) const fn has_timetable(&self) -> bool {
        self.timetable.is_some()
    }

    pub(super) const fn needs_settle_phase(&self) -> bool {
        self.settled.is_some()
    }

    /// Undoes what a pass has done to the written faults and to the remaining operations.
    pub(super) fn restore(&self, mut plan: Plan) -> Plan {
        if let Some(timetable) = &self.timetable {
            let original = &timetable.plan.faults;
            plan.faults.retain(|it| it.timed().is_none());
            plan.faults.extend(original.iter().filter(|it| it.timed().is_some()).cloned());
            let places: SortedMap<u64, usize> = original.iter().map(|it| it.id).zip(0..).collect();
            sort_by_key(&mut plan.faults, |it| (it.at, places.get(&it.id).copied()));
            plan.operations = timetable.operations(&plan.operations);
        }
        plan
    }

    /// Whether a restored candidate may run.
    pub(super) fn allows(&self, plan: &Plan) -> bool {
        let has_time = |old: Timeline| {
            let Timeline { heal, settle, end, .. } = plan.timeline;
            settle.since(heal) >= old.settle.since(old.heal)
                && (self.failed < Some(old.end) || end.since(settle) >= old.end.since(old.settle))
        };
        self.settings.iter().all(|name| plan.params.contains_key(name))
            && self.settled.is_none_or(has_time)
            && self.timetable.as_ref().is_none_or(|Timetable { plan: old, .. }| {
                (plan.timeline, &plan.cluster, &plan.topology, &plan.params)
                    == (old.timeline, &old.cluster, &old.topology, &old.params)
                    && written_changes(old).all(|change| plan.changes.steps.contains(change))
            })
    }

    /// Whether a candidate has failed in the same part of its run as the original.
    pub(crate) fn held_at(&self, plan: &Plan, failed: Option<Time>) -> bool {
        let Some((old, new)) = self.failed.zip(failed) else { return true };
        (self.settled.is_none() || new >= plan.timeline.settle)
            && self.timetable.iter().flat_map(|it| &it.times).all(|&time| (old < time) == (new < time))
    }
}

impl Timetable {
    /// The originals of these operations. One that had to wait for its client may be planned for the time at which it began.
    ///
    /// If all operations are equal, as the rounds of a test are, a client tells them apart by counting. It then loses only its last ones.
    fn operations(&self, kept: &[PlannedOperation]) -> Vec<PlannedOperation> {
        let all = &self.plan.operations;
        let times: SortedMap<u64, Time> = kept.iter().map(|it| (it.id, it.at)).collect();
        let are_counted = all.windows(2).all(|pair| pair[0].op == pair[1].op);
        let (mut next, mut operations) = (SortedMap::<ClientId, Time>::new(), Vec::new());
        for original in all.iter().rev() {
            let following = next.get(&original.client).copied();
            let counted = (are_counted && following.is_some()).then_some(original.at);
            let Some(wanted) = times.get(&original.id).copied().or(counted) else { continue };
            let began = self.invoked.get(&original.id).copied().unwrap_or(original.at);
            let at =
                if wanted >= began && following.is_none_or(|it| began <= it) { began } else { original.at };
            next.insert(original.client, at);
            operations.push(PlannedOperation { at, ..original.clone() });
        }
        operations.reverse();
        sort_by_key(&mut operations, |it| it.at);
        operations
    }
}

/// A storm draws only restarts in its own version, and back from it.
fn written_changes(plan: &Plan) -> impl Iterator<Item = &Change> {
    let steps = &plan.changes.steps;
    steps.iter().filter(move |change| {
        let is_drawn = |it: &Change| it.on == change.on && it.restart.as_deref() == Some(DRAWN_VERSION);
        let returns = change.restart.as_deref() == Some(DEFAULT_VERSION) && steps.iter().any(is_drawn);
        !is_drawn(change) && !returns
    })
}
