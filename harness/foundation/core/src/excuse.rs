//! What a fault can explain. Checks ask this module, and never compare the names of faults.
//!
//! An excuse names its fault, covers only what that fault can explain, and ends.

use crate::id::NodeId;
use crate::monitor::KnownFault;
use crate::random::Ratio;
use crate::time::{Duration, Time};
use crate::tolerance::{Impact, Tolerance};

/// A detail of what a fault does, beyond its [`Impact`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Harm {
    /// It can destroy data on the disks of its nodes.
    Damages,
    /// It destroys all data of its nodes.
    Wipes,
    /// Its nodes go down once, and stay down while it lasts.
    StaysDown,
    /// Its nodes neither send nor receive while it lasts, although they keep their memory.
    Silences,
    /// It takes a whole zone away.
    TakesZone,
    /// It takes a whole region away.
    TakesRegion,
    /// It can delay what its nodes do by themselves: their steps, timers and syncs.
    HoldsUp,
    /// It stops a clock.
    StopsClock,
    /// It can cost a correct system some time, although its impact is harmless.
    CostsTime,
    /// No program notices it while the program runs.
    Unnoticed,
    /// Its clients stop for a while.
    StopsClient,
    /// Its clients lose their memory.
    KillsClient,
    /// Its nodes get a stop signal, and time to finish their work.
    StopsGracefully,
    /// Programs may notice it only minutes after its end.
    Lingers,
}

/// A fault that has begun, with what it does.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Disturbance {
    /// The fault. Its kind is for messages only.
    pub fault: KnownFault,
    /// What it has done to its nodes.
    pub impact: Impact,
    harms: &'static [Harm],
    /// The share of messages that it delays, if it does nothing else.
    delayed: Option<Ratio>,
}

impl Disturbance {
    /// A fault with this impact and these details.
    #[must_use]
    pub const fn new(fault: KnownFault, impact: Impact, harms: &'static [Harm]) -> Disturbance {
        Disturbance { fault, impact, harms, delayed: None }
    }

    /// It does nothing but delay this share of the messages.
    #[must_use]
    pub const fn delaying(mut self, share: Ratio) -> Disturbance {
        self.delayed = Some(share);
        self
    }

    /// Its impact on a system with this tolerance. Messages that come too late for it explain no more than lost ones.
    #[must_use]
    pub fn impact_under(&self, tolerance: Tolerance) -> Impact {
        match self.delayed {
            Some(share) if !tolerance.covers(&[self.impact]) => Impact::Degraded(share, Duration::ZERO),
            _ => self.impact,
        }
    }

    /// Whether the fault does this.
    #[must_use]
    pub fn does(&self, harm: Harm) -> bool {
        self.harms.contains(&harm)
    }

    /// Whether the fault does this to a node.
    #[must_use]
    pub fn does_to(&self, harm: Harm, node: NodeId) -> bool {
        self.does(harm) && self.fault.nodes.contains(&node)
    }

    /// Whether it can delay a correct system at all.
    #[must_use]
    pub fn hinders(&self) -> bool {
        self.impact != Impact::Harmless || self.does(Harm::CostsTime)
    }

    /// Whether it is active at the time `at`, or has ended at most `span` earlier.
    #[must_use]
    pub fn is_recent(&self, at: Time, span: Duration) -> bool {
        self.fault.until.is_none_or(|until| at.since(until) <= span)
    }

    /// When it last changed anything, if it is `now`. A node that stays down changes nothing between its crash and its return.
    #[must_use]
    pub fn last_change(&self, now: Time) -> Time {
        self.fault.until.unwrap_or(if self.does(Harm::StaysDown) { self.fault.at } else { now })
    }

    /// Whether it explains that a node lacks data which the node had at the time `had`. A wipe explains nothing that was written after it.
    #[must_use]
    pub fn explains_loss(&self, node: NodeId, had: Time) -> bool {
        let is_over = self.does(Harm::Wipes) && self.fault.until.is_some_and(|until| until < had);
        self.does_to(Harm::Damages, node) && !is_over
    }
}

/// Until when a node may take to react to something that happened at the time `at`, if it needs `span` without a fault.
#[must_use]
pub fn end_of_reaction(faults: &[Disturbance], node: NodeId, at: Time, span: Duration) -> Time {
    let delaying = faults.iter().filter(|it| it.does_to(Harm::HoldsUp, node));
    delaying.fold(at + span, |end, it| match it.fault.until {
        _ if it.fault.at > end => end,
        Some(until) => end.max(until + span),
        None => Time::MAX,
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    fn at(seconds: u64) -> Time {
        Time::ZERO + Duration::from_secs(seconds)
    }

    fn on_n1(from: u64, until: Option<u64>, harms: &'static [Harm]) -> Disturbance {
        let fault = KnownFault { kind: "any", at: at(from), until: until.map(at), nodes: vec![NodeId(1)] };
        Disturbance::new(fault, Impact::Other, harms)
    }

    #[test]
    fn a_wipe_explains_only_the_loss_of_what_its_node_had_before() {
        let wipe = on_n1(5, Some(7), &[Harm::Damages, Harm::Wipes]);
        let explains = |node, had| wipe.explains_loss(NodeId(node), at(had));
        assert_eq!([explains(1, 4), explains(2, 4), explains(1, 8)], [true, false, false]);
    }

    #[test]
    fn only_a_fault_that_holds_the_node_up_in_time_extends_its_reaction() {
        let faults =
            [on_n1(2, Some(9), &[Harm::HoldsUp]), on_n1(3, None, &[]), on_n1(20, None, &[Harm::HoldsUp])];
        let end = |node| end_of_reaction(&faults, NodeId(node), at(1), Duration::from_secs(5));
        assert_eq!([end(1), end(2)], [at(14), at(6)]);
    }
}
