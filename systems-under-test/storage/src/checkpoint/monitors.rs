//! The invariants of recovery.

use stormglass_core::coverage::Coverage;
use stormglass_core::prelude::*;
use stormglass_kit::monitors::violated;
use stormglass_kit::{Command, ExactlyOnce, Index, StateMachine};

use super::store::MARK;
use super::{Checkpointed, Event, Settings};

type World<'a, M> = &'a dyn View<Checkpointed<M>>;

pub(super) fn all<M: StateMachine>(settings: &Settings) -> Vec<Box<dyn Monitor<Checkpointed<M>>>> {
    let mut monitors: Vec<Box<dyn Monitor<Checkpointed<M>>>> = vec![
        Box::new(RecoveredState {
            model: ExactlyOnce::default(),
            visible: Index::ZERO,
            in_doubt: Vec::new(),
            replayed: Index::ZERO,
            judged: 0,
        }),
        Box::new(RestartTime {
            bound: settings.restart_within,
            started: None,
            cases: Coverage::new("starts", 0, 0),
        }),
    ];
    // If bits flip between two recoveries, their results may differ.
    if !settings.disk_may_rot {
        monitors.push(Box::new(Idempotent::default()));
    }
    monitors
}

/// Compares each recovered state with a copy of the state machine that never crashes.
#[derive(Clone)]
struct RecoveredState<M: StateMachine> {
    model: ExactlyOnce<M>,
    /// The last entry that clients could see. The model has applied it.
    visible: Index,
    /// The entries after it. A crash may keep or lose them.
    in_doubt: Vec<Command<M::Command>>,
    replayed: Index,
    judged: u64,
}

impl<M: StateMachine> RecoveredState<M> {
    /// Applies the entries up to `last`, and forgets later ones.
    fn make_visible(&mut self, last: Index) {
        for command in self.in_doubt.drain(..).take((last.0 - self.visible.0) as usize) {
            self.visible = self.visible.next();
            self.model.apply(self.visible, command);
        }
    }

    /// What is wrong with a recovered state.
    fn error(&self, index: Index, digest: u64) -> Option<String> {
        if index < self.visible {
            return Some(format!("entry {} had been committed", self.visible));
        }
        let mut expected = self.clone();
        expected.make_visible(index);
        if expected.visible < index {
            return Some(format!("the log ended at entry {}", expected.visible));
        }
        (expected.model.digest() != digest)
            .then(|| "its state or its sessions are not the result of these entries".to_owned())
    }
}

impl<M: StateMachine> Monitor<Checkpointed<M>> for RecoveredState<M> {
    fn name(&self) -> &'static str {
        "recovered-state"
    }

    fn about(&self) -> &'static str {
        "a recovered state is the result of all committed entries, and perhaps of some that were in progress"
    }

    fn on_event(&mut self, at: Time, node: NodeId, event: &Event<M::Command>, _: World<'_, M>) -> Verdict {
        match *event {
            Event::Logging(command) => self.in_doubt.push(command),
            Event::Committed(index) => self.make_visible(index),
            Event::Serving => self.make_visible(self.replayed),
            Event::Replayed { index, digest } => {
                self.replayed = index;
                self.judged += 1;
                if let Some(error) = self.error(index, digest) {
                    let summary = format!("{node} recovered up to entry {index}, but {error}");
                    return violated(self.name(), at, node.to_string(), summary, Vec::new());
                }
            }
            _ => {}
        }
        Verdict::Ok
    }

    fn coverage(&self) -> Option<Coverage> {
        Some(Coverage::new("recoveries", self.judged, 0))
    }
}

/// Compares each recovery with the previous one, if that was interrupted.
#[derive(Clone, Default)]
struct Idempotent {
    /// The index and the digest that the interrupted recovery found.
    previous: Option<(Index, u64)>,
    /// Whether the last crash left a commit mark in the page cache. A power failure may then still undo that commit.
    mark_unsynced: bool,
    judged: u64,
}

impl<M: StateMachine> Monitor<Checkpointed<M>> for Idempotent {
    fn name(&self) -> &'static str {
        "recovery-idempotent"
    }

    fn about(&self) -> &'static str {
        "a crash during recovery does not change the result of recovery"
    }

    fn on_event(&mut self, at: Time, node: NodeId, event: &Event<M::Command>, _: World<'_, M>) -> Verdict {
        self.judged +=
            u64::from(self.previous.is_some() && matches!(event, Event::Replayed { .. } | Event::Corrupt(_)));
        let (first, second) = match (event, self.previous) {
            (&Event::Replayed { index, digest }, None) if !self.mark_unsynced => {
                self.previous = Some((index, digest));
                return Verdict::Ok;
            }
            (Event::Serving, _) => {
                self.previous = None;
                return Verdict::Ok;
            }
            (&Event::Replayed { index, digest }, Some(first)) if first != (index, digest) => {
                (first.0, format!("another state, up to entry {index}"))
            }
            (Event::Corrupt(why), Some(first)) => (first.0, format!("that {why}")),
            _ => return Verdict::Ok,
        };
        let summary = format!(
            "{node} recovered up to entry {first}, crashed before it served, and then found {second}"
        );
        violated("recovery-idempotent", at, node.to_string(), summary, Vec::new())
    }

    fn on_crash(&mut self, _at: Time, _node: NodeId, world: World<'_, M>) -> Verdict {
        let disk = world.disk(world.cluster().nodes()[0]);
        self.mark_unsynced = disk.cached(MARK) != disk.durable(MARK);
        Verdict::Ok
    }

    fn coverage(&self) -> Option<Coverage> {
        Some(Coverage::new("repeated recoveries", self.judged, 0))
    }
}

/// Checks the time from the start of the process until it serves.
#[derive(Clone)]
struct RestartTime {
    bound: Option<Duration>,
    /// The server and its start, while it recovers.
    started: Option<(NodeId, Time)>,
    cases: Coverage,
}

impl RestartTime {
    const NAME: &str = "restart-time";

    /// A recovery that is cut short within the bound is excused.
    fn end_recovery(&mut self, at: Time, is_complete: bool) -> Verdict {
        if let Some(((_, started), bound)) = self.started.zip(self.bound) {
            self.cases.count(is_complete || at.since(started) > bound);
        }
        match (self.started.take(), self.bound) {
            (Some((node, started)), Some(bound)) if at.since(started) > bound => {
                let waited = at.since(started).rounded();
                let summary = format!(
                    "{node} started at {started} and did not serve for {waited}; the bound is {bound}"
                );
                violated(Self::NAME, at, node.to_string(), summary, Vec::new())
            }
            _ => Verdict::Ok,
        }
    }
}

impl<M: StateMachine> Monitor<Checkpointed<M>> for RestartTime {
    fn name(&self) -> &'static str {
        Self::NAME
    }

    fn about(&self) -> &'static str {
        "the server serves within `restart-within` after it starts, if this is set"
    }

    fn on_event(&mut self, at: Time, node: NodeId, event: &Event<M::Command>, _: World<'_, M>) -> Verdict {
        match event {
            Event::Started => self.started = Some((node, at)),
            Event::Serving | Event::Corrupt(_) => return self.end_recovery(at, true),
            _ => {}
        }
        Verdict::Ok
    }

    fn on_crash(&mut self, at: Time, node: NodeId, _: World<'_, M>) -> Verdict {
        match self.started {
            Some((server, _)) if server == node => self.end_recovery(at, false),
            _ => Verdict::Ok,
        }
    }

    fn on_end(&mut self, at: Time, _: World<'_, M>) -> Verdict {
        self.end_recovery(at, false)
    }

    fn coverage(&self) -> Option<Coverage> {
        Some(self.cases)
    }
}
