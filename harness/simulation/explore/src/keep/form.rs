//! A form describes many plans around one failure. What it leaves out is as in the exact plan.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};
use stormglass_core::random::Ratio;
use stormglass_core::time::{Duration, Time};
use stormglass_files::plan_file::OperationLine;
use stormglass_plan::fault::{Crash, Fault};
use stormglass_plan::kind::{Family, Kind};
use stormglass_plan::plan::{Disks, Network, Plan, PlannedFault, Timeline};
use stormglass_plan::trigger::{NodeChoice, NodeEvent, Trigger};
use stormglass_plan::workload::Workload;

/// `docs/reference/kept.md` describes the keys.
#[derive(Clone, Debug, Default, PartialEq, Deserialize)]
#[serde(rename_all = "kebab-case", deny_unknown_fields, default)]
pub(super) struct Form {
    /// If it is set, the plans are seeds of the present scenario, which keep only the drawn faults of these kinds. No other key applies then.
    pub(super) seeds_with: Option<Vec<Kind>>,
    pub(super) slack: Duration,
    pub(super) stretch: Option<Ratio>,
    pub(super) timeline: Option<Timeline>,
    pub(super) clients: Option<u32>,
    pub(super) network: Option<Network>,
    pub(super) disk: Option<Disks>,
    pub(super) workload: Option<Workload>,
    pub(super) names: BTreeMap<String, NodeChoice>,
    pub(super) order: Vec<[u64; 2]>,
    pub(super) repeated: Vec<Repeated>,
    pub(super) faults: Vec<PlannedFault>,
    pub(super) operations: Vec<OperationLine>,
}

/// A fault that begins again and again until the chaos phase ends.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
pub(super) struct Repeated {
    pub(super) at: Time,
    pub(super) every: Duration,
    /// Whether each one begins anywhere in its period, and not at its start.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub(super) random: bool,
    pub(super) lasts: Duration,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(super) after: Option<Trigger>,
    pub(super) inject: Fault,
}

/// How often one fault is repeated at most.
pub(super) const REPETITIONS: u64 = 500;

impl Form {
    /// The steps of a plan as they are.
    pub(super) fn of(plan: &Plan) -> Form {
        Form {
            timeline: Some(plan.timeline),
            names: plan.names.clone(),
            order: plan.order.clone(),
            faults: plan.faults.clone(),
            operations: OperationLine::all_of(plan),
            ..Form::default()
        }
    }

    /// Moves all its times. `to` must keep their order.
    pub(super) fn retime(&mut self, to: &dyn Fn(Time) -> Time) {
        let heal = self.timeline.map(|it| it.heal);
        for fault in &mut self.faults {
            let until =
                match has_fixed_length(fault) && (Some(fault.until) != heal || is_bounded(&fault.inject)) {
                    true => to(fault.until).min(to(fault.at) + fault.until.since(fault.at)),
                    false => to(fault.until),
                };
            (fault.at, fault.until) = (to(fault.at), until);
        }
        self.operations.iter_mut().for_each(|it| it.at = to(it.at));
        self.repeated.iter_mut().for_each(|it| it.at = to(it.at));
        if let Some(Timeline { warm_up, chaos, heal, settle, end }) = &mut self.timeline {
            [warm_up, chaos, heal, settle, end].into_iter().for_each(|time| *time = to(*time));
        }
    }

    /// Inserts this much time just before `from`.
    pub(super) fn insert(&mut self, from: Time, span: Duration) {
        self.retime(&|at| if at < from { at } else { at + span });
    }

    /// Multiplies all spans after `from`. The time to recover never shrinks.
    pub(super) fn scale(&mut self, from: Time, per_mille: u64) {
        let times = |span| scaled(span, per_mille);
        let heal = self.timeline.map_or(Time::MAX, |it| it.heal).max(from);
        self.retime(&|at| match at <= from {
            true => at,
            false => {
                from + times(at.min(heal).since(from)) + scaled(at.max(heal).since(heal), per_mille.max(1000))
            }
        });
        for it in &mut self.repeated {
            (it.every, it.lasts) = (times(it.every), times(it.lasts));
        }
        for trigger in self.triggers() {
            *trigger = trigger.clone().delayed(times(trigger.delay()));
        }
    }

    /// The same form, but its steps come this many effects or events later. `None` if none of them counts any.
    pub(super) fn recounted(&self, later: i32) -> Option<Form> {
        let mut form = self.clone();
        for fault in form
            .faults
            .iter_mut()
            .map(|it| &mut it.inject)
            .chain(form.repeated.iter_mut().map(|it| &mut it.inject))
        {
            if let Fault::Crash(Crash { after_effects: Some(effects), .. }) = fault {
                *effects = effects.checked_add_signed(later)?;
            }
        }
        for trigger in form.triggers() {
            if let Trigger::Event { kind, nth, .. } = trigger
                && !matches!(
                    kind,
                    NodeEvent::Acknowledged
                        | NodeEvent::RoleChange
                        | NodeEvent::Restart
                        | NodeEvent::Condition
                )
            {
                *nth = nth.saturating_add_signed(later).max(1);
            }
        }
        (form != *self).then_some(form)
    }

    pub(super) fn triggers(&mut self) -> impl Iterator<Item = &mut Trigger> {
        let of_faults = self
            .faults
            .iter_mut()
            .map(|it| &mut it.after)
            .chain(self.repeated.iter_mut().map(|it| &mut it.after));
        of_faults.chain(self.operations.iter_mut().map(|it| &mut it.after)).flatten()
    }
}

pub(super) const fn scaled(span: Duration, per_mille: u64) -> Duration {
    Duration::from_nanos(span.as_nanos().saturating_mul(per_mille) / 1000)
}

/// Whether a system survives only so much of this fault. Forms never repeat it, or make it longer or stronger.
pub(super) fn is_bounded(fault: &Fault) -> bool {
    let kind = fault.kind();
    kind.destroys() || kind.family() == Family::Clock || matches!(kind, Kind::Surge | Kind::HotKey)
}

pub(super) fn has_fixed_length(fault: &PlannedFault) -> bool {
    fault.timed().is_some() || is_bounded(&fault.inject)
}

#[cfg(test)]
mod tests {
    use super::Form;

    #[test]
    fn an_edit_can_add_writes_but_no_answers() {
        let form = |kind: &str, nth: u32| -> Form {
            let times = "at = '0s', every = '1s', lasts = '0s', inject.crash.target = 'one'";
            toml::from_str(&format!(
                "repeated = [{{ {times}, after.event = {{ kind = '{kind}', nth = {nth} }} }}]"
            ))
            .unwrap()
        };
        assert_eq!(form("unsynced-write", 3).recounted(3), Some(form("unsynced-write", 6)));
        assert_eq!(form("unsynced-write", 1).recounted(-2), None);
        assert_eq!(form("acknowledged", 3).recounted(3), None);
    }
}
