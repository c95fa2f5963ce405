//! Workloads: the operations that clients invoke, and when.
//!
//! The section `[workload.…]` of a scenario names a workload. The type of a system's operations implements [`Operations`], which draws them.
//! The draws of each operation are keyed by its id, so removing one operation from a plan does not change the others.

use std::fmt::{Debug, Display};
use std::marker::PhantomData;

use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use stormglass_core::id::ClientId;
use stormglass_core::random::{CausalId, Draws, Purpose, Ratio, Seed};
use stormglass_core::time::{Duration, Time};

use crate::boot::Boot;
use crate::configure::settings;
use crate::count::Count;
use crate::fault::{Fault, HotKey, Surge};
use crate::nemesis::Storm;
use crate::plan::{PlannedFault, PlannedOperation, Timeline};
use crate::problem::Problem;
use crate::random::{self, exponential, log_uniform};
use crate::validate::{operation_count, too_many_operations};

pub use bank::{Bank, BankMix};
pub use kv::{Keys, Kv, Mix};
pub use lock::Lock;
pub use requests::Requests;

use numbers::Numbers;

mod kv;
mod bank;
mod lock;
mod numbers;
mod requests;
mod combined;

/// The operations that clients invoke. In files, the name of the section is the workload: `[workload.kv]`.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
pub enum Workload {
    /// Reads, writes and compare-and-swaps of a key-value store.
    Kv(Kv),
    /// Transfers between the accounts of a bank, and reads of all of them.
    Bank(Bank),
    /// Clients acquire, use and release locks.
    Lock(Lock),
    /// Requests to a service behind load balancers, and the work of its operators.
    Requests(Requests),
    /// Operations that only the system defines, with its own settings.
    Custom(
        #[cfg_attr(feature = "schema", schemars(with = "serde_json::Map<String, serde_json::Value>"))]
        toml::Table,
    ),
}

impl Workload {
    /// The name, as in `[workload.kv]`.
    #[must_use]
    pub const fn name(&self) -> &'static str {
        match self {
            Workload::Kv(_) => "kv",
            Workload::Bank(_) => "bank",
            Workload::Lock(_) => "lock",
            Workload::Requests(_) => "requests",
            Workload::Custom(_) => "custom",
        }
    }

    /// Reads the settings of `[workload.custom]`, for operations that only their system defines.
    ///
    /// # Errors
    /// If this is another workload, or a setting is invalid.
    pub fn custom<T: DeserializeOwned>(&self) -> Result<T, Problem> {
        match self {
            Workload::Custom(table) => settings("workload.custom", table),
            other => Err(Problem::wrong_workload("custom", other.name())),
        }
    }
}

/// The type of a system's operations. It draws the operations of a plan.
///
/// A system with its own operations uses `[workload.custom]` and defines the settings there:
///
/// ```
/// use serde::{Deserialize, Serialize};
/// use stormglass_core::random::Seed;
/// use stormglass_plan::problem::Problem;
/// use stormglass_plan::scenario::Scenario;
/// use stormglass_plan::workload::{Operations, Schedule, Workload};
///
/// #[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
/// enum Echo { Say(String) }
///
/// impl std::fmt::Display for Echo {
///     fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
///         let Echo::Say(text) = self;
///         write!(f, "say {text}")
///     }
/// }
///
/// #[derive(Deserialize)]
/// #[serde(deny_unknown_fields)]
/// struct Settings { rate: u32, word: String }
///
/// impl Operations for Echo {
///     const WORKLOAD: &'static str = "custom";
///     fn draw(workload: &Workload, schedule: &mut Schedule<'_, Echo>) -> Result<(), Problem> {
///         let Settings { rate, word } = workload.custom()?;
///         schedule.traffic(rate, |slot, _draws| Echo::Say(format!("{word} {}", slot.id)));
///         Ok(())
///     }
///     fn kind(&self) -> &'static str { "say" }
/// }
///
/// let settings = toml::toml! {
///     rate = 10
///     word = "hello"
/// };
/// let scenario = Scenario::named("echo/calm").system("echo").workload(Workload::Custom(settings));
/// let plan = stormglass_plan::plan::<Echo>(&scenario, Seed(1)).unwrap();
/// assert_eq!(plan.operations[0].op, Echo::Say("hello 1".into()));
/// ```
pub trait Operations: Clone + Debug + Display + PartialEq + Serialize + Send + Sync + 'static {
    /// The workload that describes these operations, as in `[workload.kv]`.
    const WORKLOAD: &'static str;

    /// Draws all operations of one run.
    ///
    /// # Errors
    /// If this is another workload, or a setting is invalid.
    fn draw(workload: &Workload, schedule: &mut Schedule<'_, Self>) -> Result<(), Problem>;

    /// The kind of an operation: `read`. The check `vacuity` requires that operations of each kind succeed.
    fn kind(&self) -> &'static str;

    /// The key that the operation reads or writes, if there is one.
    fn key(&self) -> Option<u64> {
        None
    }

    /// Whether this operation wrote the value that `reader` returned. `returned` is the printed result. The timeline of a failure shows both
    /// operations.
    fn wrote(&self, reader: &Self, returned: &str) -> bool {
        let _ = (reader, returned);
        false
    }

    /// Replaces keys and values by small numbers, to make the operations of a minimized plan easier to read. Equal numbers must stay equal, and
    /// different numbers must stay different.
    fn simplify(operations: &mut [Self]) {
        let _ = operations;
    }
}

/// Collects the operations of a run while they are drawn.
pub struct Schedule<'p, O> {
    seed: Seed,
    boot: Option<&'p Boot>,
    root: CausalId,
    timeline: &'p Timeline,
    storm: &'p Storm,
    clients: u32,
    next_id: u64,
    operations: Vec<PlannedOperation>,
    kind: PhantomData<fn(O)>,
    load_faults: Vec<LoadFault>,
    /// There would be too many operations, so none were drawn.
    too_many: Option<Problem>,
}

/// A fault that adds or changes operations.
#[derive(Clone, Copy)]
struct LoadFault {
    /// Its index in the plan's list of faults.
    index: usize,
    id: u64,
    from: Time,
    until: Time,
    kind: LoadFaultKind,
    /// The number of operations that it has added or moved so far.
    changed: u64,
}

#[derive(Clone, Copy)]
enum LoadFaultKind {
    Surge(u32),
    HotKey(Ratio),
}

/// The operations that a surge adds have ids from `(id of the surge + 1) * SURGE_IDS`, so other operations are the same without the surge.
const SURGE_IDS: u64 = 1 << 32;

/// An operation without its content.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct OperationSlot {
    /// The id of the operation, unique in the run, from 1.
    pub id: u64,
    /// The client that invokes it.
    pub client: ClientId,
    /// Whether a `hot-key` fault requires that the operation uses the hot key.
    pub hot: bool,
}

/// Operations ordered by time; and the index of each load fault in the plan, with the number of operations that it added or moved.
pub(crate) type DrawnOperations = (Vec<PlannedOperation>, Vec<(usize, u64)>);

impl<'p, O: Operations> Schedule<'p, O> {
    pub(crate) fn new(
        seed: Seed,
        boot: Option<&'p Boot>,
        timeline: &'p Timeline,
        storm: &'p Storm,
        clients: u32,
        faults: &[PlannedFault],
    ) -> Schedule<'p, O> {
        let load_fault = |(index, fault): (usize, &PlannedFault)| {
            let kind = match fault.inject {
                Fault::Surge(Surge { factor }) => LoadFaultKind::Surge(factor),
                Fault::HotKey(HotKey { share }) => LoadFaultKind::HotKey(share),
                _ => return None,
            };
            let (from, until) = (fault.at, fault.until);
            Some(LoadFault { index, id: fault.id, from, until, kind, changed: 0 })
        };
        Schedule {
            seed,
            boot,
            root: CausalId::root(seed, Purpose::Workload),
            timeline,
            storm,
            clients,
            next_id: 1,
            operations: Vec::new(),
            kind: PhantomData,
            load_faults: faults.iter().enumerate().filter_map(load_fault).collect(),
            too_many: None,
        }
    }

    /// The operations.
    ///
    /// # Errors
    /// If there would be too many operations.
    pub(crate) fn into_operations(mut self) -> Result<DrawnOperations, Problem> {
        if let Some(problem) = self.too_many {
            return Err(problem);
        }
        if !self.load_faults.is_empty() {
            sort_by_time(&mut self.operations);
        }
        Ok((self.operations, changed_operations(&self.load_faults)))
    }

    /// The number of clients.
    #[must_use]
    pub const fn clients(&self) -> u32 {
        self.clients
    }

    /// Draws a number for the whole run, such as the number of keys. All magnitudes in the range are equally likely.
    #[must_use]
    pub fn size(&self, name: &str, range: Count) -> u64 {
        self.sizes(name, range)[1]
    }

    /// The same number for after the boot, and for the boot. Other seeds can share only the second one.
    fn sizes(&self, name: &str, range: Count) -> [u64; 2] {
        [self.seed, self.boot.map_or(self.seed, |boot| boot.seed)].map(|seed| {
            log_uniform(&mut random::draws(seed, Purpose::Workload, name), range.min.into(), range.max.into())
        })
    }

    /// The operations so far.
    #[must_use]
    pub fn operations(&self) -> &[PlannedOperation] {
        &self.operations
    }

    /// Adds `rate` operations per second, for all clients together, as a Poisson process. They are invoked in the warm-up and chaos phases, and
    /// in the first half of the last phase. In dense and long storms, the chaos phase has a lower rate, and in narrow ones it may have a higher one. `op` returns the content of each operation. If there
    /// would be too many operations for one run, drawing the plan fails.
    pub fn traffic(&mut self, rate: u32, mut op: impl FnMut(OperationSlot, &mut Draws) -> O) {
        self.traffic_in_parts(rate, |slot, draws, _| op(slot, draws));
    }

    /// The same, but `op` also learns whether the operation belongs to the boot.
    fn traffic_in_parts(&mut self, rate: u32, mut op: impl FnMut(OperationSlot, &mut Draws, bool) -> O) {
        let Timeline { warm_up, chaos, settle, end, .. } = *self.timeline;
        let finish = end.since(settle) / 2;
        let &Storm { thinning, crowding, .. } = self.storm;
        let thin_from = if thinning > 1 || crowding > 1 { warm_up } else { chaos };
        let busy = thin_from.since(Time::ZERO)
            + chaos.since(thin_from) * u64::from(crowding) / u64::from(thinning)
            + finish;
        let all = self.operations.len() as u128 + operation_count(busy, rate);
        if let Some(problem) = too_many_operations("workload", all) {
            self.too_many = Some(problem);
            return;
        }
        let expected = busy.as_nanos() as f64 * f64::from(rate) / 1e9;
        // Four standard deviations more, so that the list almost never grows.
        self.operations.reserve((expected + 4.0 * libm::sqrt(expected)) as usize + 1);
        let booted = self.boot.map_or(Time::ZERO, |boot| boot.until);
        if let Some(boot) = self.boot {
            let own = std::mem::replace(&mut self.root, CausalId::root(boot.seed, Purpose::Workload));
            self.poisson(rate.into(), Time::ZERO, booted, &mut op);
            self.root = own;
        }
        self.poisson(rate.into(), booted, thin_from, &mut op);
        self.poisson(f64::from(rate) * f64::from(crowding) / f64::from(thinning), thin_from, chaos, &mut op);
        self.poisson(rate.into(), settle, settle + finish, &mut op);
        self.surges(rate, &mut op);
    }

    /// Adds the operations of surges.
    fn surges(&mut self, rate: u32, op: &mut impl FnMut(OperationSlot, &mut Draws, bool) -> O) {
        let next_id = self.next_id;
        for index in 0..self.load_faults.len() {
            let LoadFault { id, from, until, kind: LoadFaultKind::Surge(factor), .. } =
                self.load_faults[index]
            else {
                continue;
            };
            self.next_id = (id + 1) * SURGE_IDS;
            let before = self.operations.len();
            let rate = rate.saturating_mul(factor.saturating_sub(1));
            self.poisson(rate.into(), from, until.min(self.timeline.chaos), op);
            self.load_faults[index].changed = (self.operations.len() - before) as u64;
        }
        self.next_id = next_id;
    }

    /// Whether a `hot-key` fault changes the key of the operation `id` at the time `at`.
    fn is_hot(&mut self, id: u64, at: Time) -> bool {
        let mut hot = false;
        for fault in &mut self.load_faults {
            let LoadFaultKind::HotKey(share) = fault.kind else { continue };
            let key = self.root.child(id).child(fault.id + 1);
            if (fault.from..fault.until).contains(&at) && Draws::new(key, Purpose::Workload).chance(share) {
                hot = true;
                fault.changed += 1;
            }
        }
        hot
    }

    fn poisson(
        &mut self,
        rate: f64,
        from: Time,
        until: Time,
        op: &mut impl FnMut(OperationSlot, &mut Draws, bool) -> O,
    ) {
        if rate == 0.0 || self.clients == 0 {
            return;
        }
        let mean = 1e9 / rate;
        let mut exact = from;
        loop {
            let mut draws = Draws::new(self.root.child(self.next_id), Purpose::Workload);
            exact += Duration::from_nanos((exponential(&mut draws) * mean) as u64);
            // Whole microseconds keep saved plans readable.
            let at = Time::from_nanos(exact.as_nanos() / 1_000 * 1_000);
            if at >= until {
                return;
            }
            let client = ClientId(draws.below(u64::from(self.clients)) as u32);
            let hot = !self.load_faults.is_empty() && self.is_hot(self.next_id, at);
            let is_in_boot = self.boot.is_some_and(|boot| at < boot.until);
            let op = op(OperationSlot { id: self.next_id, client, hot }, &mut draws, is_in_boot);
            self.push(at, client, op);
        }
    }

    /// Adds operations after all others, such as final reads. They are spread evenly over the third quarter of the last phase, so that a quarter
    /// is left to complete them.
    pub fn last(&mut self, operations: impl ExactSizeIterator<Item = (ClientId, O)>) {
        let Timeline { settle, end, .. } = *self.timeline;
        let quarter = end.since(settle) / 4;
        let count = operations.len() as u64;
        for (index, (client, op)) in operations.enumerate() {
            let offset = u128::from(quarter.as_nanos()) * index as u128 / u128::from(count.max(1));
            self.push(settle + quarter * 2 + Duration::from_nanos(offset as u64), client, op);
        }
    }

    /// Replaces the content of the operations so far that are due in the last phase. A system that is only eventually consistent can be
    /// judged exactly if nothing changes it there.
    pub fn replace_late(&mut self, op: &O) {
        let settle = self.timeline.settle;
        for planned in self.operations.iter_mut().filter(|planned| planned.at >= settle) {
            planned.op = op.clone().into();
        }
    }

    fn push(&mut self, at: Time, client: ClientId, op: O) {
        self.operations.push(PlannedOperation { id: self.next_id, at, client, op: op.into() });
        self.next_id += 1;
    }
}

/// Not a method of [`Schedule`], because those are compiled again for each type of operations.
fn sort_by_time(operations: &mut [PlannedOperation]) {
    operations.sort_by_key(|operation| (operation.at, operation.id));
}

fn changed_operations(faults: &[LoadFault]) -> Vec<(usize, u64)> {
    faults.iter().map(|fault| (fault.index, fault.changed)).collect()
}
