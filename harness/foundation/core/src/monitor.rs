//! Monitors: checks of the state of nodes and disks while a run is in progress.
//!
//! `docs/reference/monitors.md` has the rules.

use crate::clock::LocalClock;
use crate::cluster::Cluster;
use crate::counts::Counts;
use crate::coverage::Coverage;
use crate::disk::Disk;
use crate::excuse::Disturbance;
use crate::figure::Figure;
use crate::history::Retractions;
use crate::id::{ClientId, NodeId};
use crate::system::System;
use crate::time::Time;
use crate::tolerance::Impact;
use crate::verdict::Verdict;

/// Read access to all nodes and disks at one moment.
pub trait View<S: System> {
    /// The members of the run.
    fn cluster(&self) -> &Cluster;

    /// The state of a node. `None` while the node is down.
    fn node(&self, id: NodeId) -> Option<&S::Node>;

    /// The disk of a node, also while the node is down.
    fn disk(&self, id: NodeId) -> &Disk;

    /// The clocks of a node, if this view knows them.
    fn clock(&self, _id: NodeId) -> Option<&LocalClock> {
        None
    }

    /// The faults that have begun, in order. Each call builds the list again.
    fn faults(&self) -> Vec<KnownFault>;

    /// What each of [these faults](View::faults) does, in the same order.
    fn impacts(&self) -> Vec<Impact> {
        vec![Impact::Other; self.faults().len()]
    }

    /// [These faults](View::faults) with all that they do. A check that excuses something asks them what they can explain.
    fn disturbances(&self) -> Vec<Disturbance> {
        let faults = self.faults().into_iter().zip(self.impacts());
        faults.map(|(fault, impact)| Disturbance::new(fault, impact, &[])).collect()
    }

    /// Whether a fault has destroyed data on the disk of this node, or has let it confirm a sync that it did not do.
    fn is_damaged(&self, _id: NodeId) -> bool {
        false
    }

    /// Whether the network loses some messages even without a fault.
    fn loses_messages(&self) -> bool {
        false
    }

    /// When the last fault ended; `None` while one is active.
    fn calm_since(&self) -> Option<Time>;
}

/// A fault that has begun.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct KnownFault {
    /// Its kind: `region-outage`.
    pub kind: &'static str,
    /// When it began.
    pub at: Time,
    /// When it ended; `None` while it is active.
    pub until: Option<Time>,
    /// The nodes that it affected.
    pub nodes: Vec<NodeId>,
}

/// Checks one invariant during a run.
///
/// The engine stops calling a monitor after its first verdict that is not ok. Monitors must implement [`Clone`], because a run can
/// be copied and continued in several ways.
///
/// The verdict `Verdict::unknown("limits", …)` stops the run at once, and no other check judges the unfinished run. A monitor with
/// the name `limits` cannot be turned off. Neither can this verdict of any monitor in a system with an
/// [operating system](System::OPERATING_SYSTEM).
pub trait Monitor<S: System>: CloneMonitor<S> {
    /// The name of the check: `one-leader-per-term`.
    fn name(&self) -> &'static str;

    /// The invariant in one sentence, for `list checks`.
    fn about(&self) -> &'static str {
        "an invariant of this system"
    }

    /// A node has reported an event with [`Context::emit`](crate::context::Context::emit). Its step has ended.
    fn on_event(&mut self, at: Time, node: NodeId, event: &S::Event, world: &dyn View<S>) -> Verdict;

    /// `false` if `on_event` ignores all events of this [kind](System::frequent_kind), so that the engine may leave them out.
    fn reads(&self, _event: &S::Event) -> bool {
        true
    }

    /// A client has reported an event. Its step has ended.
    fn on_client_event(
        &mut self,
        _at: Time,
        _client: ClientId,
        _event: &S::Event,
        _world: &dyn View<S>,
    ) -> Verdict {
        Verdict::Ok
    }

    /// A node has crashed. Its disk already has the content that the node will find after a restart.
    fn on_crash(&mut self, _at: Time, _node: NodeId, _world: &dyn View<S>) -> Verdict {
        Verdict::Ok
    }

    /// The run has ended. Check what can be checked only at the end.
    fn on_end(&mut self, _at: Time, _world: &dyn View<S>) -> Verdict {
        Verdict::Ok
    }

    /// What this monitor has measured. Called once: after `on_end`, or after its verdict.
    fn figures(&self) -> Vec<Figure> {
        Vec::new()
    }

    /// Adds what it has counted for other checks and claims than its own. Called once, like [`Monitor::figures`].
    fn add_counts(&self, _counts: &mut Counts) {}

    /// How many cases this monitor has judged and excused so far. With `None`, reports count all events of the system.
    fn coverage(&self) -> Option<Coverage> {
        None
    }

    /// The writes that the system has lost so far, for the measures `lost writes` and `RPO`. A monitor that returns `Some` must do so from the
    /// start. It then runs to the end, also after its verdict and if its check is turned off.
    fn retractions(&self) -> Option<Retractions> {
        None
    }
}

/// Clones a boxed monitor. Implemented for every monitor that is [`Clone`].
pub trait CloneMonitor<S: System> {
    /// Returns a copy of this monitor with its state.
    fn clone_monitor(&self) -> Box<dyn Monitor<S>>;
}

impl<S: System, M: Monitor<S> + Clone + 'static> CloneMonitor<S> for M {
    fn clone_monitor(&self) -> Box<dyn Monitor<S>> {
        Box::new(self.clone())
    }
}

impl<S: System> Clone for Box<dyn Monitor<S>> {
    fn clone(&self) -> Self {
        (**self).clone_monitor()
    }
}
