//! Limits and search methods of the linearizability checker.

/// Limits and search method.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Options {
    /// The budget. When it is used up, the verdict is unknown.
    pub limits: Limits,
    /// The search method.
    pub method: Method,
}

/// The budget of a check. When it is used up, the verdict is unknown.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Limits {
    /// The number of configurations to visit, for all keys together. A configuration is a set of linearized
    /// operations and a state.
    pub configurations: u64,
    /// The memory of one search in bytes, without its input. Heap memory of the model's states is not counted, nor
    /// that of the specialized algorithms (about fifty bytes per operation).
    pub bytes: usize,
}

impl Default for Limits {
    /// Three million configurations and one gibibyte: a few seconds.
    fn default() -> Limits {
        Limits { configurations: 3_000_000, bytes: 1 << 30 }
    }
}

/// How the checker searches for a legal order. All methods return the same verdicts within their limits.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Method {
    /// A specialized algorithm for the object if there is one, otherwise the general search.
    #[default]
    Best,
    /// The general search with these reductions.
    General(Reductions),
    /// The search of Wing and Gong with Lowe's memoization, without reductions. Tests check the other methods against
    /// it.
    Plain,
}

impl Method {
    /// The method for the many small searches that produce the evidence. The plain search is too slow for them.
    pub(super) fn quick(self) -> Method {
        match self {
            Method::Best => Method::Best,
            Method::General(_) | Method::Plain => Method::General(Reductions::ALL),
        }
    }
}

/// Reductions of the search space. All are sound. Tests turn them off one by one to show it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Reductions {
    /// Legal read-only operations are linearized immediately.
    pub read_at_once: bool,
    /// Of interchangeable operations, only the one that returns first is tried.
    pub identical_once: bool,
    /// Operations that make the most urgent operation legal are tried first, then those that return first.
    pub urgent_first: bool,
    /// Pending operations take effect only right before an operation that needs them.
    pub pending_last: bool,
    /// A configuration is dropped if another one reached the same state with fewer pending operations.
    pub drop_dominated: bool,
    /// The search uses [`Model::feasible`](crate::linearizability::Model::feasible).
    pub feasible: bool,
    /// The search uses what [`Model::kind`](crate::linearizability::Model::kind) tells about registers.
    pub register: bool,
    /// The search uses what [`Model::kind`](crate::linearizability::Model::kind) tells about queues and stacks: it orders only the
    /// operations that take elements out.
    pub transfers: bool,
}

impl Reductions {
    /// All reductions.
    pub const ALL: Reductions = Reductions {
        read_at_once: true,
        identical_once: true,
        urgent_first: true,
        pending_last: true,
        drop_dominated: true,
        feasible: true,
        register: true,
        transfers: true,
    };
    /// No reductions.
    pub const NONE: Reductions = Reductions {
        read_at_once: false,
        identical_once: false,
        urgent_first: false,
        pending_last: false,
        drop_dominated: false,
        feasible: false,
        register: false,
        transfers: false,
    };
}
