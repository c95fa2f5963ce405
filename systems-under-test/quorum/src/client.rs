//! The client coordinates each operation in two phases: it gets the versions of R nodes, and puts a cell on W nodes.
//!
//! A write puts a greater version. An ABD read puts the cell that it found, so that no later read finds an older one.

use stormglass_core::prelude::*;

use crate::message::{Cell, Message, Source, Timer};
use crate::ring::Ring;
use crate::{Mode, Quorum, QuorumBug, RegisterOp, RegisterRet, conditions};

/// A client of the system.
#[derive(Clone, Debug)]
pub struct Coordinator {
    system: Quorum,
    ring: Ring,
    last_id: u64,
    last_version: u64,
    open: Option<Round>,
    /// Completed operations, which collect late answers for read repair and hints until their timer fires.
    completed: Vec<Round>,
}

/// One operation.
#[derive(Clone, Debug)]
struct Round {
    id: u64,
    op: RegisterOp,
    /// The answers in the current phase.
    answers: Vec<(NodeId, Option<Cell>)>,
    /// The greatest version that a node has reported.
    clock: u64,
    /// The cell of the second phase.
    put: Option<Cell>,
    /// How many nodes of the preference list are asked.
    asked: usize,
}

impl Round {
    fn has_answered(&self, node: NodeId) -> bool {
        self.answers.iter().any(|&(other, _)| other == node)
    }

    /// Sends the request of the current phase to the nodes that have not answered.
    fn send(&self, ring: &Ring, cx: &mut Context<'_, Quorum>) {
        let RegisterOp { key, write } = self.op;
        let by = if write.is_some() { Source::Write } else { Source::ReadRepair };
        for &node in ring.preference_list(key)[..self.asked].iter().filter(|&&node| !self.has_answered(node))
        {
            cx.send(
                node,
                self.put.map_or(Message::Get { id: self.id, key }, |cell| Message::Put { key, cell, by }),
            );
        }
    }

    /// Adds another node for each one that is silent.
    fn widen(&mut self, ring: &Ring) {
        let missing = ring.replicas(self.op.key).len().saturating_sub(self.answers.len());
        self.asked = (self.asked + missing).min(ring.preference_list(self.op.key).len());
    }

    fn hear(&mut self, node: NodeId, message: &Message, system: &Quorum) {
        let answer = match *message {
            Message::Got { id, cell, clock }
                if self.put.is_none() && (id == self.id || system.has(QuorumBug::LateAnswerCounted)) =>
            {
                self.clock = self.clock.max(clock);
                cell
            }
            Message::Ack { key, cell } if key == self.op.key && Some(cell) == self.put => Some(cell),
            _ => return,
        };
        if !self.has_answered(node) || system.has(QuorumBug::AnswerCountedTwice) {
            self.answers.push((node, answer));
        }
    }

    fn latest(&self, system: &Quorum) -> Option<Cell> {
        let cells = self.answers.iter().filter_map(|&(_, cell)| cell);
        if system.has(QuorumBug::ReadPrefersValue) {
            return cells.max_by_key(|&cell| (!cell.content.is_tombstone(), cell));
        }
        cells.max()
    }
}

impl Coordinator {
    pub(crate) fn new(system: Quorum, cluster: &Cluster) -> Coordinator {
        let ring = Ring::new(&system.settings, cluster);
        Coordinator { system, ring, last_id: 0, last_version: 0, open: None, completed: Vec::new() }
    }

    fn has_quorum(&self, round: &Round) -> bool {
        let settings = &self.system.settings;
        let all_count = settings.mode == Mode::Sloppy || self.system.has(QuorumBug::HintCountsAsReplica);
        let answers =
            round.answers.iter().filter(|&&(node, _)| all_count || self.ring.is_replica(node, round.op.key));
        let needed = match round.put {
            Some(_) => settings.write_quorum,
            None if self.system.has(QuorumBug::QuorumsDisjoint) => settings.replicas - settings.write_quorum,
            None => settings.read_quorum,
        };
        answers.count() >= needed as usize
    }

    /// Ends a phase.
    fn on_quorum(&mut self, mut round: Round, cx: &mut Context<'_, Quorum>) {
        let (settings, latest) = (self.system.settings, round.latest(&self.system));
        let writes_back = settings.mode == Mode::Abd && !self.system.has(QuorumBug::NoWriteBack);
        let copies = round.answers.iter().filter(|&&(_, cell)| cell == latest).count();
        self.report_conditions(&round, latest, cx);
        let put = match round.op.write {
            _ if round.put.is_some() => None,
            Some(content) => Some(Cell { version: self.next_version(round.clock, cx), content }),
            None => latest.filter(|_| writes_back && copies < settings.write_quorum as usize),
        };
        if put.is_some() {
            if round.op.write.is_none() {
                cx.sometimes(conditions::WRITTEN_BACK, true);
            }
            round.put = put;
            round.answers.clear();
            return self.attempt(round, cx);
        }
        cx.cancel_timer(Timer::Deadline);
        cx.complete(Outcome::Ok(match round.op.write {
            Some(_) => RegisterRet::Written,
            None => RegisterRet::Found(latest.map(|cell| cell.content)),
        }));
        match settings.mode {
            Mode::Abd => cx.cancel_timer(Timer::Attempt(round.id)),
            Mode::Strict | Mode::Sloppy => self.completed.push(round),
        }
    }

    /// Records what is rare about the answers that end a phase.
    fn report_conditions(&self, round: &Round, latest: Option<Cell>, cx: &mut Context<'_, Quorum>) {
        let is_value = |cell: Cell| !cell.content.is_tombstone();
        if round.op.write.is_none()
            && latest.is_some_and(|cell| cell.content.is_tombstone())
            && round.answers.iter().any(|&(_, cell)| cell.is_some_and(is_value))
        {
            cx.sometimes(conditions::DELETED_VALUE_SEEN, true);
        }
        if self.system.settings.mode == Mode::Sloppy
            && round.answers.iter().any(|&(node, _)| !self.ring.is_replica(node, round.op.key))
        {
            cx.sometimes(conditions::STAND_IN_COUNTED, true);
        }
    }

    fn next_version(&mut self, reported: u64, cx: &Context<'_, Quorum>) -> u64 {
        self.last_version = match self.system.bug {
            Some(QuorumBug::VersionFromOwnCounter) => self.last_version + 1,
            Some(QuorumBug::VersionFromWallClock) => cx.wall_clock().as_nanos(),
            _ => self.last_version.max(reported) + 1,
        };
        self.last_version
    }

    fn attempt(&mut self, round: Round, cx: &mut Context<'_, Quorum>) {
        round.send(&self.ring, cx);
        let usual = self.system.settings.attempt_timeout;
        let timeout = if cx.buggify(conditions::EARLY_TIMEOUT) { usual - usual / 2 } else { usual };
        cx.set_timer(Timer::Attempt(round.id), timeout);
        self.open = Some(round);
    }

    /// After a write, leaves hints for silent replicas. After a read, repairs the stale ones.
    fn follow_up(&self, mut round: Round, cx: &mut Context<'_, Quorum>) {
        if round.put.is_some() {
            round.widen(&self.ring);
            return round.send(&self.ring, cx);
        }
        let (key, Some(latest)) = (round.op.key, round.latest(&self.system)) else { return };
        let version =
            if self.system.has(QuorumBug::RepairGetsNewVersion) { round.clock + 1 } else { latest.version };
        for &(node, held) in &round.answers {
            if held < Some(latest) && self.ring.is_replica(node, key) {
                cx.send(node, Message::Put { key, cell: Cell { version, ..latest }, by: Source::ReadRepair });
            }
        }
    }
}

impl Client<Quorum> for Coordinator {
    /// A restarted client continues with numbers that are greater than all it has used.
    fn on_start(&mut self, cx: &mut Context<'_, Quorum>) {
        self.last_id = cx.elapsed().as_nanos();
    }

    fn on_invoke(&mut self, op: RegisterOp, cx: &mut Context<'_, Quorum>) {
        self.last_id += 1;
        cx.set_timer(Timer::Deadline, self.system.settings.deadline);
        let asked = self.system.settings.replicas as usize;
        self.attempt(Round { id: self.last_id, op, answers: Vec::new(), clock: 0, put: None, asked }, cx);
    }

    fn on_message(&mut self, from: Address, message: Message, cx: &mut Context<'_, Quorum>) {
        let Some(node) = from.node() else { return };
        for round in self.completed.iter_mut().chain(&mut self.open) {
            round.hear(node, &message, &self.system);
        }
        match self.open.take() {
            Some(round) if self.has_quorum(&round) => self.on_quorum(round, cx),
            open => self.open = open,
        }
    }

    fn on_timer(&mut self, timer: Timer, cx: &mut Context<'_, Quorum>) {
        let is_due = |round: &Round| timer == Timer::Attempt(round.id);
        if let Some(round) = self.open.take_if(|_| timer == Timer::Deadline) {
            let (why, may_have_written) =
                ("no quorum in time".into(), round.op.write.and(round.put).is_some());
            cx.sometimes(conditions::WRITE_IN_DOUBT, may_have_written);
            cx.complete(if may_have_written { Outcome::Info(why) } else { Outcome::Fail(why) });
        } else if let Some(mut round) = self.open.take_if(|round| is_due(round)) {
            if matches!((self.system.settings.mode, round.put), (Mode::Sloppy, _) | (Mode::Strict, Some(_))) {
                round.widen(&self.ring);
            }
            self.attempt(round, cx);
        } else if let Some(index) = self.completed.iter().position(is_due) {
            let round = self.completed.remove(index);
            if !cx.buggify(conditions::NO_FOLLOW_UP) {
                self.follow_up(round, cx);
            }
        }
    }
}
