//! Takes harsh assumptions out of a trial, and varies the result.

use std::sync::Arc;

use stormglass_core::disk::CrashLoss;
use stormglass_core::numbered::sort_by_key;
use stormglass_core::random::{Ratio, Seed, mix};
use stormglass_core::time::Duration;
use stormglass_plan::fault::{Crash, Fault};
use stormglass_plan::hazard::Hazard;
use stormglass_plan::kind::{Family, Kind};
use stormglass_plan::plan::{Disks, Network, Plan, PlannedFault};

use super::{Trial, check_plan, support};

/// Each further neighbour of a plan delays its faults by this much more.
const DELAY: Duration = Duration::from_micros(130);

/// Something that a plan assumes, and that a gentler plan does not.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Assumption {
    DiskError(Kind),
    /// Without it, each crash kills only the process.
    PowerLoss,
    TornSectors,
    /// A file system with fewer guarantees than ext4.
    Posix,
}

impl Assumption {
    pub(crate) const fn hazard(self) -> Hazard {
        match self {
            Assumption::DiskError(_) => Hazard::DiskErrors,
            Assumption::PowerLoss => Hazard::PowerLoss,
            Assumption::TornSectors | Assumption::Posix => Hazard::HarshDisk,
        }
    }
}

impl Trial {
    /// What the plan assumes beyond everyday faults. A harsh disk shows only at a power loss, and what the budget always spares never happens.
    pub(crate) fn assumptions(&self) -> Vec<Assumption> {
        let plan = &*self.plan;
        let may_destroy = !plan.budget.is_declared() || self.system.may_lose_a_copy(&self.plan);
        let errors = self.kinds(&|it| is_disk_error(it.kind()) && (may_destroy || !it.kind().destroys()));
        let mut all: Vec<Assumption> = errors.into_iter().map(Assumption::DiskError).collect();
        if let Some(first) = plan.faults.iter().find(|fault| loses_power(&fault.inject)) {
            let atomic_write = plan.conditions_at(first.at).1.atomic_write.min(plan.disk.atomic_write);
            all.push(Assumption::PowerLoss);
            all.extend((atomic_write < sector()).then_some(Assumption::TornSectors));
            all.extend(self.setup.subject.programs.settings_on_ext4(&plan.params).map(|_| Assumption::Posix));
        }
        all
    }

    /// The assumptions that the scenario does not promise to survive. There are none if it states no promise.
    pub(crate) fn unpromised(&self) -> Vec<Assumption> {
        let promises = &self.setup.promises;
        if promises.is_empty() {
            return Vec::new();
        }
        let mut all = self.assumptions();
        all.retain(|it| !promises.contains(&it.hazard()));
        all
    }

    /// The kinds of the selected faults, each once.
    pub(crate) fn kinds(&self, select: &dyn Fn(&Fault) -> bool) -> Vec<Kind> {
        let has =
            |kind: &Kind| self.plan.faults.iter().any(|it| it.inject.kind() == *kind && select(&it.inject));
        Kind::ALL.iter().copied().filter(has).collect()
    }

    /// The plan without these assumptions.
    pub(crate) fn without(&self, removed: &[Assumption]) -> Plan {
        self.soften(Plan::clone(&self.plan), removed)
    }

    /// Other plans without these assumptions, the nearest first. A failure that has only lost its schedule is likely to return in one of them.
    pub(crate) fn neighbours(
        &self,
        removed: &[Assumption],
        varied: u64,
    ) -> impl Iterator<Item = Plan> + use<> {
        let exact = self.without(removed);
        let killed = self.with_kills(removed).filter(|plan| *plan != exact);
        // Another file system changes the run from its start. Without power losses it makes no difference, so it can stay.
        let powered = removed
            .contains(&Assumption::Posix)
            .then(|| self.without(&[removed, &[Assumption::PowerLoss]].concat()));
        let powered = powered.filter(|plan| *plan != exact);
        let nearest = killed.clone().into_iter().chain(powered);
        let vary = move |number| vary(killed.as_ref().filter(|_| number % 4 == 3).unwrap_or(&exact), number);
        nearest.chain((1..=varied).map(vary))
    }

    /// The plan without faults, `buggify` points, and a network that loses, repeats or reorders messages.
    pub(crate) fn without_faults(&self) -> Plan {
        let mut plan = Plan::clone(&self.plan);
        // A fault of the load consists of operations.
        for fault in
            std::mem::take(&mut plan.faults).iter().filter(|it| it.operations > 0 && plan.order.is_empty())
        {
            plan.operations.retain(|operation| !(fault.at..fault.until).contains(&operation.at));
        }
        plan.buggify.clear();
        make_reliable(&mut plan.network);
        plan.boot.iter_mut().for_each(|boot| make_reliable(&mut boot.network));
        plan
    }

    /// The trial of such a plan; `None` if the system or the engine cannot run it.
    pub(crate) fn gentler(&self, plan: Arc<Plan>) -> Option<Trial> {
        let trial = Trial { modes: self.modes.clone(), ..self.with_plan(plan).ok()? };
        check_plan(&trial.setup.subject, &*trial.system, &trial.plan).ok()?;
        support::check(&trial, true).ok().map(|()| trial)
    }

    fn soften(&self, mut plan: Plan, removed: &[Assumption]) -> Plan {
        plan.faults.retain(|fault| !removed.contains(&Assumption::DiskError(fault.inject.kind())));
        if removed.contains(&Assumption::PowerLoss) {
            plan.faults
                .iter_mut()
                .flat_map(|it| losses(&mut it.inject))
                .for_each(|it| *it = CrashLoss::Nothing);
            return plan;
        }
        if removed.contains(&Assumption::TornSectors) {
            // An unchanged boot can still be shared.
            let boot = plan.boot.as_mut().filter(|boot| plan.faults.iter().any(|it| it.at < boot.until));
            for disk in boot.map(|boot| &mut boot.disk).into_iter().chain([&mut plan.disk]) {
                disk.atomic_write = disk.atomic_write.max(sector());
            }
        }
        if removed.contains(&Assumption::Posix)
            && let Some(params) = self.setup.subject.programs.settings_on_ext4(&plan.params)
        {
            plan.params = params;
        }
        plan
    }

    /// Many systems restart after a disk error, and a failure may need only that. So here a kill takes the place of each drawn error.
    /// `None` if the storm has drawn no crash of its own, or has bounds that a further one could break.
    fn with_kills(&self, removed: &[Assumption]) -> Option<Plan> {
        let mut plan = Plan::clone(&self.plan);
        let is_crash = |it: &PlannedFault| it.timed().is_none() && !losses(&mut it.inject.clone()).is_empty();
        if plan.availability.is_some() || !plan.faults.iter().any(is_crash) {
            return None;
        }
        for fault in plan.faults.iter_mut().filter(|it| it.timed().is_none() && it.at < it.until) {
            if removed.contains(&Assumption::DiskError(fault.inject.kind())) {
                let target = fault.inject.targets().pop()?;
                fault.inject = Crash { target, after_effects: None, unsynced: CrashLoss::Nothing }.into();
            }
        }
        Some(self.soften(plan, removed))
    }
}

/// An even number gives other random choices. An odd one delays the faults a little, and lets power losses keep other sectors.
fn vary(plan: &Plan, number: u64) -> Plan {
    let mut plan = plan.clone();
    let draw = mix(plan.seed.0, number);
    if number.is_multiple_of(2) {
        plan.seed = Seed(draw >> 32);
        return plan;
    }
    for fault in &mut plan.faults {
        let later = fault.at + Duration::from_nanos(DELAY.as_nanos() * number);
        if later < fault.until.min(plan.timeline.heal) {
            fault.at = later;
        }
        for loss in losses(&mut fault.inject) {
            if let CrashLoss::Sectors(share) = loss {
                *share = Ratio::from_percent(20 + (draw % 61) as u32);
            }
        }
    }
    sort_by_key(&mut plan.faults, |fault| fault.at);
    plan
}

pub(crate) fn make_reliable(network: &mut Network) {
    for link in network.links.iter_mut().map(|it| &mut it.link).chain([&mut network.link]) {
        (link.loss, link.duplicate, link.reorder) = (Ratio::ZERO, Ratio::ZERO, Ratio::ZERO);
    }
}

fn sector() -> u32 {
    Disks::default().atomic_write
}

pub(crate) fn is_disk_error(kind: Kind) -> bool {
    let is_only_slow = matches!(kind, Kind::SlowDisk | Kind::StallDisk | Kind::ReorderSyncs);
    kind.destroys() || kind.family() == Family::Disk && !is_only_slow
}

pub(crate) fn loses_power(fault: &Fault) -> bool {
    losses(&mut fault.clone()).iter().any(|loss| loss.is_power_loss())
}

/// What the crashes of a fault do to unsynced writes.
fn losses(fault: &mut Fault) -> Vec<&mut CrashLoss> {
    match fault {
        Fault::Crash(it) => vec![&mut it.unsynced],
        Fault::CrashAtPoint(it) => vec![&mut it.unsynced],
        Fault::CrashInRecovery(it) => it.first_unsynced.iter_mut().chain([&mut it.unsynced]).collect(),
        Fault::RollingRestart(it) => vec![&mut it.unsynced],
        Fault::RegionOutage(it) => vec![&mut it.unsynced],
        Fault::ZoneOutage(it) => vec![&mut it.unsynced],
        _ => Vec::new(),
    }
}
