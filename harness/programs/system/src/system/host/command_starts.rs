//! The test commands that clients have invoked, and when each one may start.

use stormglass_core::history::Outcome;
use stormglass_core::id::{ClientId, NodeId};

use crate::system::workloads::commands::Kind;

/// Why an operation has no result.
const KILLED: &str = "killed, because the last command begins";

#[derive(Clone, Default)]
pub(crate) struct Starts {
    /// In the order of their invocations.
    all: Vec<Start>,
    has_begun: bool,
    /// Whether a fault has killed a command.
    is_spoiled: bool,
    has_last: bool,
    /// Whether a command of the chaos phase has exited with status 0.
    pub(crate) has_passed: bool,
    pub(crate) is_over: bool,
}

#[derive(Clone)]
pub(crate) struct Start {
    pub(crate) client: ClientId,
    /// `None` if there is nothing to run.
    node: Option<NodeId>,
    pub(crate) name: String,
    pub(crate) kind: Kind,
    pub(crate) stage: Stage,
}

#[derive(Clone, PartialEq, Eq)]
pub(crate) enum Stage {
    Waiting,
    /// Its node is to start it.
    Due,
    Running,
    /// Its node is to kill it.
    Unwanted,
    Ended(Outcome<()>),
}

impl Starts {
    pub(crate) fn add(&mut self, client: ClientId, node: Option<NodeId>, name: &str, kind: Kind) {
        self.all.push(Start { client, node, name: name.to_owned(), kind, stage: Stage::Waiting });
        self.has_last |= kind.is_last();
    }

    /// Whether the first command has ended.
    pub(crate) const fn has_begun(&self) -> bool {
        self.has_begun
    }

    /// The first one of a node that is wanted.
    pub(crate) fn on(&mut self, node: NodeId, is_wanted: impl Fn(&Start) -> bool) -> Option<&mut Start> {
        self.all.iter_mut().find(|start| start.node == Some(node) && is_wanted(start))
    }

    /// All processes of a node have ended.
    pub(crate) fn abort(&mut self, node: NodeId, why: &'static str) {
        for start in self
            .all
            .iter_mut()
            .filter(|it| it.node == Some(node) && matches!(it.stage, Stage::Running | Stage::Unwanted))
        {
            (start.stage, self.is_spoiled) = (Stage::Ended(Outcome::Info(why.into())), true);
        }
    }

    pub(crate) fn take_outcome(&mut self, client: ClientId) -> Option<Outcome<()>> {
        let index = self
            .all
            .iter()
            .position(|start| start.client == client && matches!(start.stage, Stage::Ended(_)))?;
        if let Stage::Ended(outcome) = self.all.remove(index).stage { Some(outcome) } else { None }
    }

    /// Applies the rules until nothing changes. `is_signalled` tells whether a program has said that the set-up is complete.
    pub(crate) fn advance(&mut self, is_signalled: bool) {
        loop {
            for start in self.all.iter().filter(|start| matches!(start.stage, Stage::Ended(_))) {
                self.has_begun |= start.kind == Kind::First;
                self.is_over |= start.kind.is_last();
                self.has_passed |=
                    start.kind.is_in_the_middle() && start.stage == Stage::Ended(Outcome::Ok(()));
            }
            let next =
                (0..self.all.len()).find_map(|index| Some((index, self.next_stage(index, is_signalled)?)));
            let Some((index, stage)) = next else { return };
            self.all[index].stage = stage;
        }
    }

    fn next_stage(&self, index: usize, is_signalled: bool) -> Option<Stage> {
        let Start { kind, ref stage, node, .. } = self.all[index];
        let open = || {
            self.all
                .iter()
                .enumerate()
                .filter(|&(other, it)| other != index && !matches!(it.stage, Stage::Ended(_)))
        };
        let skipped = |why: &'static str| Some(Stage::Ended(Outcome::Fail(why.into())));
        let may_start = match (stage, kind) {
            (Stage::Waiting | Stage::Due, _) if kind.is_in_the_middle() && self.has_last => {
                return skipped("not started before the last command");
            }
            (Stage::Running, _)
                if kind.is_in_the_middle() && open().any(|(_, it)| it.kind == Kind::Eventually) =>
            {
                return Some(Stage::Unwanted);
            }
            (Stage::Waiting, Kind::First) => is_signalled,
            (Stage::Waiting, _) if !self.has_begun => false,
            (Stage::Waiting, Kind::Eventually | Kind::Finally) if open().next().is_some() => false,
            (Stage::Waiting, Kind::Finally) if self.is_spoiled && node.is_some() => {
                return skipped("not started, because a fault has killed a command");
            }
            (Stage::Waiting, Kind::Eventually | Kind::Finally | Kind::Anytime) => true,
            // An earlier one comes first, so that parallel drivers cannot keep a serial one waiting.
            (Stage::Waiting, _) => !open().any(|(other, it)| {
                it.kind != Kind::Anytime
                    && (kind, it.kind) != (Kind::Parallel, Kind::Parallel)
                    && (other < index || it.stage != Stage::Waiting)
            }),
            _ => false,
        };
        may_start.then(|| if node.is_some() { Stage::Due } else { Stage::Ended(Outcome::Ok(())) })
    }
}

impl Start {
    /// Its node has killed it.
    pub(crate) fn note_kill(&mut self) {
        self.stage = Stage::Ended(Outcome::Info(KILLED.into()));
    }

    pub(crate) const fn is_last(&self) -> bool {
        self.kind.is_last()
    }
}
