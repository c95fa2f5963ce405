//! Milestones: the few events of a system that show the course of an incident. The page of a run marks them in its charts.
//!
//! `docs/reference/reports.md` has the rules.

/// A step of an incident, such as the detection of an outage or the promotion of a standby.
#[must_use]
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Milestone {
    kind: MilestoneKind,
    text: String,
    state: Option<StateOf>,
}

impl Milestone {
    /// `text` says what the node or client did, without naming it: `suspects us-east-1`.
    pub fn new(kind: MilestoneKind, text: impl Into<String>) -> Milestone {
        Milestone { kind, text: text.into(), state: None }
    }

    /// Declares that the text describes a state, which may be reported again and again: `points DNS to us-west-2`. It is marked only if it
    /// differs from the previous state of the same kind and owner.
    pub fn state_of(self, owner: StateOf) -> Milestone {
        Milestone { state: Some(owner), ..self }
    }

    /// Whose [state](Milestone::state_of) it describes, if any.
    #[must_use]
    pub const fn state(&self) -> Option<StateOf> {
        self.state
    }

    /// Its kind.
    #[must_use]
    pub const fn kind(&self) -> MilestoneKind {
        self.kind
    }

    /// What the node or client did.
    #[must_use]
    pub fn text(&self) -> &str {
        &self.text
    }
}

/// The owner of a [state](Milestone::state_of).
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum StateOf {
    /// The whole system, whichever node reports it.
    System,
    /// The node or client that reports it.
    Host,
}

/// The kind of a milestone. Each kind has its own row of marks, in this order.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[non_exhaustive]
pub enum MilestoneKind {
    /// An operator or a rollout changes a setting, a version or data.
    Change,
    /// The system notices a failure.
    Detection,
    /// The system decides to take work away from a node or region.
    Failover,
    /// A restore from a backup begins, makes progress or ends.
    Restore,
    /// A node or region becomes the leader or primary.
    Promotion,
    /// DNS sends clients elsewhere.
    Dns,
    /// An alert fires.
    Alert,
    /// A change is taken back.
    Rollback,
    /// Work returns to a node or region that has recovered.
    Failback,
    /// An alert is resolved.
    Resolution,
    /// A kind of the system's own, with its name: `rebalancing`.
    Other(&'static str),
}

impl MilestoneKind {
    /// The name on pages.
    #[must_use]
    pub const fn name(self) -> &'static str {
        match self {
            MilestoneKind::Change => "change",
            MilestoneKind::Detection => "detection",
            MilestoneKind::Failover => "failover",
            MilestoneKind::Restore => "restore",
            MilestoneKind::Promotion => "promotion",
            MilestoneKind::Dns => "DNS",
            MilestoneKind::Alert => "alert",
            MilestoneKind::Rollback => "rollback",
            MilestoneKind::Failback => "failback",
            MilestoneKind::Resolution => "resolution",
            MilestoneKind::Other(name) => name,
        }
    }
}
