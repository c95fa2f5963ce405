//! Steps through a run: event by event, forward and backward, or directly to a moment.
//!
//! To go back, the run continues from an earlier copy of the simulation. A system that cannot be copied starts again.
//! The distance between copies grows with the run, so that their number stays limited.

use std::sync::Arc;

use stormglass_core::disk::Disk;
use stormglass_core::id::{Address, NodeId};
use stormglass_core::random::CausalId;
use stormglass_core::time::Time;
use stormglass_core::trace::{Kind, Record};
use stormglass_kernel::HostSnapshot;
use stormglass_plan::engine::Tracing;
use stormglass_plan::plan::Plan;
use stormglass_plan::problem::Problem;
use stormglass_subject::{ConfiguredSystem, Simulation};

use crate::run::fresh_thread;
use crate::run::panics::catch_panic;

/// The largest number of copies.
const COPIES: usize = 64;
/// The initial number of events between two copies.
const STRIDE: u64 = 256;
/// The same for a costly system, whose copies are whole clusters of processes.
const COSTLY: (usize, u64) = (8, 1_024);

/// Steps through the run of one plan.
pub struct Walk {
    simulation: Box<dyn Simulation>,
    plan: Arc<Plan>,
    events: u64,
    last: Vec<Record>,
    /// Starts the run again if the system cannot be copied.
    system: Arc<dyn ConfiguredSystem>,
    /// Copies of the simulation, each with its number of events. The first one is the beginning. Empty if the system
    /// cannot be copied.
    copies: Vec<(u64, Box<dyn Simulation>)>,
    /// The number of events at the last attempt to copy.
    copied_at: u64,
    capacity: usize,
    stride: u64,
    panic: Option<String>,
}

impl Walk {
    /// Returns an error if the constructor of a node or client panics.
    pub(crate) fn new(system: Arc<dyn ConfiguredSystem>, plan: Arc<Plan>) -> Result<Walk, Problem> {
        let simulation = catch_panic(|| fresh_thread::start(&system, &plan, Tracing::On))
            .map_err(|panic| panic.problem("before the first event"))?;
        let (last, copies) = (Vec::new(), Vec::new());
        let (capacity, stride) = if system.facts().is_costly { COSTLY } else { (COPIES, STRIDE) };
        let mut walker = Walk {
            simulation,
            plan,
            system,
            events: 0,
            last,
            copies,
            copied_at: 0,
            capacity,
            stride,
            panic: None,
        };
        if fresh_thread::can_copy(&*walker.system) {
            walker.keep_copy();
        }
        Ok(walker)
    }

    /// If `Clone` of the system panics, as it does for a copy of programs that is refused, the walk has one copy fewer.
    fn keep_copy(&mut self) {
        self.copies.extend(catch_panic(|| (self.events, self.simulation.copy())));
        self.copied_at = self.events;
    }

    fn step(&mut self, until: Time) -> bool {
        if self.panic.is_some() {
            return false;
        }
        stormglass_before_event(self.events);
        match catch_panic(|| self.simulation.step(until)) {
            Ok(false) => return false,
            stepped => self.panic = stepped.err().map(|panic| panic.line()),
        }
        self.events += 1;
        self.last = self.simulation.take_records();
        if let Some(text) = self.panic.clone() {
            let (at, id) = (self.simulation.now(), CausalId::from_u64(0));
            self.last.push(Record {
                at,
                address: None,
                peer: None,
                kind: Kind::Log,
                id,
                cause: id,
                text,
                details: Default::default(),
            });
        } else if !self.copies.is_empty() && self.events >= self.copied_at + self.stride {
            self.keep_copy();
            if self.copies.len() > self.capacity {
                self.stride *= 2;
                let mut index = 0;
                self.copies.retain(|_| {
                    index += 1;
                    index % 2 == 1
                });
            }
        }
        true
    }

    /// Goes back to the last copy that `fits`, or to the beginning.
    fn rewind(&mut self, fits: impl Fn(u64, &dyn Simulation) -> bool) {
        if !fresh_thread::can_copy(&*self.system) {
            self.copies.clear();
        }
        let index = self.copies.iter().rposition(|(events, copy)| fits(*events, &**copy)).unwrap_or(0);
        let copy = self.copies.get(index).and_then(|copy| catch_panic(|| copy.clone()).ok());
        (self.events, self.simulation) =
            copy.unwrap_or_else(|| (0, fresh_thread::start(&self.system, &self.plan, Tracing::On)));
        self.last.clear();
        self.panic = None;
    }
}

/// A place for the breakpoint of a debugger. The manual names it.
#[inline(never)]
fn stormglass_before_event(events: u64) {
    std::hint::black_box(events);
}

impl Walk {
    /// Processes the next event; returns `false` at the end of the run.
    pub fn forward(&mut self) -> bool {
        self.step(Time::MAX)
    }

    /// Undoes the last event; returns `false` at the beginning.
    pub fn back(&mut self) -> bool {
        let Some(target) = self.events.checked_sub(1) else { return false };
        self.rewind(|events, _| events <= target);
        while self.events < target && self.step(Time::MAX) {}
        true
    }

    /// Goes to the moment `at`, after all events that are due by then.
    pub fn to(&mut self, at: Time) {
        if at < self.simulation.now() {
            self.rewind(|_, copy| copy.now() <= at);
        }
        while self.step(at) {}
        if self.panic.is_none() {
            self.simulation.advance_to(at.min(self.plan.timeline.end));
        }
    }

    /// The virtual time.
    pub fn now(&self) -> Time {
        self.simulation.now()
    }

    /// How many events have been processed.
    pub fn events(&self) -> u64 {
        self.events
    }

    /// The last event and its consequences.
    pub fn last(&self) -> &[Record] {
        &self.last
    }

    /// The nodes, then the clients.
    pub fn members(&self) -> Vec<Address> {
        let cluster = &self.plan.cluster;
        (0..cluster.len()).map(|index| cluster.address_at(index)).collect()
    }

    /// The state of a node or client; `None` if it does not exist.
    pub fn snapshot(&self, address: Address) -> Option<HostSnapshot> {
        self.simulation.snapshot(address)
    }

    /// The message of the panic, if the last event has ended the run with one.
    pub fn panic(&self) -> Option<&str> {
        self.panic.as_deref()
    }

    /// The disk of a node; `None` if there is no such node.
    pub fn disk(&self, node: NodeId) -> Option<&Disk> {
        self.simulation.disk(node)
    }
}
