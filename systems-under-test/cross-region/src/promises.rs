//! What the store promises about the history of clients, and after the loss of disks.

use stormglass_core::excuse::{Disturbance, Harm};
use stormglass_core::figure::Figure;
use stormglass_core::history::History;
use stormglass_core::id::NodeId;
use stormglass_core::op::kv::{KvOp, KvRet};
use stormglass_core::random::Ratio;
use stormglass_core::system::System;
use stormglass_core::time::{Duration, Time};
use stormglass_core::tolerance::{Impact, Tolerance};
use stormglass_kit::{Embeds, Group, Protocol};
use stormglass_subject::system_under_test::is_linearizable;
use stormglass_subject::{Judgement, Measures, WholeRun};

use crate::{Mode, RegionRaft, Regions, StoreSettings};

impl Mode {
    /// Whether a history is as linearizable as this mode promises with this many regions. An asynchronous failover may take answers back, and
    /// several active regions promise nothing.
    #[must_use]
    pub fn linearizability(self, regions: usize, history: &History<KvOp, KvRet>) -> Judgement {
        match self {
            Mode::ActiveActive if regions > 1 => Judgement::not_promised(),
            Mode::Asynchronous => Judgement::linearizable_unless_retracted(history),
            Mode::Synchronous | Mode::ActiveActive => {
                Judgement::of_history(is_linearizable(history), history)
            }
        }
    }
}

impl StoreSettings {
    /// The figures of losses in active–active mode, unless a monitor has reported them. Active regions never stop for their lag, so `rpo` is only
    /// an objective, and the scenario's own `rpo` replaces it.
    #[doc(hidden)]
    #[must_use]
    pub fn active_loss_figures<S: System>(&self, run: &WholeRun<'_, S>, measures: &Measures) -> Vec<Figure> {
        if self.mode != Mode::ActiveActive || run.figures.iter().any(|figure| figure.name == Measures::RPO) {
            return Vec::new();
        }
        let is_bounded = run.plan.availability.as_ref().is_some_and(|it| it.rpo.is_some());
        let [rpo, writes] = measures.loss_figures();
        vec![if is_bounded { rpo } else { rpo.at_most(self.rpo) }, writes]
    }

    /// The loss and delay under which the RTO holds.
    pub(crate) const fn tolerance(&self) -> Tolerance {
        Tolerance::new(Ratio::from_percent(5), self.raft.heartbeat_interval)
    }

    /// Whether a check holds after these faults have destroyed data. The store is meant for the loss of one of several regions with all its
    /// disks. Only the Raft of that region, which begins anew, does not keep its promises then, and the RTO holds
    /// only if the other faults at its return are a tolerated loss or delay.
    #[doc(hidden)]
    #[must_use]
    pub fn holds_after_loss<S: Embeds<RegionRaft>>(
        &self,
        regions: &Regions,
        faults: &[Disturbance],
        check: &str,
    ) -> bool {
        let damaging: Vec<&Disturbance> = faults.iter().filter(|it| it.does(Harm::Damages)).collect();
        let hits =
            |it: &Disturbance, nodes: &[NodeId]| nodes.iter().any(|node| it.fault.nodes.contains(node));
        let is_damaged = |&region: &usize| damaging.iter().any(|it| hits(it, regions.nodes(region)));
        let is_total = |it: &Disturbance, nodes: &[NodeId]| {
            let ends = it.fault.until.unwrap_or(Time::MAX);
            let meanwhile = |other: &&&Disturbance| {
                other.fault.at <= ends && other.is_recent(it.fault.at, Duration::ZERO)
            };
            nodes
                .iter()
                .all(|&node| damaging.iter().filter(meanwhile).any(|other| other.does_to(Harm::Wipes, node)))
        };
        let is_meant = match (0..regions.count()).filter(is_damaged).collect::<Vec<_>>()[..] {
            [] => true,
            [region] => {
                let nodes = regions.nodes(region);
                regions.count() > 1 && damaging.iter().all(|it| !hits(it, nodes) || is_total(it, nodes))
            }
            _ => false,
        };
        // The region returns only when it has reached all others, and the fault models of the RTO do not know that.
        let delays_return = |wipe: &&Disturbance| {
            let ends = wipe.fault.until.unwrap_or(Time::MAX);
            let recovered = ends + self.raft.election_timeout_max + self.link_timeout;
            let meanwhile = faults.iter().filter(|it| {
                it.hinders()
                    && !it.does(Harm::Wipes)
                    && it.fault.at <= recovered
                    && it.is_recent(ends, Duration::ZERO)
            });
            let impacts: Vec<Impact> = meanwhile.map(|it| it.impact_under(self.tolerance())).collect();
            impacts.iter().any(|impact| !matches!(impact, Impact::Harmless | Impact::Degraded(..)))
                || !self.tolerance().covers(&impacts)
        };
        let is_late = check.ends_with("within-rto")
            && self.recovers_from_all(regions)
            && damaging.iter().any(delays_return);
        is_meant
            && !is_late
            && damaging.iter().all(|it| it.does(Harm::Wipes))
            && RegionRaft::monitors::<S>(&self.raft, &Group::ALL)
                .iter()
                .all(|monitor| monitor.name() != check)
    }
}
